// SPDX-License-Identifier: MIT

package hosting

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/proctest"
)

// Platform starts instances of the game, and forwards new requests to one of them. An open WebSocket
// stays with its instance. Any goroutine may call URL and Dial, and one goroutine the other methods.
type Platform struct {
	program   string
	group     *proctest.Group
	database  string
	proxy     *httptest.Server
	transport *http.Transport
	target    atomic.Pointer[Instance]
}

// Instance is one process of the game.
type Instance struct {
	// Name is its name in the proctest.Group.
	Name string
	// Port is its PORT.
	Port int
	// Disk names its data directory. Defaults to Name, which gives it an empty directory.
	Disk string
}

// Addr returns the address of the instance's port for players.
func (i *Instance) Addr() string { return proctest.Addr(i.Port) }

// NewPlatform starts the proxy on loopback. program is a game server, such as the result of BuildStarter. An empty
// database selects the embedded store. The caller must call Close.
func NewPlatform(group *proctest.Group, program, database string) *Platform {
	p := &Platform{group: group, program: program, database: database, transport: &http.Transport{MaxIdleConnsPerHost: 64}}
	p.proxy = httptest.NewServer(&httputil.ReverseProxy{
		Transport: p.transport,
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(&url.URL{Scheme: "http", Host: p.target.Load().Addr()})
			r.SetXForwarded()
			r.Out.Host = r.In.Host
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, err.Error(), http.StatusBadGateway)
		},
	})
	return p
}

// Close ends the processes and the proxy.
func (p *Platform) Close() {
	p.group.Close()
	p.proxy.Close()
	p.transport.CloseIdleConnections()
}

// URL returns the game's public address. Call Route before the first request.
func (p *Platform) URL() string { return p.proxy.URL }

// Start starts an instance with the variables of a platform, and waits until it passes the health check.
func (p *Platform) Start(ctx context.Context, i *Instance, flags ...string) error {
	if i.Disk == "" {
		i.Disk = i.Name
	}
	// The default admin port may be in use, because the instances share one machine.
	// All players have one address.
	disk := filepath.Join(p.group.Dir, i.Disk)
	cmd := exec.Command(p.program, "-data", disk, "-admin", "127.0.0.1:0", "-no-ip-limits")
	cmd.Env = []string{fmt.Sprint("PORT=", i.Port), "PUBLIC_URL=" + p.URL()}
	if p.database != "" {
		cmd.Env = append(cmd.Env, "DATABASE_URL="+p.database)
	} else {
		cmd.Args = append(cmd.Args, "-db", filepath.Join(p.group.Dir, i.Disk+".db"))
	}
	cmd.Args = append(cmd.Args, flags...)
	_, err := p.group.Start(cmd, i.Name)
	if err != nil {
		return err
	}
	return p.group.AwaitReady(ctx, i.Name, time.Minute, i.Addr())
}

// Route sends all further requests to i.
func (p *Platform) Route(i *Instance) { p.target.Store(i) }

// Dial connects to the instance that has the traffic, without the CPU time of the proxy.
func (p *Platform) Dial(ctx context.Context) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", p.target.Load().Addr())
}

// Stored reads the database through the instance that has the traffic.
func (p *Platform) Stored(ctx context.Context) (stored Stored, err error) {
	err = proctest.RequestJSON(ctx, http.MethodGet, p.proxy.Listener.Addr().String()+"/stored", &stored)
	return stored, err
}
