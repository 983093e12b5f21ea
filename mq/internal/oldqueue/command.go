// SPDX-License-Identifier: MIT

// The refusal to start, with the command that imports the earlier queue.

package oldqueue

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
)

// NoFormerKinds is the value of -former-kinds for a game that has renamed no kind.
const NoFormerKinds = "none"

// Servers describes a studio's own NATS servers. The bridge shares it with the part of package mq.
type Servers struct {
	URLs []string
	Name string
}

// Site has a server's settings for the command. The command has a placeholder for an empty one.
type Site struct {
	Database, DataDir string
	Servers           Servers
	// FormerKinds is nil if it is unknown.
	FormerKinds map[string]string
}

// Refusal returns the error of a node that cannot convert the earlier queue. It wraps queue.ErrNotImported.
func (d *Database) Refusal(s Site) error {
	words := []string{"import-queue", "-db", quote(cmp.Or(withoutSecrets(s.Database), "DATABASE"))}
	note := ""
	switch layout := d.Layout(); {
	case len(layout.Servers) == 0 && len(s.Servers.URLs) > 0:
		urls := make([]string, len(s.Servers.URLs))
		for i, url := range s.Servers.URLs {
			urls[i] = withoutSecrets(url)
		}
		words = append(words, "-nats", quote(strings.Join(urls, ",")))
	case len(layout.Servers) == 0:
		words = append(words, "-data", quote(cmp.Or(s.DataDir, "DATA")))
		note = "If the queue was on your own NATS servers, replace -data with -nats URLS. "
	case layout.IsReplicated():
		for _, voter := range layout.Servers {
			words = append(words, "-data", quote("DATA_OF_"+voter))
		}
		note = fmt.Sprintf("Each DATA_OF is the data directory of that voter, or a copy of it. This node's is %s. ", cmp.Or(s.DataDir, "its -data"))
	default:
		words = append(words, "-data", quote(cmp.Or(s.DataDir, "DATA")))
		note = fmt.Sprintf("-data must be the directory of the voter %s. ", cmp.Or(layout.From, layout.Servers[0]))
	}
	if name := s.Servers.Name; name != "" && name != natsmsg.DefaultName {
		words = append(words, "-name", name)
	}
	words = append(words, "-former-kinds", quote(formatKinds(s.FormerKinds)))
	return fmt.Errorf("%w; see docs/operate/import-queue.md. %sIf the queue's files are lost, add -accept-loss. Stop all nodes, and run: %s",
		queue.ErrNotImported, note, strings.Join(words, " "))
}

func formatKinds(former map[string]string) string {
	if former == nil {
		return "KIND=FORMER,... or " + NoFormerKinds
	}
	var pairs []string
	for _, kind := range slices.Sorted(maps.Keys(former)) {
		pairs = append(pairs, kind+"="+former[kind])
	}
	return cmp.Or(strings.Join(pairs, ","), NoFormerKinds)
}

var (
	shellWord       = regexp.MustCompile(`^[\w./:=,@-]+$`)
	secretParameter = regexp.MustCompile(`(?i)([^?&;=/]*(pass|pwd|secret|token|key|auth\w*properties)[^?&;=/]*=)[^&]*`)
)

func quote(word string) string {
	if shellWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// withoutSecrets replaces the passwords and tokens in a URL with PASSWORD.
func withoutSecrets(url string) string {
	scheme, rest, isURL := strings.Cut(url, "://")
	if !isURL {
		return url
	}
	at := strings.LastIndex(rest, "@")
	if at >= 0 && strings.Contains(rest[:at], "?") { // the password or a parameter has a reserved character
		return scheme + "://..."
	}
	if at >= 0 {
		user, _, hasPassword := strings.Cut(rest[:at], ":")
		isToken := slices.Contains([]string{"nats", "tls", "ws", "wss"}, scheme)
		switch {
		case hasPassword:
			rest = user + ":PASSWORD" + rest[at:]
		case isToken:
			rest = "PASSWORD" + rest[at:]
		}
	}
	return scheme + "://" + secretParameter.ReplaceAllString(rest, "${1}PASSWORD")
}
