// SPDX-License-Identifier: MIT

//go:build unix

package dev

import (
	"cmp"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

const gameSource = `package main

//go:generate go tool troupe gen -ts page/game.ts ./game
//go:generate go tool esbuild page/game.ts --outfile=page/game.js

//go:embed page
var files embed.FS

//go:embed tables page/items.json
var tables embed.FS

//troupe:client
func (p *Player) Dig(depth int) { p.gold++; load("page", "page/levels/%d.json", "%s", "%ds") }
func (p *Player) Sell()         { troupe.PublishDurable(p, "sale", 1) }
func kinds()                    { troupe.Virtual[Player]("player") }
`

func TestStepsAfterAChange(t *testing.T) {
	const bundler, unknown = "//go:generate go tool esbuild page/main.js --bundle\n", "//go:generate npm run build\n"
	for _, c := range []struct{ file, from, to, generator, want string }{
		{file: "page/style.css", want: "reload"},
		{file: "page/img/new.png", want: "reload"},
		{file: "page/style.css___jb_tmp___"},
		{file: "page/4913"},
		{file: "page/game.ts", want: "generate reload"},
		{file: "page/style.css", generator: bundler, want: "generate some reload"},
		{file: "page/style.css", generator: unknown, want: "generate some reload"},
		{file: "page/levels/1.json", want: "generate build"},
		{file: "page/items.json", want: "generate build"},
		{file: "tables/loot.csv", want: "generate build"},
		{file: "game/troupe.lock.json", want: "generate build"},
		{from: "gold++", to: "gold += 2\n", want: "build"},
		{from: "gold++", to: "gold--", generator: bundler, want: "build"},
		{from: "gold++", to: "gold--", generator: unknown, want: "generate some build"},
		{from: "p.gold++", to: "var _ orm.Doc[Bag]", want: "generate build"},
		{from: "depth int", to: "depth uint", want: "generate build"},
		{from: "troupe:client", to: "troupe:atomic", want: "generate build"},
		{from: `"sale"`, to: `"sold"`, want: "generate build"},
		{from: `"player"`, to: `"hero"`, want: "generate build"},
	} {
		d := &session{sources: sources{dir: t.TempDir()}, temp: t.TempDir()}
		source := gameSource + c.generator
		write(t, d.temp, map[string]string{pagesFile: filepath.Join(d.sources.dir, "page") + "\n"})
		write(t, d.sources.dir, map[string]string{"main.go": source, "page/style.css": ""})
		before := d.sources.scan()
		write(t, d.sources.dir, map[string]string{cmp.Or(c.file, "main.go"): strings.Replace(source, c.from, c.to, 1)})
		changed := d.changeOf(before, d.sources.scan())
		var steps []string
		if args := d.sources.generateArgs(changed); len(args) > 2 {
			steps = append(steps, "generate some")
		} else if args != nil {
			steps = append(steps, "generate")
		}
		if changed.needsBuild() {
			steps = append(steps, "build")
		} else if len(changed.pages) > 0 {
			steps = append(steps, "reload")
		}
		assert.Equal(t, c.want, strings.Join(steps, " "), "%+v", c)
	}
}
