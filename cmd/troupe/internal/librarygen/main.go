// SPDX-License-Identifier: MIT

// Librarygen writes the generated code that the library ships for all games; see model.Libraries.
// "make generate" runs it, and "make lint" runs it with -check.
package main

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os"

	"github.com/troupe-go/troupe/cmd/troupe/internal/golang"
	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
	"github.com/troupe-go/troupe/internal/atomicfile"
)

func main() {
	check := flag.Bool("check", false, "write nothing; fail if a file is not up to date")
	flag.Parse()
	err := run(context.Background(), *check)
	if err != nil {
		fmt.Fprintln(os.Stderr, "librarygen:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, check bool) error {
	files, err := load.Libraries(ctx, ".")
	if err != nil {
		return err
	}
	for name, p := range files {
		source, err := golang.Library(p)
		if err != nil {
			return err
		}
		existing, err := os.ReadFile(name)
		switch {
		case err == nil && bytes.Equal(existing, source):
		case check:
			return fmt.Errorf("%s is not up to date; run make generate", name)
		default:
			err = atomicfile.WriteMode(name, source, 0o644)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
