// SPDX-License-Identifier: MIT

package conversations

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/conversations/internal/talk"
	"github.com/troupe-go/troupe/internal/testlevel"
)

const folder = "../../clients/testdata/conversations"

// A line is one step of a script.
type line struct {
	verb string
	rest []string
}

func (l line) String() string { return strings.TrimSpace(l.verb + " " + strings.Join(l.rest, " ")) }

// text returns the words from n on.
func (l line) text(n int) string { return strings.Join(l.rest[n:], " ") }

// recorded reports whether the line was written by a recording.
func (l line) recorded() bool { return l.verb == "connect" || l.verb == "c" || l.verb == "g" }

// A script is a conversation.
type script struct {
	name    string
	comment string
	lines   []line
}

func scripts(t *testing.T) []script {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(folder, "*.txt"))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	if !testlevel.IsLong() {
		files = []string{filepath.Join(folder, "cut.txt"), filepath.Join(folder, "talk.txt"), filepath.Join(folder, "silent-view.txt")}
	}
	var all []script
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		s := script{name: strings.TrimSuffix(filepath.Base(file), ".txt")}
		for row := range strings.Lines(string(text)) {
			row = strings.TrimSpace(row)
			if strings.HasPrefix(row, "#") {
				s.comment += row + "\n"
			} else if words := strings.Fields(row); len(words) > 0 {
				s.lines = append(s.lines, line{words[0], words[1:]})
			}
		}
		all = append(all, s)
	}
	return all
}

// write replaces the file of the script.
func (s script) write(t *testing.T) {
	t.Helper()
	out := s.comment
	for _, l := range s.lines {
		out += l.String() + "\n"
	}
	require.NoError(t, os.WriteFile(filepath.Join(folder, s.name+".txt"), []byte(out), 0o644))
}

// has reports whether the script has a step of that sort.
func (s script) has(verb string) bool {
	for _, l := range s.lines {
		if l.verb == verb {
			return true
		}
	}
	return false
}

// millis returns the value of the step with that verb, or 0.
func (s script) millis(verb string) time.Duration {
	for _, l := range s.lines {
		if l.verb == verb {
			ms, _ := strconv.Atoi(l.rest[0])
			return time.Duration(ms) * time.Millisecond
		}
	}
	return 0
}

// configure applies the script's settings to a gate.
func (s script) configure(_ int, cfg *gate.Config) {
	cfg.Timeouts.Heartbeat = s.millis("heartbeat")
	if s.has("silence") {
		cfg.Lane = nil // it would carry the bytes of a muted connection
	}
}

// resume is how long the gates wait for a client that is away, in this script.
func (s script) resume() time.Duration {
	if s.name == "reload" || s.name == "mirrors" {
		return time.Second
	}
	if s.has("left") {
		return time.Hour
	}
	return time.Minute
}

// callTimeout is how long a call may take in this script.
func (s script) callTimeout() time.Duration {
	if s.name == "gone" {
		return 5 * time.Second
	}
	return time.Minute
}

// methods are the numbers of package talk's methods.
func methods() map[string]int32 {
	out := make(map[string]int32)
	for _, m := range new(talk.Player).TroupeMethods() {
		out[m.Info().Name] = m.Info().Number
	}
	return out
}

// encode writes the arguments of a method: nothing, or a text.
func encode(text string) string {
	if text == "" {
		return ""
	}
	return hex.EncodeToString(append([]byte{1<<3 | 2, byte(len(text))}, text...))
}

// readable returns an event with what its message says: a text and a number.
func readable(event string) string {
	words := strings.Fields(event)
	if len(words) != 3 || words[0] != "reply" && words[0] != "push" {
		return event
	}
	data, err := hex.DecodeString(words[2])
	if err != nil {
		return event
	}
	words = words[:2]
	for len(data) > 1 {
		size, n := binary.Uvarint(data[1:])
		rest := data[1+max(n, 0):]
		if data[0]&7 == 2 && int(size) <= len(rest) {
			words = append(words, string(rest[:size]))
			rest = rest[size:]
		} else {
			words = append(words, fmt.Sprint(size))
		}
		data = rest
	}
	return strings.Join(words, " ")
}
