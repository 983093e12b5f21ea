// SPDX-License-Identifier: MIT

package compat

import (
	"encoding/json"
	"os"
	"path/filepath"
	"sync"
	"testing"

	arena "github.com/troupe-go/troupe/chaos/compat/af935beb"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// TestStoredAf935beb opens the fairs of package af935beb twice, and continues them.
func TestStoredAf935beb(t *testing.T) { testFairs(t, "af935beb/testdata/v*", arena.Voter) }

// TestStoredAf935bebStandalone does the same for standalone nodes.
func TestStoredAf935bebStandalone(t *testing.T) {
	testFairs(t, "af935beb/testdata/standalone/v*", arena.Standalone)
}

// A fairNode returns the server of a fair.
type fairNode func(dir string, store orm.Store) server.Config

func testFairs(t *testing.T, pattern string, node fairNode) {
	t.Parallel() // the subtests mostly wait for timers
	var all sync.WaitGroup
	for _, dir := range storedVersions(t, pattern) {
		for _, d := range databases {
			all.Go(func() {
				t.Run(filepath.Base(dir)+"/"+d.name, func(t *testing.T) {
					s := site{database: d, dir: t.TempDir()}
					s.address, s.tables = d.restore(t, dir)
					unpack(t, filepath.Join(dir, d.name+".node.tar.gz"), s.dir)
					notes := readFairNotes(t, filepath.Join(dir, d.name+".json"))
					s.runFair(t, node, notes, fair.resume)
					s.runFair(t, node, notes, fair.reopen)
				})
			})
		}
	}
	all.Wait()
}

func readFairNotes(t *testing.T, file string) (notes *fairNotes) {
	text, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(text, &notes)
	}
	if err != nil {
		t.Fatal(err)
	}
	return notes
}
