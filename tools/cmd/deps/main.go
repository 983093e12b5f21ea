// SPDX-License-Identifier: MIT

// Deps guards what the modules of the repository pull in: the size of the root
// module's dependency graph, packages that must never be linked into it, tidy
// module files, a workspace that lists every module, and the version at which the
// modules require each other. It writes that version, and a folder that
// serves the modules to `go get`.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/tools/internal/repo"
)

// The root module's budget. Raising a number is a decision for review: it is
// what every user of the library downloads and links.
const (
	maxGraphModules  = 100 // `go list -m all`, the main module included
	maxLinkedModules = 17  // modules that the root packages link, tests excluded
)

// goVersion is the Go release that all modules require.
const goVersion = "1.27.0"

// banned may not appear among the root module's linked packages: drivers,
// brokers and frameworks live in nested modules, and cgo nowhere.
var banned = []string{
	"github.com/jackc/pgx", "github.com/lib/pq", "github.com/go-sql-driver/mysql",
	"modernc.org/sqlite", "github.com/mattn/go-sqlite3", "go.mongodb.org/mongo-driver",
	"github.com/nats-io", "github.com/rabbitmq", "github.com/segmentio/kafka-go",
	"github.com/redis", "go.etcd.io/etcd", "google.golang.org/grpc",
	"github.com/gin-gonic", "github.com/labstack", "github.com/prometheus/client_golang",
	"go.opentelemetry.io", "runtime/cgo", "plugin",
	"net/http/pprof",
}

func main() {
	root := flag.String("root", "..", "top of the repository")
	write := flag.Bool("write-work", false, "write go.work instead of checking")
	versions := flag.String("write-versions", "", "make the modules require each other at this `commit` or version")
	folder := flag.String("write-folder", "", "write the last commit's modules into a `folder` that can be a GOPROXY")
	version := flag.String("release", "", "get the last commit's modules as this `version`, from outside the repository")
	tag := flag.Bool("tag", false, "with -release: then commit the files that name the version, and set all tags")
	flag.Parse()
	var err error
	switch {
	case *write:
		err = writeWork(*root)
	case *versions != "":
		err = writeVersions(*root, *versions)
	case *folder != "":
		err = writeFolder(*root, *folder)
	case *version != "":
		err = release(*root, *version, *tag)
	default:
		err = errors.Join(checkWork(*root), checkRoot(*root), checkGoVersion(*root), checkTidy(*root), checkVersions(*root))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "deps:", err)
		os.Exit(1)
	}
}

// workspaceModules returns the folders of the modules that belong into go.work. A module with a go.work
// of its own is left out: bench and tools have dependency graphs that must not raise the versions that
// the library is tested with.
func workspaceModules(root string) ([]string, error) {
	dirs, err := repo.Modules(root)
	return slices.DeleteFunc(dirs, func(dir string) bool {
		_, err := os.Stat(filepath.Join(root, dir, "go.work"))
		return dir != "." && err == nil
	}), err
}

// workspace returns the text that go.work should have.
func workspace(root string) (string, error) {
	dirs, err := workspaceModules(root)
	if err != nil {
		return "", err
	}
	text := "// Written by `make generate`. Modules with a go.work of their own are not listed.\ngo " + goVersion + "\n\nuse (\n"
	for _, dir := range dirs {
		if dir != "." {
			dir = "./" + dir
		}
		text += "\t" + dir + "\n"
	}
	return text + ")\n", nil
}

func writeWork(root string) error {
	text, err := workspace(root)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(root, "go.work"), []byte(text), 0o644)
}

func checkWork(root string) error {
	want, err := workspace(root)
	if err != nil {
		return err
	}
	got, err := os.ReadFile(filepath.Join(root, "go.work"))
	if err != nil {
		return err
	}
	if string(got) != want {
		return fmt.Errorf("go.work does not list the modules that exist; run 'make generate'. want:\n%s", want)
	}
	return nil
}

// checkRoot measures the root module as its users see it: outside the workspace.
func checkRoot(root string) error {
	graph, err := repo.Go(root, "list", "-m", "all")
	if err != nil {
		return err
	}
	linked, err := repo.Go(root, "list", "-deps", "-f", "{{if not .Standard}}{{with .Module}}{{.Path}}{{end}}{{end}}", ".")
	if err != nil {
		return err
	}
	slices.Sort(linked)
	linked = slices.Compact(linked)
	packages, err := repo.Go(root, "list", "-deps", "./...")
	if err != nil {
		return err
	}
	own, err := repo.Go(root, "list", "-f", `{{join .Imports "\n"}}`, ".")
	if err != nil {
		return err
	}
	fmt.Printf("root module: %d modules in the graph (limit %d), %d linked (limit %d)\n",
		len(graph), maxGraphModules, len(linked), maxLinkedModules)
	var errs []error
	if len(graph) > maxGraphModules {
		errs = append(errs, fmt.Errorf("the root graph grew to %d modules", len(graph)))
	}
	if len(linked) > maxLinkedModules {
		errs = append(errs, fmt.Errorf("the root packages link %d modules: %s", len(linked), strings.Join(linked, " ")))
	}
	if slices.Contains(own, "testing") {
		errs = append(errs, errors.New("the root package imports testing"))
	}
	for _, pkg := range packages {
		for _, prefix := range banned {
			if pkg == prefix || strings.HasPrefix(pkg, prefix+"/") {
				errs = append(errs, fmt.Errorf("the root module links %s; find out with 'go mod why %s'", pkg, pkg))
			}
		}
	}
	return errors.Join(errs...)
}

func checkGoVersion(root string) error {
	dirs, err := repo.Modules(root)
	if err != nil {
		return err
	}
	var errs []error
	for _, dir := range dirs {
		text, err := os.ReadFile(filepath.Join(root, dir, "go.mod"))
		if err != nil {
			return err
		}
		if !strings.Contains(string(text), "\ngo "+goVersion+"\n") {
			errs = append(errs, fmt.Errorf("%s/go.mod does not say go %s, as the others do", dir, goVersion))
		}
	}
	return errors.Join(errs...)
}

// checkTidy compares the module files of the workspace and of the tools with what `go mod tidy` would write.
// The other modules need large downloads, so only `make lint LEVEL=long` checks them.
func checkTidy(root string) error {
	dirs, err := workspaceModules(root)
	if err != nil {
		return err
	}
	var errs []error
	for _, dir := range append(dirs, "tools") {
		if _, err := repo.Go(filepath.Join(root, dir), "mod", "tidy", "-diff"); err != nil {
			errs = append(errs, fmt.Errorf("%s is not tidy: %w", dir, err))
		}
	}
	return errors.Join(errs...)
}
