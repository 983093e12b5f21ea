// SPDX-License-Identifier: MIT

//go:build unix

package scaffold

import (
	"bufio"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
)

// TestDeploymentCommands starts the game with the command lines of its Dockerfile and of the
// manual's systemd unit, and stops it as they do. Only directories and ports are replaced.
func TestDeploymentCommands(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the game")
	}
	program := filepath.Join(t.TempDir(), templateName)
	_, err := output(t.Context(), ".", nil, "go", "build", "-o", program, "./_game")
	must(t, err)
	for file, pattern := range map[string]string{
		"_game/Dockerfile":           `ENTRYPOINT \["/bin/mygame",(.*\nCMD.*)`,
		"../../../../docs/server.md": `ExecStart=/usr/local/bin/mygame(.*)`,
	} {
		text, err := os.ReadFile(file)
		must(t, err)
		found := regexp.MustCompile(pattern).FindSubmatch(text)
		if found == nil {
			t.Fatalf("%s has no command", file)
		}
		dir := t.TempDir()
		line := strings.NewReplacer(`"`, "", ",", "", "[", "", "]", "", "CMD", "", "/data", dir, "/var/lib/mygame", dir, "/run/mygame", dir).Replace(string(found[1]))
		var logged bytes.Buffer
		cmd := exec.CommandContext(t.Context(), program, append(strings.Fields(line), "-http", "127.0.0.1:0")...)
		cmd.Stderr = &logged
		out, err := cmd.StdoutPipe()
		must(t, err)
		must(t, cmd.Start())
		if bufio.NewScanner(out).Scan() { // the addresses
			_, err = os.Stat(filepath.Join(dir, "admin.sock"))
			must(t, err)
			must(t, cmd.Process.Signal(syscall.SIGTERM))
		}
		if err := cmd.Wait(); err != nil {
			t.Errorf("%s: %v: %s", file, err, &logged)
		}
	}
}
