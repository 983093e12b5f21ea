// SPDX-License-Identifier: MIT

//go:build !race

package docs

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestClients begins a game as start/installation.md says, and plays with a client as the first section
// of guides/players/connect.md says.
func TestClients(t *testing.T) {
	s := newShell(t)
	installation := readPage(t, "start/installation.md")
	for _, block := range shellBlock.FindAllStringSubmatch(section(t, installation, "Installation"), -1) {
		s.run(block[1])
	}
	text, err := os.ReadFile("guides/players/connect.md")
	require.NoError(t, err)
	example := section(t, string(text), "A minimal gateway")
	code := goBlock.FindAllStringSubmatch(example, -1)
	require.Len(t, code, 2, "the program and its test")
	s.write("main.go", code[0][1])
	s.run(shellBlock.FindStringSubmatch(example)[1])
	s.write("say_test.go", `package main

import (
	"testing"

	"example.com/game/bots"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

`+code[1][1])
	require.Contains(t, s.run("go test -v -run TestSay ."), "--- PASS: TestSay")
}
