// SPDX-License-Identifier: MIT

//go:build unix

package server

import (
	"io/fs"
	"os"
	"syscall"
)

// keepOwner gives the files that root has created in dir to the owner of dir, so that the node
// can use them after an operator has run a command with sudo.
func keepOwner(dir string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	var owner *syscall.Stat_t
	return fs.WalkDir(root.FS(), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		switch stat, _ := info.Sys().(*syscall.Stat_t); {
		case path == ".":
			owner = stat
		case owner.Uid != 0 && stat.Uid == 0 && (info.IsDir() || stat.Nlink == 1): // a hard link may be to a file elsewhere
			return root.Lchown(path, int(owner.Uid), int(owner.Gid))
		}
		return nil
	})
}
