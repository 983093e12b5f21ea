// SPDX-License-Identifier: MIT

// Which database the files of a single server belong to (M18). A label in their folder names the game, so a start
// on another game's database, or on an empty one, can set them aside until their database returns.

package mq

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

const labelFile = "troupe.json"

// filesLabel is the content of labelFile.
type filesLabel struct {
	// Game and Opened are as in the head of the backup that was last made from the files.
	Game   uint64 `json:"game"`
	Opened int64  `json:"opened"`
	// Idle: no message is pending. It becomes true a few seconds late.
	Idle bool `json:"idle"`
}

// readLabel returns zero for the files of a cluster or an older version, and if a power cut has damaged the label.
func readLabel(folder string) (label filesLabel) {
	data, err := os.ReadFile(filepath.Join(folder, labelFile))
	if err != nil || json.Unmarshal(data, &label) != nil {
		return filesLabel{}
	}
	return label
}

func (l filesLabel) write(folder string) error {
	data, err := json.Marshal(l)
	if err != nil {
		return err
	}
	file := filepath.Join(folder, labelFile)
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	if err := os.WriteFile(file+".next", data, 0o600); err != nil {
		return err
	}
	return os.Rename(file+".next", file)
}

// folderAside returns where the files of a game wait while the node runs on another database.
func (c *Config) folderAside(game uint64) string { return fmt.Sprint(c.singleFolder(), ".", game) }

// selectFiles sets the files of another game aside, and brings back those of the database's game.
func (q *Queue) selectFiles(ctx context.Context, head backupHead) error {
	ctx, cancel := context.WithTimeout(ctx, backupTimeout)
	defer cancel()
	reader, err := readerInDatabase(ctx, q.node, mainStream)
	if err != nil {
		return err
	}
	folder := q.cfg.singleFolder()
	game, present := cmp.Or(head.Game, head.Ends[mainStream].Era, reader.Era), readLabel(folder).Game
	hasAside := hasFiles(q.cfg.folderAside(game))
	isUnnamed := head.Game == 0 && game != 0 && !hasAside // an older version has written the database
	if present != 0 && present != game && !isUnnamed {
		aside := q.cfg.folderAside(present)
		if err := errors.Join(os.RemoveAll(aside), os.Rename(folder, aside)); err != nil {
			return err
		}
		q.log.Warn("mq: the queue's files belong to another database, set aside until it returns", "folder", aside)
	}
	switch {
	case hasFiles(folder):
		return nil
	case hasAside:
		return errors.Join(os.RemoveAll(folder), os.Rename(q.cfg.folderAside(game), folder))
	}
	return filesLabel{Idle: true}.write(folder) // for checkNotEmpty, after a crash before the first write to the database
}

// removeLabel is for a cluster that takes the files over.
func (c *Config) removeLabel() error {
	err := os.Remove(filepath.Join(c.singleFolder(), labelFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// mayHavePending reports whether the node has files of a server that are not known to be idle.
func (c *Config) mayHavePending() bool {
	folders, _ := filepath.Glob(filepath.Join(c.DataDir, "cluster*")) // see folderOf; a bad pattern finds none
	for _, folder := range append(folders, c.singleFolder()) {
		if hasFiles(folder) && !readLabel(folder).Idle {
			return true
		}
	}
	return false
}

// checkNotEmpty refuses a database that has never had a queue, beside files or Config.Servers that may have pending
// messages. It makes no request on a node that has neither.
func (q *Queue) checkNotEmpty(ctx context.Context, inCluster bool) error {
	db, _ := q.backupDatabase()
	mayBeVolatile := db == nil && !inCluster // a store in memory is empty at each start
	hasServers := len(q.cfg.Servers) > 0
	if mayBeVolatile || !hasServers && !q.cfg.mayHavePending() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, backupTimeout)
	defer cancel()
	isEmpty, err := q.isDatabaseEmpty(ctx)
	if err != nil || !isEmpty {
		return err
	}
	where := "in " + q.cfg.DataDir
	if hasServers {
		if !q.areServersUsed(ctx) {
			return nil
		}
		isEmpty, err = q.isDatabaseEmpty(ctx) // another node of a new game may have begun meanwhile
		if err != nil || !isEmpty {
			return err
		}
		where = "on the servers of -nats"
	}
	return fmt.Errorf("%w, but the queue %s may have pending messages; check -db, or finish the restore; "+
		"to start without the game's data, add -start-empty (see docs/incidents/queue.md)", errEmptyDatabase, where)
}

// areServersUsed reports whether a game has sent messages through Config.Servers. It reports false if they are
// unavailable, because a new game may start before them.
func (q *Queue) areServersUsed(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*q.cfg.requestTimeout)
	defer cancel()
	if q.Wait(ctx) != nil {
		return false
	}
	s, err := q.open(ctx)
	if err != nil {
		return false
	}
	return slices.ContainsFunc([]string{witnessSubject, ".*.*.to.>"}, func(subject string) bool {
		m, _ := s.nextIn(ctx, s.messages, s.name+subject, 0) // nil after an error
		return m != nil
	})
}

var errEmptyDatabase = errors.New("the database is empty")

func (q *Queue) isDatabaseEmpty(ctx context.Context) (bool, error) {
	reader, err := readerInDatabase(ctx, q.node, mainStream)
	if err != nil || reader.Era != 0 || reader.Layout.Cluster != 0 {
		return false, err
	}
	db, table := q.backupDatabase()
	if db == nil {
		return true, nil
	}
	head, err := table.readHead(ctx)
	return head.Generation == 0, err
}
