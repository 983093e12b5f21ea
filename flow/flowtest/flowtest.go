// SPDX-License-Identifier: MIT

// Package flowtest validates a game's charts (behavior trees) in a Go test, and runs the chart
// tests that are stored next to them:
//
//	func TestCharts(t *testing.T) {
//		flowtest.Run(t, flow.Config{Palettes: []flow.Palette{game.ChartPalette()}, Files: content.Charts()})
//	}
//
// [Run] is the only function. A chart test is a file such as quest/wolves.try.json.
// [flow.Charts.Try] describes its format.
package flowtest

import (
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/flow/internal/chartfile"
)

// Run opens the charts of cfg as the game does, and fails the test if any chart is invalid. It then
// runs each chart test as a subtest that is named after the file. Warnings go to the test's log,
// unless cfg has a Logger.
func Run(t *testing.T, cfg flow.Config) {
	t.Helper()
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.NewTextHandler(t.Output(), nil))
	}
	charts, err := flow.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	folders := []fs.FS{cfg.Files}
	if cfg.Dir != "" {
		if _, err := os.Stat(cfg.Dir); err == nil {
			folders = append(folders, os.DirFS(filepath.Clean(cfg.Dir)))
		}
	}
	for _, folder := range folders {
		err := chartfile.Walk(folder, func(file string) {
			if !chartfile.IsTry(file) {
				return
			}
			t.Run(file, func(t *testing.T) {
				text, err := chartfile.Read(folder, file, flow.MaxBytes)
				if err == nil {
					err = charts.Try(text)
				}
				if err != nil {
					t.Error(err)
				}
			})
		})
		if err != nil {
			t.Error(err)
		}
	}
}
