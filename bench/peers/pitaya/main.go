// SPDX-License-Identifier: MIT

// Pitaya is the work of the cases gate/* on github.com/topfreegames/pitaya, in standalone mode
// and without compression. The clients are those of peers/gate, whose program is beside this one.
package main

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	_ "expvar"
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
	"sync"
	"syscall"
	"time"

	"github.com/sirupsen/logrus"
	"github.com/topfreegames/pitaya/v2"
	"github.com/topfreegames/pitaya/v2/acceptor"
	"github.com/topfreegames/pitaya/v2/component"
	"github.com/topfreegames/pitaya/v2/config"
	"github.com/topfreegames/pitaya/v2/groups"
	"github.com/topfreegames/pitaya/v2/logger"
	wrapper "github.com/topfreegames/pitaya/v2/logger/logrus"
)

// As in peers/gate.
const (
	secret   = "for measuring and nothing else !"
	roomSize = 50
	beat     = 100 * time.Millisecond
)

func main() {
	err := error(nil)
	if len(os.Args) >= 4 && os.Args[1] == "-serve" {
		err = serve(os.Args[2] == "pitaya websocket", os.Args[3], os.Args[4:])
	} else {
		err = measure()
	}
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

// measure becomes the program with the clients, which starts this one again as the server.
func measure() error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	clients := filepath.Join(filepath.Dir(self), "gate")
	if err := syscall.Exec(clients, append([]string{clients}, os.Args[1:]...), append(os.Environ(), "PITAYA="+self)); err != nil {
		return fmt.Errorf("the clients are not there, compare with troupe as well: %w", err)
	}
	return nil
}

type room struct {
	mu    sync.Mutex
	state []byte
}

// Game has the handlers.
type Game struct {
	component.Base
	app   pitaya.Pitaya
	state int      // bytes of a room; 0: there are no rooms
	all   sync.Map // number -> *room
}

var errToken = errors.New("bad token")

// Login binds the session to the player that the token names.
func (g *Game) Login(ctx context.Context, token []byte) ([]byte, error) {
	if len(token) != 8+sha256.Size {
		return nil, errToken
	}
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write(token[:8])
	if !hmac.Equal(token[8:], mac.Sum(nil)) {
		return nil, errToken
	}
	id := binary.BigEndian.Uint64(token)
	uid := strconv.FormatUint(id, 10)
	if err := g.app.GetSessionFromCtx(ctx).Bind(ctx, uid); err != nil {
		return nil, err
	}
	if g.state == 0 {
		return []byte{1}, nil
	}
	name := "room" + strconv.FormatUint(id/roomSize, 10)
	r, known := g.all.LoadOrStore(id/roomSize, &room{state: make([]byte, g.state)})
	if !known {
		if err := g.app.GroupCreate(ctx, name); err != nil {
			return nil, err
		}
		go g.run(name, r.(*room))
	}
	for g.app.GroupAddMember(ctx, name, uid) != nil { // another is creating it
		time.Sleep(time.Millisecond)
	}
	return []byte{1}, nil
}

// Echo returns what it gets.
func (g *Game) Echo(_ context.Context, data []byte) ([]byte, error) { return data, nil }

// Input changes the room's state.
func (g *Game) Input(ctx context.Context, data []byte) {
	id, _ := strconv.ParseUint(g.app.GetSessionFromCtx(ctx).UID(), 10, 64)
	v, _ := g.all.Load(id / roomSize)
	r := v.(*room)
	r.mu.Lock()
	defer r.mu.Unlock()
	copy(r.state[8*(id%roomSize):], data[:8])
}

func (g *Game) run(name string, r *room) {
	for range time.Tick(beat) {
		r.mu.Lock()
		state := slices.Clone(r.state)
		r.mu.Unlock()
		_ = g.app.GroupBroadcast(context.Background(), "game", name, "state", state)
	}
}

// serve uses TLS if pem names a file, which holds a certificate and its key.
func serve(websocket bool, stateBytes string, pem []string) error {
	state, err := strconv.Atoi(stateBytes)
	if err != nil {
		return err
	}
	log := logrus.New()
	log.SetLevel(logrus.FatalLevel)
	log.SetOutput(io.Discard)
	logger.SetLogger(wrapper.NewWithLogger(log))
	conf := config.NewDefaultBuilderConfig()
	conf.PitayaConfig.MessageCompression = false
	conf.PitayaConfig.HearbeatInterval = 10 * time.Second
	builder := pitaya.NewDefaultBuilder(true, "game", pitaya.Standalone, map[string]string{}, conf)
	certAndKey := slices.Concat(pem, pem)
	var at acceptor.Acceptor = acceptor.NewTCPAcceptor("127.0.0.1:0", certAndKey...)
	if websocket {
		at = acceptor.NewWSAcceptor("127.0.0.1:0", certAndKey...)
	}
	builder.AddAcceptor(at)
	builder.Groups = groups.NewMemoryGroupService(config.NewDefaultMemoryGroupConfig())
	app := builder.Build()
	app.Register(&Game{app: app, state: state}, component.WithName("game"), component.WithNameFunc(strings.ToLower))
	debug, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	go func() { _ = http.Serve(debug, nil) }() //nolint:gosec // for the clients' process
	go func() {
		for at.GetAddr() == "" {
			time.Sleep(10 * time.Millisecond)
		}
		time.Sleep(100 * time.Millisecond) // until it has its handlers
		fmt.Println(at.GetAddr(), os.Getpid(), debug.Addr())
		_, _ = io.Copy(io.Discard, os.Stdin) // the parent's end
		os.Exit(0)
	}()
	app.Start()
	return errors.New("pitaya has ended")
}
