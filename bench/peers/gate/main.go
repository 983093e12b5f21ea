// SPDX-License-Identifier: MIT

// Gate measures servers of game clients for the comparison, by the processor time that the
// server takes. It is a program of its own because of the WebSocket library.
package main

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	_ "net/http/pprof"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	_ "expvar"

	"github.com/troupe-go/troupe/bench/compare"
)

var profile = flag.String("profile", "", "write the server's CPU profile into this file")

func main() {
	child := flag.String("child", "", "CASE,CONTENDER")
	n := flag.Int("n", 0, "operations per run")
	runs := flag.Int("runs", 0, "runs; 0: as many as fit")
	role := flag.Bool("role", false, "be a server, in the ROLE that follows")
	flag.Parse()
	name, who, _ := strings.Cut(*child, ",")
	err := error(nil)
	if *role {
		err = compare.RunRole(map[string]compare.Role{
			"troupe tcp": serveTroupe, "troupe websocket": serveTroupe, "attached tcp": serveTroupe,
			"byhand tcp": serveTCP, "byhand websocket": serveWebSocket, "floor": serveTCP,
			"pitaya tcp": servePitaya, "pitaya websocket": servePitaya,
		}, flag.Args())
	} else {
		err = compare.RunChild(os.Stdout, all(), name, who, *n, *runs)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// all lists the cases of bench/cases/gate.go with their work.
func all() (cases []compare.Case) {
	works := map[string]struct {
		do      func(*sample, int)
		state   stateBytes
		oneCore bool
	}{
		"call":    {do: (*sample).call},
		"room":    {do: (*sample).room, state: 400},
		"large":   {do: (*sample).room, state: 1200},
		"players": {do: (*sample).ramp, state: 400, oneCore: true},
		"login":   {do: (*sample).login},
		"idle":    {do: (*sample).idle},
	}
	for _, variant := range []string{"tcp", "websocket", "tcp-tls", "websocket-tls"} {
		transport, secure := strings.CutSuffix(variant, "-tls")
		ws := transport == "websocket"
		for name, work := range works {
			with := func(who string, p *protocol, ws bool) compare.Contender {
				return compare.Contender{Name: who, New: func(b *compare.B) func(n int) {
					role := who + " " + transport
					if who == "floor" {
						role = who
					}
					if work.oneCore && compare.Pin(0) {
						defer compare.Pin(1) // once the server has started on the other
					}
					s := &sample{b: b, p: p, websocket: ws, state: work.state}
					s.start(role, secure)
					return func(n int) { work.do(s, n) }
				}}
			}
			c := compare.Case{Name: "gate/" + variant + "/" + name, Contenders: []compare.Contender{
				with(compare.Ours, ours(), ws), with("byhand", plain(!ws), ws), with("pitaya", pomelo(), ws),
			}}
			if ws {
				c.Contenders = append(c.Contenders, with("floor", plain(true), false))
			}
			if c.Name == "gate/tcp/call" {
				c.Contenders = append(c.Contenders, with("attached", attached(), false))
			}
			cases = append(cases, c)
		}
	}
	return cases
}

const (
	players  = 1000
	roomSize = 50
	beat     = 100 * time.Millisecond // of rooms
	moves    = 10                     // inputs of a player in a second
	echoed   = 64                     // bytes
	storm    = 2000                   // logins a second
)

// stateBytes is the size of a room's state, which begins with the newest input of each player.
// 0: there are no rooms.
type stateBytes int

// stateOf reads the argument of a server.
func stateOf(args []string) stateBytes {
	n, err := strconv.Atoi(args[0])
	compare.Must(err)
	return stateBytes(n)
}

// A sample is one server and its clients.
type sample struct {
	b         *compare.B
	server    server
	p         *protocol
	websocket bool
	tls       *tls.Config // of the clients; nil: plain text
	state     stateBytes
}

// call lets players call their own handler 5 times a second each. An operation is an answer.
func (s *sample) call(n int) {
	s.steady(n, 5, func(l *clients) func([]byte, *conn) []byte {
		var data [echoed]byte
		return func(b []byte, c *conn) []byte {
			binary.BigEndian.PutUint64(data[:], uint64(c.player))
			return l.call(b, c, data[:])
		}
	})
}

// room lets them move in their rooms 10 times a second. An operation is a state that has
// reached a player.
func (s *sample) room(n int) { s.steady(n, moves, moving) }

func moving(l *clients) func([]byte, *conn) []byte {
	return func(b []byte, c *conn) []byte { return l.input(b, c, time.Now().UnixNano()) }
}

// ramp adds rooms, a tenth at a time and up to n players, until the server does not keep up. An
// operation is a second of one player.
func (s *sample) ramp(n int) {
	l, held := s.connect(0), 0
	defer l.close()
	for count := min(n, 3*players/2); count <= n; count += (count/10/roomSize + 1) * roomSize {
		l.expect(count - held)
		if l.logIn(count-held, storm/2) != nil || !keepsUp(l, count) { // who refuses players does not hold them
			break
		}
		held = count
	}
	s.b.Report("players", float64(held))
	s.b.Elapsed(time.Second * time.Duration(s.b.N) / time.Duration(max(held, 1)))
}

// keepsUp reports whether, in one of three tries, 95 % of the states arrive and 99 % of the inputs
// are in one within two beats. The clients may be the ones who cannot.
func keepsUp(l *clients, count int) bool {
	inputs := count * min(15, count/roomSize) // a few make a short run
	for range 3 {
		l.delays = make([]time.Duration, 0, inputs)
		begun := time.Now()
		if l.play(inputs, moves, moving(l)) != nil {
			return false
		}
		due := time.Since(begun).Seconds() * moves * float64(count)
		slices.Sort(l.delays)
		if float64(l.heard) >= 0.95*due && len(l.delays) > inputs/2 && compare.Quantile(l.delays, 0.99) <= 2*beat.Seconds() {
			return true
		}
	}
	return false
}

func (s *sample) steady(n int, rate float64, acts func(l *clients) func([]byte, *conn) []byte) {
	l := s.connect(min(players, n))
	defer l.close()
	act := acts(l)
	compare.Must(l.play(min(n, int(rate*players/2)), rate, act)) // warm
	s.measure(func() int {
		compare.Must(l.play(n, rate, act))
		if l.heard < n*9/10 {
			panic(fmt.Sprintf("only %d of %d messages arrived", l.heard, n))
		}
		return l.heard
	})
}

// login brings n players in, each with a signed token.
func (s *sample) login(n int) {
	l := s.connect(min(n, players))
	defer l.close()
	l.expect(n)
	s.measure(func() int {
		compare.Must(l.logIn(n, storm))
		return n
	})
}

// idle gives each player a heartbeat every 10 s. An operation is one of them.
func (s *sample) idle(n int) {
	const every, window = 10, 4          // seconds
	sessions := max(n*every/window, 500) // a few make a short run
	rss, heap := s.server.memory()
	l := s.connect(sessions)
	defer l.close()
	compare.Must(l.play(sessions, 1, l.beat)) // once each, so that stacks have grown
	rss2, heap2 := s.server.memory()
	s.b.Report("rss_kib", (rss2-rss)/1024/float64(sessions))
	s.b.Report("heap_kib", (heap2-heap)/1024/float64(sessions))
	s.measure(func() int {
		compare.Must(l.play(n, 1.0/every, l.beat))
		return n
	})
}

func (s *sample) connect(n int) *clients {
	l, err := newClients(s.p, s.websocket, s.server.addr)
	compare.Must(err)
	l.state, l.tls = s.state, s.tls
	l.expect(n)
	compare.Must(l.logIn(n, 2*storm))
	return l
}

// measure reports the server's processor time, and how many times the clients' own it is: that
// takes out how fast the machine is just now.
func (s *sample) measure(work func() (done int)) {
	stop := s.server.record()
	before, own := s.server.processorTime(), processorTime()
	done := work()
	used, own := s.server.processorTime()-before, processorTime()-own
	stop()
	s.b.Elapsed(used * time.Duration(s.b.N) / time.Duration(done))
	s.b.Report("by_clients", used.Seconds()/own.Seconds())
}

// A server is another process.
type server struct{ addr, pid, debug string }

// start starts the server of the sample.
func (s *sample) start(role string, secure bool) {
	args := []string{fmt.Sprint(s.state)}
	if secure {
		var file string
		file, s.tls = newCertificate()
		defer os.Remove(file) // a server that is ready has read it
		args = append(args, file)
	}
	_, err := fmt.Sscan(s.b.Start(role, args...).Line, &s.server.addr, &s.server.pid, &s.server.debug)
	compare.Must(err)
}

// listen says where clients, the process and its figures are.
func listen(ctx context.Context, ready func(string)) (net.Listener, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	debug, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	go func() { _ = http.Serve(debug, nil) }() //nolint:gosec // for our own process
	context.AfterFunc(ctx, func() { _ = l.Close() })
	ready(fmt.Sprintln(l.Addr(), os.Getpid(), debug.Addr()))
	return l, nil
}

// servePitaya becomes the program that has the server; see peers/pitaya.
func servePitaya(_ context.Context, args []string, _ func(string)) error {
	program := os.Getenv("PITAYA")
	return syscall.Exec(program, append([]string{program, "-serve", flag.Arg(0)}, args...), os.Environ())
}

// processorTime returns what the threads of the server have used.
func (s server) processorTime() (sum time.Duration) {
	threads, err := filepath.Glob("/proc/" + s.pid + "/task/*/schedstat")
	compare.Must(err)
	for _, name := range threads {
		text, _ := os.ReadFile(name) // it may just have ended
		used, _, _ := strings.Cut(string(text), " ")
		ns, _ := strconv.ParseInt(used, 10, 64)
		sum += time.Duration(ns)
	}
	return sum
}

// processorTime returns what this process has used.
func processorTime() time.Duration { return server{pid: "self"}.processorTime() }

// memory returns the resident set, and heap and stacks after a collection, in bytes.
func (s server) memory() (rss, heap float64) {
	for range 2 {
		s.get("pprof/heap?gc=1")
	}
	var vars struct {
		Mem struct{ HeapAlloc, StackInuse float64 } `json:"memstats"`
	}
	compare.Must(json.Unmarshal(s.get("vars"), &vars))
	statm, err := os.ReadFile("/proc/" + s.pid + "/statm")
	compare.Must(err)
	pages, err := strconv.ParseFloat(strings.Fields(string(statm))[1], 64)
	compare.Must(err)
	return pages * float64(os.Getpagesize()), vars.Mem.HeapAlloc + vars.Mem.StackInuse
}

func (s server) get(what string) []byte {
	r, err := http.Get("http://" + s.debug + "/debug/" + what) //nolint:noctx // it ends with the sample
	compare.Must(err)
	defer r.Body.Close()
	b, err := io.ReadAll(r.Body)
	compare.Must(err)
	return b
}

// record writes a profile if one is wanted, until the function it returns is called.
func (s server) record() (stop func()) {
	if *profile == "" {
		return func() {}
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		compare.Must(os.WriteFile(*profile, s.get("pprof/profile?seconds=3"), 0o644))
	}()
	return func() { <-done }
}
