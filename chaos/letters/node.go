// SPDX-License-Identifier: MIT

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/transport"
)

// place is a node as the driver describes it in its first line.
type place struct {
	Name string
	Host int // the number of its address
	// First: it begins the cluster, alone. The others join those at Join.
	First bool
	Join  []string
	Later bool          // as options.later
	TTL   time.Duration // as options.ttl
}

const nodePort = 7400

func addr(ip string) string { return fmt.Sprintf("%s:%d", ip, nodePort) }

// disk has the files that only this node has.
func (p *place) disk(dir string) testbed.Disk {
	return testbed.Disk(filepath.Join(dir, "disks", p.Name))
}

// path returns the path of a file or folder on the node's disk.
func (p *place) path(dir, name string) string { return filepath.Join(string(p.disk(dir)), name) }

// state is what a node answers when it is asked how it is.
type state struct {
	Ready   bool // it is a member, and its queue takes letters
	Servers []mq.Server
}

// runNode is a node until the driver lets go of it. Its commands are lines of text, each
// answered by one of JSON.
func runNode(o options) error {
	lines := bufio.NewScanner(os.Stdin)
	if !lines.Scan() {
		return io.ErrUnexpectedEOF
	}
	var p place
	if err := json.Unmarshal(lines.Bytes(), &p); err != nil {
		return err
	}
	m, err := p.start(o.dir, slog.New(slog.NewTextHandler(os.Stderr, nil)))
	if err != nil {
		return err
	}
	for lines.Scan() {
		answer, err := m.do(lines.Text())
		if err != nil {
			answer = err.Error()
		}
		line, err := json.Marshal(answer)
		if err != nil {
			return err
		}
		fmt.Println(string(line))
	}
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
	defer cancel()
	return errors.Join(m.node.Stop(ctx), m.queue.Stop(ctx), m.db.Close(ctx))
}

// member is the node with its queue.
type member struct {
	node  *troupe.Node
	queue *mq.Queue
	db    *orm.DB
}

func (p *place) start(dir string, log *slog.Logger) (*member, error) {
	credentials, err := loadCredentials(dir, p.Name)
	if err != nil {
		return nil, err
	}
	cluster := &troupe.ClusterConfig{
		Name: clusterName, Listen: addr(testbed.NodeIP(p.Host)), TTL: p.TTL, Roles: []string{"game"}, StartTimeout: time.Minute, Voter: true, DataDir: p.path(dir, "log"),
		LowDisk: -1, Ballast: -1, Credentials: credentials, OnFatal: func(error) { os.Exit(3) },
	}
	if p.First {
		cluster.Bootstrap = []troupe.Server{{Name: p.Name, Addr: addr(testbed.NodeIP(p.Host))}}
	}
	for _, ip := range p.Join {
		cluster.Join = append(cluster.Join, addr(ip))
	}
	m := &member{}
	if m.node, err = troupe.New(troupe.Config{Name: p.Name, Logger: log, Cluster: cluster}); err != nil {
		return nil, err
	}
	store, err := openDatabase(dir)
	if err != nil {
		return nil, err
	}
	if m.db, err = orm.Open(context.Background(), store, orm.Config{Types: documents(), Logger: log}); err != nil {
		return nil, err
	}
	troupe.Provide(m.node, m.db)
	m.queue, err = mq.Join(m.node, mq.Config{DataDir: p.path(dir, "queue"), Credentials: credentials, SyncLater: p.Later})
	if err != nil {
		return nil, err
	}
	game := troupe.Role("game")
	if err := m.node.Register(troupe.Virtual[payer]("payer", game), troupe.Virtual[purse]("purse", game)); err != nil {
		return nil, err
	}
	return m, m.node.Start(context.Background())
}

// do answers a command: "state", or "remove NAME", which gives another voter up.
func (m *member) do(line string) (any, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	command, name, _ := strings.Cut(line, " ")
	switch command {
	case "state":
		servers, err := m.queue.Servers(ctx)
		return state{Ready: m.node.Health().Ready && err == nil, Servers: servers}, nil
	case "remove":
		return "removed", m.node.RemoveMember(ctx, name)
	}
	return nil, fmt.Errorf("no command %q", line)
}

// loadCredentials reads the files of testbed.Bed.Issue.
func loadCredentials(dir, name string) (*transport.Credentials, error) {
	base := filepath.Join(dir, name)
	return transport.LoadCredentials(base+".pem", base+".key", filepath.Join(dir, "ca.pem"))
}
