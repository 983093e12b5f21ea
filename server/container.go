// SPDX-License-Identifier: MIT

// A deploy replaces a container's own disk, so a database file must be on a volume.

package server

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/orm"
)

// checkDatabaseLasts refuses a database file on a container's own disk. An absolute path in -db is the operator's
// statement that the disk lasts, as on a virtual machine that sets PORT.
func (s *Server) checkDatabaseLasts() error {
	c := &s.cfg
	inContainer := c.platform != nil || os.Getpid() == 1
	if !inContainer || c.Dev || c.Store != nil {
		return nil
	}
	documents, err := s.dbConfig()
	hasData := slices.ContainsFunc(documents.Types, func(t *orm.Type) bool { return t.Name() != tokenKeyTable })
	if err != nil || !hasData {
		return err
	}
	file, isFile := c.databaseFile()
	isStated := c.Database != "" && c.Database != c.environmentDatabase && filepath.IsAbs(file)
	if !isFile || isStated {
		return nil
	}
	file, err = filepath.Abs(file)
	if err != nil {
		return fmt.Errorf("database: %w", err)
	}
	if isOnVolume(readMounts(), withoutLinks(file), withoutLinks(os.TempDir())) {
		return nil
	}
	return badConfig("the database %s is on the container's own disk, which a deploy deletes; set DATABASE_URL to the URL of a database server, "+
		"or mount a volume at %s; if that disk does last, pass the database's absolute path in -db", file, filepath.Dir(file))
}

// databaseFile returns the file of the embedded store or of SQLite. isFile is false for a database server, and for an invalid -db.
func (c *Config) databaseFile() (file string, isFile bool) {
	database := strings.TrimSpace(c.Database)
	if path, isSQLite := strings.CutPrefix(database, "sqlite://"); isSQLite {
		return path, true
	}
	return cmp.Or(database, filepath.Join(c.DataDir, c.Name+".db")), !notFile.MatchString(database)
}

// withoutLinks resolves the symbolic links in the part of an absolute path that exists.
func withoutLinks(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	if filepath.Dir(path) == path {
		return path
	}
	return filepath.Join(withoutLinks(filepath.Dir(path)), filepath.Base(path))
}

// readMounts returns the mount table of Linux. It is empty on other systems, where no file counts as being on a volume.
func readMounts() string {
	table, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return ""
	}
	return string(table)
}

// isOnVolume reports whether file is on a disk that was mounted for data: not on that of the root or of
// temporary files, not in memory, and not in an emptyDir of Kubernetes.
func isOnVolume(mounts, file, tempDir string) bool {
	m := mountOf(mounts, file)
	isOwnDisk := m.point == "/" || m.point == mountOf(mounts, tempDir).point
	isVolatile := slices.Contains([]string{"tmpfs", "ramfs", "overlay"}, m.fileSystem) || strings.Contains(m.source, "kubernetes.io~empty-dir")
	return !isOwnDisk && !isVolatile
}

// A mount makes the folder source of a file system appear at point.
type mount struct{ source, point, fileSystem string }

// mountOf returns the mount that has path. Of two mounts at one point, the later one hides the earlier.
func mountOf(mounts, path string) mount {
	found := mount{point: "/"}
	for line := range strings.Lines(mounts) {
		place, device, _ := strings.Cut(line, " - ")
		fields := strings.Fields(place)
		if len(fields) < 5 {
			continue
		}
		m := mount{source: fields[3], point: strings.ReplaceAll(fields[4], `\040`, " ")}
		m.fileSystem, _, _ = strings.Cut(device, " ")
		if strings.HasPrefix(path+"/", m.point+"/") && len(m.point) >= len(found.point) {
			found = m
		}
	}
	return found
}
