// SPDX-License-Identifier: MIT

package main

import (
	"regexp"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

const templates = "./cmd/troupe/internal/scaffold/"

// slowest are the modules whose tests start first.
var slowest = []string{".", "mq", "gate", "account", "orm/postgres", "orm/mysql", "cmd/troupe", "console", "orm/sqlite", "table/xlsx"}

// simulations run only in the full suite.
var simulations = regexp.MustCompile(`/internal/tests/(coresim|model|sim)$`)

// portable are the packages that are tested on Windows and macOS. Their short tests need only Go.
var portable = []string{
	".", "./orm", "./troupetest", "./transport", "./leaderboard", "./matchmaking",
	"./internal/core/mpsc", "./internal/core/wheel",
	"./gate/client", "./gate/live", "./gate/room",
	"./cmd/troupe/internal/dev", templates + "_game",
}

// testedPackages returns the packages with tests for an operating system, in the order of their start.
func testedPackages(root, system string) ([]string, error) {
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
	return slices.DeleteFunc(strings.Fields(listed), simulations.MatchString), err
}
