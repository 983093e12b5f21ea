// SPDX-License-Identifier: MIT

// The commands that talk to the console and the jobs page of a running server, such as "top".

package server

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"

	"github.com/troupe-go/troupe/internal/remote"
	"github.com/troupe-go/troupe/internal/remote/job"
)

func isConsoleCommand(word string) bool {
	return word == "job" || slices.Contains(remote.Names(), word)
}

// printConsoleCommands follows the other commands in the help.
func printConsoleCommands(w io.Writer) {
	fmt.Fprintf(w, "\nCommands for a running server with the console:\n%s  %-8s %s\n", remote.Summaries(), "job", "start and follow jobs")
}

// runConsoleCommand runs the command that args begins with, and returns its exit status.
func (c *Config) runConsoleCommand(args []string) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	program := remote.Program{Name: programName(), Admin: c.adminAddress()}
	out := cmp.Or[io.Writer](c.Output, os.Stdout)
	if args[0] == "job" {
		return job.Run(ctx, program, args[1:], out, os.Stderr)
	}
	return remote.Run(ctx, program, args, out, os.Stderr)
}
