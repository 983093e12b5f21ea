// SPDX-License-Identifier: MIT

// Package harbor has the actors of the worlds that commit 4c534c84 stored: players who pay each other through the
// queue, and a zone with an area of interest. It also has accounts and a game table.
package harbor

import (
	"embed"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

//go:embed tables
var tableFiles embed.FS

// retention keeps the stored seats, messages, events and dead letters from expiring.
const retention = 50 * 365 * 24 * time.Hour

// Item is a row of the table Items.
type Item struct {
	ID   int32 `table:"key"`
	Name string
}

// Tables is the schema of the game tables.
type Tables struct {
	Items table.Of[int32, Item]
}

// Assembly returns a standalone server without its database and its directory.
func Assembly(queue mq.Config) (server.Config, error) {
	queue.KeepDead, queue.KeepEvents, queue.GiveUp = retention, retention, retention
	files, err := fs.Sub(tableFiles, "tables")
	return server.Config{
		Name: "harbor", HTTP: "127.0.0.1:0",
		Node:      troupe.Config{Name: "n1"},
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Zone]("zone")},
		Documents: []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[ZoneData]("zone", orm.ShortLived())},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}), account.Part(account.Config{}), room.Part(room.Config{}),
			mq.Part(queue), table.Part[Tables](files),
		},
	}, err
}

// Voters returns the voters of a cluster. The Raft log stores their addresses, which have the ports from 1 on,
// and exist only on an in-memory network.
func Voters(count int) (voters []troupe.Server) {
	for n := 1; n <= count; n++ {
		voters = append(voters, troupe.Server{Name: fmt.Sprint("n", n), Addr: fmt.Sprint("127.0.0.1:", n)})
	}
	return voters
}

// MakeVoter turns a standalone server into one of the voters. Its files are in a subfolder of cfg.DataDir.
func MakeVoter(cfg *server.Config, self troupe.Server, voters []troupe.Server, network *memory.Network) {
	cfg.Node.Name, cfg.DataDir = self.Name, filepath.Join(cfg.DataDir, self.Name)
	cfg.Node.Cluster = &troupe.ClusterConfig{
		Name: cfg.Name, Listen: self.Addr, Advertise: self.Addr, Dev: true, Voter: true, Bootstrap: voters,
		DataDir: filepath.Join(cfg.DataDir, "raft"), Ballast: -1, LowDisk: -1,
		Transport: func(c transport.Config) transport.Config { return network.Config(self.Addr, c) },
	}
}
