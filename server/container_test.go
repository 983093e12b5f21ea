// SPDX-License-Identifier: MIT

package server

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestIsOnVolume(t *testing.T) {
	const mounts = `1 0 0:1 / / rw - ext4 /dev/vda rw
2 1 8:1 /var/lib/docker/volumes/game/_data /data rw,relatime master:1 - ext4 /dev/sda1 rw
3 2 0:2 / /data/cache rw - tmpfs tmpfs rw
4 1 8:1 /pods/1/volumes/kubernetes.io~empty-dir/scratch /scratch rw - ext4 /dev/sda1 rw
5 1 8:2 / /tmp rw - ext4 /dev/sdb rw
6 1 8:3 / /my\040disk rw - xfs /dev/sdc rw
7 1 8:1 /srv/game.db /app/game.db rw - ext4 /dev/sda1 rw
8 1 8:4 / /hidden rw - ext4 /dev/sdd rw
9 8 0:3 / /hidden rw - tmpfs tmpfs rw
`
	for file, want := range map[string]bool{
		"/data/game.db": true, "/data/new/game.db": true, "/my disk/game.db": true, "/app/game.db": true,
		"/game.db": false, "/database/game.db": false, "/data/cache/game.db": false, "/scratch/game.db": false,
		"/tmp/game.db": false, "/hidden/game.db": false,
	} {
		require.Equal(t, want, isOnVolume(mounts, file, "/tmp"), file)
	}
	require.False(t, isOnVolume("", "/data/game.db", "/tmp"))
}
