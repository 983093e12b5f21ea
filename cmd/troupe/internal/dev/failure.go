// SPDX-License-Identifier: MIT

// Failures in the browser. A running server shows a build error over its page. Without a server, this command serves the error.

package dev

import (
	_ "embed" // for placeholderHTML
	"fmt"
	"html"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// defaultHTTP is server.DefaultHTTP. This command does not link that package.
const defaultHTTP = "127.0.0.1:8080"

//go:embed failure.html
var placeholderHTML string

// showError shows the output of a failed build in the browser.
func (d *session) showError(output string) {
	if d.server == nil {
		d.showPlaceholder("The build has failed", output)
		return
	}
	d.publishError(output)
}

// publishError passes the output of a failed build to the server. An empty output removes the error from the page.
func (d *session) publishError(output string) {
	err := d.replaceFile(errorFile, []byte(output))
	if err != nil {
		d.say("the page cannot show the result of the build: %v", err)
	}
}

func (d *session) showPlaceholder(title, output string) {
	if d.placeholder.addr == "" {
		return
	}
	addr, err := d.placeholder.show(title, output)
	if err != nil {
		d.say("the browser cannot show the error: %v", err)
		return
	}
	d.say("the error is also on http://%s", addr)
}

// httpAddress returns the address for players that a server's flags name, or "" if it has no plain HTTP.
func httpAddress(args []string) string {
	addr := defaultHTTP
	for i, arg := range args {
		name, value, hasValue := strings.Cut(arg, "=")
		if !hasValue && i+1 < len(args) {
			value = args[i+1]
		}
		switch name {
		case "-http", "--http":
			addr = value
		case "-tls-cert", "--tls-cert":
			return ""
		}
	}
	if addr == "off" {
		return ""
	}
	return addr
}

// A placeholder serves a page with a failure. That page reloads when the failure changes, or a server responds.
type placeholder struct {
	addr    string // empty if there is no placeholder
	failure atomic.Pointer[failure]

	listener net.Listener // nil while the placeholder is closed
	web      *http.Server
	serving  sync.WaitGroup
}

type failure struct{ id, title, output string }

// show opens the placeholder if necessary, and returns the address on which it listens.
func (p *placeholder) show(title, output string) (net.Addr, error) {
	p.failure.Store(&failure{id: strconv.FormatUint(hashOf([]byte(title+output)), 16), title: title, output: output})
	if p.listener != nil {
		return p.listener.Addr(), nil
	}
	listener, err := net.Listen("tcp", p.addr)
	if err != nil {
		return nil, err
	}
	web := &http.Server{Handler: p, ReadHeaderTimeout: 10 * time.Second}
	p.listener, p.web = listener, web
	p.serving.Go(func() { _ = web.Serve(listener) }) // the terminal has the failure too
	return listener.Addr(), nil
}

// close returns when the port is free.
func (p *placeholder) close() {
	if p.listener == nil {
		return
	}
	_ = p.web.Close() // the server reports a port that is still in use
	p.serving.Wait()
	p.listener, p.web = nil, nil
}

func (p *placeholder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	if r.URL.Query().Get("troupe-dev") == "wait" { // an open page of the game, which reloads after this status
		w.WriteHeader(http.StatusResetContent)
		return
	}
	f := p.failure.Load()
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Troupe-Dev-Failure", f.id)
	w.WriteHeader(http.StatusServiceUnavailable)
	fill := strings.NewReplacer("$ID", f.id, "$TITLE", html.EscapeString(f.title), "$OUTPUT", html.EscapeString(f.output))
	fmt.Fprint(w, fill.Replace(placeholderHTML))
}
