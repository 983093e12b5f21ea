// SPDX-License-Identifier: MIT

// Account measures logins for the comparison.
package main

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/server"
)

const clients = 32

func main() {
	child := flag.String("child", "", "CASE,CONTENDER")
	n := flag.Int("n", 0, "operations per run")
	runs := flag.Int("runs", 0, "runs; 0: as many as fit")
	flag.Parse()
	name, who, _ := strings.Cut(*child, ",")
	only := compare.Case{Name: name, Contenders: []compare.Contender{{Name: compare.Ours, New: logins(strings.TrimPrefix(name, "account/"))}}}
	if err := compare.RunChild(os.Stdout, []compare.Case{only}, name, who, *n, *runs); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

type player struct{ troupe.Actor }

// Erase has no documents to delete.
func (*player) Erase(context.Context) error { return nil }

// provider starts an OpenID provider, and returns its URL and a function that issues ID tokens.
func provider(b *compare.B) (issuer string, issue func(user string) string) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	compare.Must(err)
	handler := &oidctest.Server{PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: "k", Algorithm: "RS256"}}}
	s := httptest.NewServer(handler)
	b.Cleanup(s.Close)
	handler.SetIssuer(s.URL)
	return s.URL, func(user string) string {
		return oidctest.SignIDToken(key, "k", "RS256", fmt.Sprintf(`{"iss":%q,"aud":"game","sub":%q,"exp":%d}`, s.URL, user, time.Now().Add(time.Hour).Unix()))
	}
}

func start(b *compare.B, issuer string) (url string) {
	dir, err := os.MkdirTemp("", "accounts")
	compare.Must(err)
	s, err := server.New(context.Background(), server.Config{
		HTTP: "127.0.0.1:0", AdminHTTP: server.Off, DataDir: dir, Node: troupe.Config{Logger: slog.New(slog.DiscardHandler)},
		Kinds: []troupe.Kind{troupe.Virtual[player]("player")},
		Parts: []server.Part{gate.Part(gate.PartConfig{}), account.Part(account.Config{
			OIDC:    map[string]account.OIDC{"oidc": {Issuer: issuer, ClientIDs: []string{"game"}}},
			Tickets: map[string]account.TicketFunc{"ticket": func(_ context.Context, user string) (string, error) { return user, nil }},
		})},
	})
	compare.Must(err)
	compare.Must(s.Start(context.Background()))
	b.Cleanup(func() {
		s.Abort()
		compare.Must(os.RemoveAll(dir))
	})
	return s.URL()
}

func cpu() time.Duration {
	var usage syscall.Rusage
	compare.Must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func logins(way string) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		ctx := context.Background()
		issuer, issue := provider(b)
		url, web := start(b, issuer), &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: clients}}
		devices, signIns := make([]*client.Account, clients), make([]client.AccountRequest, clients)
		for i := range devices {
			user := fmt.Sprint("user", i)
			devices[i], signIns[i] = &client.Account{URL: url, HTTP: web}, client.AccountRequest{Provider: way, Ticket: user}
			if way == "oidc" {
				signIns[i].Ticket = issue(user)
			} else if way == "password" {
				signIns[i] = client.AccountRequest{Name: user, Password: "correct horse"}
				compare.Must(devices[i].Do(ctx, "register", signIns[i], nil))
			}
		}
		return func(n int) {
			var taken, done atomic.Int64
			var all sync.WaitGroup
			before := cpu()
			for i, device := range devices {
				all.Go(func() {
					for taken.Add(1) <= int64(n) {
						if way == "guest" {
							device.Token = ""
						} else if way != "token" {
							compare.Must(device.Do(ctx, "signin", signIns[i], nil))
						}
						ticket, err := device.Login(ctx)
						if compare.Must(err); ticket.Token != "" {
							done.Add(1)
						}
					}
				})
			}
			all.Wait()
			compare.Check("logins", done.Load(), int64(n))
			b.Report("cpu_us", float64((cpu()-before).Microseconds())/float64(n))
		}
	}
}
