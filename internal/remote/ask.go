// SPDX-License-Identifier: MIT

package remote

import (
	"cmp"
	"context"
	"os"
	"strings"
)

// Ask sends a request to the desk at to, or at TROUPE_TO, as the commands of this package do: with
// body as JSON unless it is nil. The answer is read into v.
func Ask(ctx context.Context, to, path string, body, v any) error {
	c, err := dialDefault(to)
	if err != nil {
		return err
	}
	return c.ask(ctx, path, body, v)
}

func dialDefault(to string) (*client, error) {
	return dial(cmp.Or(to, os.Getenv("TROUPE_TO")), os.Getenv("TROUPE_TOKEN"))
}

// Clean makes a text of several lines harmless for a terminal.
func Clean(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = clean(line)
	}
	return strings.Join(lines, "\n")
}
