// SPDX-License-Identifier: MIT

package metastore

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/troupe-go/troupe/internal/ballast"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// TestRealDiskFull (F8) fills the volume of a voter, a small tmpfs, to the last
// byte: the voter goes on on what the ballast had kept, a start on the full volume
// works, and when there is room again all is as before. It needs root.
func TestRealDiskFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size=64m"); err != nil {
			t.Skipf("cannot mount a tmpfs: %v", err)
		}
		t.Cleanup(func() { _ = unix.Unmount(dir, unix.MNT_DETACH) })
		data := filepath.Join(dir, "data")
		open := func() (*Node, *Session) {
			n, err := alone(t, data, "n1", testCluster)
			require.NoError(t, err)
			require.NoError(t, n.WaitReady(shortly(t)))
			s, err := n.OpenSession(shortly(t), core.Info{})
			require.NoError(t, err)
			return n, s
		}
		n, s := open()
		file := ballast.In(data)
		require.Eventually(t, file.Held, 30*time.Second, 10*time.Millisecond)
		fill := filepath.Join(dir, "fill")
		out, err := os.Create(fill)
		require.NoError(t, err)
		for err == nil {
			_, err = out.Write(bytes.Repeat([]byte{1}, 64<<10))
		}
		require.ErrorIs(t, err, unix.ENOSPC)
		require.NoError(t, out.Close())

		for k := range int64(200) { // some of these, or the guard, find it full
			g, err := s.Claim(shortly(t), id(k))
			require.NoError(t, err)
			require.NoError(t, g[0].Err)
		}
		_, err = s.Put(shortly(t), "kept", []byte("on a full disk"), false)
		require.NoError(t, err)
		require.Eventually(t, func() bool { return n.Status().Disk == ballast.Full }, 30*time.Second, 10*time.Millisecond)
		require.False(t, file.Held())
		require.NoError(t, n.Status().Err)
		require.NoError(t, n.Close())

		n, s = open()
		kv, ok := n.Get("kept")
		require.True(t, ok)
		require.Equal(t, "on a full disk", string(kv.Value))
		_, err = s.Claim(shortly(t), id(500))
		require.NoError(t, err)
		require.NoError(t, os.Remove(fill))
		require.Eventually(t, func() bool { return file.Held() && n.Status().Disk == ballast.OK }, 10*time.Second, 10*time.Millisecond)
	})
}
