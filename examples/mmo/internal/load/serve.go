// SPDX-License-Identifier: MIT

//go:build unix

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"time"

	"github.com/troupe-go/troupe/examples/mmo/server"
	"github.com/troupe-go/troupe/examples/mmo/web"
	"github.com/troupe-go/troupe/gate/client"
)

type login struct{ Name, Secret string }

type place struct {
	Player, Zone int64
	X, Y         float32
}

// serve runs the server until its standard input ends. It prints the URL of its control interface.
func serve(ctx context.Context, o options) error {
	// The runtime settings of the example's command.
	debug.SetGCPercent(1000)
	debug.SetMemoryLimit(1500 << 20)
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(2*runtime.GOMAXPROCS(0) + max(o.nodes-1, 0)) // each further gateway has a thread
	}
	cfg := server.Config{Nodes: o.nodes, HTTP: "127.0.0.1:0", Page: web.Page()}
	if o.tls {
		cfg.GateTLS = loopbackTLS()
	}
	s, err := server.Start(ctx, cfg)
	if err != nil {
		return err
	}
	var profile bytes.Buffer
	mux := http.NewServeMux()
	handle(mux, "login", func(ctx context.Context, l login) (client.Ticket, error) {
		gate, token, err := s.Login(ctx, l.Name, l.Secret)
		return client.Ticket{Addr: gate.TCP, Token: token}, err
	})
	handle(mux, "place", func(ctx context.Context, p place) (struct{}, error) {
		return struct{}{}, s.Teleport(ctx, p.Player, p.Zone, p.X, p.Y)
	})
	handle(mux, "begin", func(context.Context, struct{}) (used time.Duration, err error) {
		if o.profile != "" {
			err = pprof.StartCPUProfile(&profile)
		}
		return cpuTime(), err
	})
	handle(mux, "end", func(context.Context, struct{}) (used time.Duration, err error) {
		if used = cpuTime(); o.profile != "" {
			pprof.StopCPUProfile()
			err = os.WriteFile(o.profile, profile.Bytes(), 0o600)
		}
		return used, err
	})
	web := httptest.NewServer(mux)
	fmt.Println(web.URL)
	_, err = io.Copy(io.Discard, os.Stdin)
	web.Close()
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	return errors.Join(err, s.Stop(ctx), s.Close())
}

func handle[In, Out any](mux *http.ServeMux, name string, do func(context.Context, In) (Out, error)) {
	mux.HandleFunc("POST /"+name, func(w http.ResponseWriter, r *http.Request) {
		var in In
		var out Out
		err := json.NewDecoder(r.Body).Decode(&in)
		if err == nil {
			out, err = do(r.Context(), in)
		}
		if err == nil {
			err = json.NewEncoder(w).Encode(out)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
}

// control is the URL of the server's control interface.
type control string

func (c control) call(ctx context.Context, name string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, string(c)+"/"+name, bytes.NewReader(body))
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if body, err = io.ReadAll(resp.Body); err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", name, bytes.TrimSpace(body))
	}
	return json.Unmarshal(body, out)
}
