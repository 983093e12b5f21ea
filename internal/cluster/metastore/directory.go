// SPDX-License-Identifier: MIT

package metastore

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// Directory describes the data directory of a stopped voter.
type Directory struct {
	LogEnd
	Cluster core.ClusterID
	// Voters is the newest Raft configuration in the log.
	Voters []Voter
	// Identity is the label of Node.SetIdentity, if any.
	Identity []byte
}

// ReadDirectory fails with ErrNoLog, ErrLocked or ErrDamaged if the directory has no usable log.
func ReadDirectory(dir string) (d Directory, err error) {
	s, err := openExisting(dir, hclog.NewNullLogger())
	if err != nil {
		return d, err
	}
	defer func() { err = errors.Join(err, s.log.Close()) }()
	if d.LogEnd, err = s.logEnd(); err != nil {
		return d, err
	}
	cluster, err := s.get(keyCluster)
	if err != nil {
		return d, fmt.Errorf("metastore: identity: %w", err)
	}
	copy(d.Cluster[:], cluster)
	d.Identity, err = s.get(keyIdentity)
	if err != nil {
		return d, fmt.Errorf("metastore: identity: %w", err)
	}
	servers, err := s.lastServers()
	if err != nil {
		return d, fmt.Errorf("metastore: read log: %w", err)
	}
	d.Voters = votersOf(servers)
	return d, nil
}

func votersOf(servers []raft.Server) []Voter {
	list := make([]Voter, len(servers))
	for i, s := range servers {
		list[i] = Voter{Server{string(s.ID), string(s.Address)}, s.Suffrage == raft.Voter}
	}
	return list
}

// newArchive creates a subdirectory of dir for a log that is no longer used.
func newArchive(dir string) (string, error) {
	return os.MkdirTemp(dir, "old-raft-"+time.Now().UTC().Format("20060102-150405")+"-")
}

// SetAside moves the log and the snapshots in dir to a new subdirectory, which it returns. The
// caller has checked with ReadDirectory that no process uses them.
func SetAside(dir string) (string, error) {
	archive, err := newArchive(dir)
	if err != nil {
		return "", err
	}
	for _, name := range []string{snapshotsDir, logFile} { // the log last: after a crash in between, it is set aside again
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(archive, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", err
		}
	}
	return archive, nil
}

// CopyAside is SetAside, but leaves the originals in place.
func CopyAside(dir string) (string, error) {
	archive, err := newArchive(dir)
	if err != nil {
		return "", err
	}
	if err := os.CopyFS(filepath.Join(archive, snapshotsDir), os.DirFS(filepath.Join(dir, snapshotsDir))); err != nil {
		return "", err
	}
	from, err := os.Open(filepath.Join(dir, logFile))
	if err != nil {
		return "", err
	}
	defer from.Close()
	to, err := os.OpenFile(filepath.Join(archive, logFile), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return "", err
	}
	_, err = io.Copy(to, from)
	return archive, errors.Join(err, to.Sync(), to.Close())
}
