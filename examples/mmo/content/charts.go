// SPDX-License-Identifier: MIT

package content

import (
	"embed"
	"io/fs"
	"path/filepath"
)

//go:embed charts
var charts embed.FS

// Charts returns the embedded charts: the behavior of monsters, and quests.
func Charts() fs.FS {
	sub, err := fs.Sub(charts, "charts")
	if err != nil {
		return charts // unreachable: the name is valid
	}
	return sub
}

// ChartDir returns the folder whose charts replace the embedded ones, or "" if there is none.
func (c *Content) ChartDir() string {
	if c.dir == "" {
		return ""
	}
	return filepath.Join(c.dir, "charts")
}
