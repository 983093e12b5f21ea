// SPDX-License-Identifier: MIT

package main

import (
	"slices"
	"strings"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

const templates = "./cmd/troupe/internal/scaffold/"

// slowest are the modules whose tests start first.
var slowest = []string{".", "mq", "gate", "account", "orm/postgres", "orm/mysql", "cmd/troupe", "console", "orm/sqlite", "table/xlsx"}

// landingOnly are the folders, with their subfolders, that the quick tests leave out, and so do not compile.
var landingOnly = []string{
	// models and simulations
	"internal/tests/coresim", "internal/tests/model", "internal/tests/sim",
	"internal/identity", "internal/serving", "gate/internal/sessionmodel", "gate/room/internal/roommodel",
	// matrices of carriers and of clients in other languages, and the budgets
	"gate/internal/carriers", "gate/conversations", "gate/internal/budget",
	// tests that consist of starting processes
	"cmd/troupe/internal/dev", "internal/fixbuild", "internal/nocache", "internal/proctest",
	// the manual, the examples and the games
	"docs", "examples", "gate/internal/asyncguide", "gate/room/internal/cards",
	"cmd/troupe/internal/scaffold/_game", "cmd/troupe/internal/scaffold/_arena",
}

// portable are the packages that are tested on Windows and macOS. Their quick tests need only Go.
var portable = []string{
	".", "./orm", "./troupetest", "./transport", "./leaderboard", "./matchmaking",
	"./internal/core/mpsc", "./internal/core/wheel",
	"./gate/client", "./gate/live", "./gate/room",
	"./cmd/troupe/internal/dev", templates + "_game",
}

// testedPackages returns the packages with tests for an operating system, in the order of their start.
func testedPackages(root, system string, landing bool) ([]string, error) {
	if system != "linux" {
		return portable, nil
	}
	modules, err := repo.Public(root)
	if err != nil {
		return nil, err
	}
	args := []string{"list", "-f", "{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}"}
	for _, dir := range slices.Concat(slowest, modules) { // go list prints a package once
		args = append(args, "./"+dir+"/...")
	}
	for _, game := range []string{templates + "_game", templates + "_arena"} { // patterns with ... skip these folders
		args = append(args, game, game+"/game", game+"/bots", game+"/cmd/bots")
	}
	listed, err := repo.Output(root, nil, "go", args...)
	if landing {
		return strings.Fields(listed), err
	}
	return slices.DeleteFunc(strings.Fields(listed), isLandingOnly), err
}

func isLandingOnly(importPath string) bool {
	return slices.ContainsFunc(landingOnly, func(dir string) bool {
		return strings.HasPrefix(importPath+"/", repo.RootPath+"/"+dir+"/")
	})
}
