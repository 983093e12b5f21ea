// SPDX-License-Identifier: MIT

// Drafts are the entries of a lock file that the running "troupe dev" has added. They may change freely.
//
// Git alone cannot identify a draft, because a game may be deployed from an uncommitted tree, or without git.
// Each sign of a possible release therefore ends the drafts: a commit, a generation outside of the command,
// another change of the lock file, the end of the command, and maxDraftPause.

package lockhistory

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
	"github.com/troupe-go/troupe/internal/atomicfile"
)

// SessionVariable is the environment variable that identifies one run of "troupe dev" to the generator.
const SessionVariable = "TROUPE_DEV_DRAFTS"

// maxDraftPause is how long drafts last after the last change of their lock file.
const maxDraftPause = time.Hour

// Drafts is the record of one package's drafts. It is in the user's cache, because the lock file must not
// depend on the command that has written it. Without a record, all entries are protected.
type Drafts struct {
	// Protected is the lock without the drafts.
	Protected *lock.File

	dir, session, head string
}

type draftRecord struct {
	Session, Head      string
	Protected, Written []byte
}

// OpenDrafts returns the drafts of the package in dir.
func OpenDrafts(ctx context.Context, dir, session string) (*Drafts, error) {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return nil, err
	}
	d := &Drafts{dir: dir, session: session}
	if isInRepository(dir) {
		d.head, err = output(git(ctx, dir, "rev-list", "-1", "--ignore-missing", "HEAD", "--"))
		if err != nil {
			return nil, err
		}
	}
	if protected := d.recorded(); protected != nil {
		d.Protected, err = lock.Parse(lock.FileName, protected)
	} else {
		d.Protected, err = lock.Read(dir)
	}
	return d, err
}

// recorded returns the protected lock of a valid record, or nil.
func (d *Drafts) recorded() []byte {
	lockName := filepath.Join(d.dir, lock.FileName)
	data, recordErr := os.ReadFile(recordName(d.dir))
	current, lockErr := os.ReadFile(lockName)
	info, statErr := os.Stat(lockName)
	var r draftRecord
	if errors.Join(recordErr, lockErr, statErr, json.Unmarshal(data, &r)) != nil {
		return nil
	}
	isSameState := r.Session == d.session && r.Head == d.head && string(r.Written) == string(current)
	if !isSameState || time.Since(info.ModTime()) > maxDraftPause {
		return nil
	}
	return r.Protected
}

// Save records that the lock file differs from d.Protected only in drafts.
func (d *Drafts) Save() error {
	name := recordName(d.dir)
	written, err := os.ReadFile(filepath.Join(d.dir, lock.FileName))
	if name == "" || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	protected, err := d.Protected.Bytes()
	if err != nil {
		return err
	}
	data, err := json.Marshal(draftRecord{d.session, d.head, protected, written})
	if err != nil {
		return err
	}
	return atomicfile.Write(name, data)
}

// EndDrafts protects all entries of the lock file in dir.
func EndDrafts(dir string) error {
	name := recordName(dir)
	if _, err := os.Stat(name); err != nil {
		return nil // OpenDrafts cannot read a record either
	}
	return os.RemoveAll(name)
}

// recordName returns "" if the user has no cache, or dir does not exist.
func recordName(dir string) string {
	cache, cacheErr := os.UserCacheDir()
	dir, dirErr := filepath.EvalSymlinks(dir)
	if cacheErr != nil || dirErr != nil {
		return ""
	}
	return filepath.Join(cache, "troupe", "drafts", fmt.Sprintf("%x.json", sha256.Sum256([]byte(dir))))
}

// BeforeUncommitted returns the lock that "git restore" would write into dir. It returns nil if git has no such
// version, or if a commit of any branch has the current file.
func BeforeUncommitted(ctx context.Context, dir string) *lock.File {
	staged, err := output(git(ctx, dir, "cat-file", "blob", ":./"+lock.FileName))
	if err != nil {
		return nil
	}
	object, err := output(git(ctx, dir, "hash-object", lock.FileName))
	if err != nil {
		return nil
	}
	commit, err := output(git(ctx, dir, "log", "--all", "-1", "--format=%H", "--find-object="+strings.TrimSpace(object), "--", lock.FileName))
	if err != nil || commit != "" {
		return nil
	}
	return parseVersion(lock.FileName, []byte(staged))
}
