// SPDX-License-Identifier: MIT

package scaffold

import (
	"embed"
	"fmt"
	"go/format"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// The arena consists of the starter's files, replaced or extended by its own. Its mail.go and cmd/bots/main.go
// are copies of the starter's, so that it compiles in place. Symbolic links would not survive a ZIP file.
//
//go:embed _game/*.go _game/README.md _game/.gitignore _game/Dockerfile _game/.dockerignore _game/bots _game/cmd _game/game _game/page
//go:embed _arena/*.go _arena/README.md _arena/bots _arena/cmd _arena/game _arena/page
var templates embed.FS

const (
	starterFolder = "_game"
	arenaFolder   = "_arena"
	// Each new game replaces the template's import path and name with its own.
	templatesPath = toolModule + "/internal/scaffold/"
	templateName  = "mygame"
	licenseLine   = "// SPDX-License-Identifier: MIT\n\n" // users choose the license of their game
)

// In a file of the arena, <!-- starter: PATTERN --> stands for the first match of the pattern in the
// starter's file of that name. web/test/arena.mjs does the same for the page.
var excerpt = regexp.MustCompile(`<!-- starter: (.*) -->`)

// write writes the template and go.mod into dir.
func (g game) write(dir string, from source) error {
	files, err := g.template()
	if err != nil {
		return err
	}
	rename := strings.NewReplacer(templatesPath+starterFolder, g.module, templatesPath+arenaFolder, g.module, templateName, g.name, licenseLine, "")
	for name, text := range files {
		data := []byte(rename.Replace(text))
		if strings.HasSuffix(name, ".go") {
			data, err = format.Source(data) // sorts the game's own import
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
		to := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(to, data, 0o644); err != nil {
			return err
		}
	}
	mod := fmt.Sprintf(goMod, g.module, from.version) + from.replacements()
	return os.WriteFile(filepath.Join(dir, "go.mod"), []byte(mod), 0o644)
}

// template returns the texts of the game's files, by their names in the game.
func (g game) template() (map[string]string, error) {
	files, err := readFolder(starterFolder)
	if err != nil || !g.arena {
		return files, err
	}
	own, err := readFolder(arenaFolder)
	for name, text := range own {
		files[name] = excerpt.ReplaceAllStringFunc(text, func(comment string) string {
			return regexp.MustCompile("(?s)" + excerpt.FindStringSubmatch(comment)[1]).FindString(files[name])
		})
	}
	return files, err
}

func readFolder(folder string) (map[string]string, error) {
	files := map[string]string{}
	err := fs.WalkDir(templates, folder, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := templates.ReadFile(name)
		files[strings.TrimPrefix(name, folder+"/")] = strings.ReplaceAll(string(data), "\r\n", "\n") // git on Windows
		return err
	})
	return files, err
}
