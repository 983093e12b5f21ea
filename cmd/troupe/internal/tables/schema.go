// SPDX-License-Identifier: MIT

package tables

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"text/template"

	"github.com/troupe-go/troupe/table/report"
)

// The schema is Go code with methods, such as Check and UnmarshalText, so it has to run. This
// program is added to the game's module by an overlay, which leaves the module's files alone. It
// works in init, so that it can also be a file of a main package.
var program = template.Must(template.New("").Parse(`package main

import (
	troupejson "encoding/json"
	troupefs "io/fs"
	troupeos "os"

	troupetable "github.com/troupe-go/troupe/table"
	{{if .Import}}game {{printf "%q" .Import}}{{end}}
)

func init() {
	var result struct{ Report, Client any }
	var old troupefs.FS
	files := troupeos.DirFS(troupeos.Args[2])
	if troupeos.Args[3] != "" {
		old = troupeos.DirFS(troupeos.Args[3])
	}
	report, err := troupetable.Check[{{.Type}}](files, old)
	if result.Report = report; err == nil && len(report.Problems) == 0 && {{.Client}} {
		result.Client, err = troupetable.Client[{{.Type}}](files)
	}
	var data []byte
	if err == nil {
		data, err = troupejson.Marshal(result)
	}
	if err == nil {
		err = troupeos.WriteFile(troupeos.Args[1], data, 0o600)
	}
	if err != nil {
		println(err.Error())
		troupeos.Exit(1)
	}
	troupeos.Exit(0)
}
{{if .Import}}
func main() {}
{{end}}`))

type schemaResult struct {
	Report *report.Report
	Client *report.Client
}

// runSchema checks files with the type that spec names. old may be nil. The problems of invalid
// tables are the error.
func runSchema(ctx context.Context, spec string, files, old map[string][]byte, client bool) (result schemaResult, err error) {
	tmp, err := os.MkdirTemp("", "troupe-tables")
	if err != nil {
		return result, err
	}
	defer os.RemoveAll(tmp)
	executable, err := buildProgram(ctx, tmp, spec, client)
	if err != nil {
		return result, err
	}
	output, newDir, oldDir := filepath.Join(tmp, "result.json"), filepath.Join(tmp, "new"), ""
	if old != nil {
		oldDir = filepath.Join(tmp, "old")
		err = writeFiles(oldDir, old)
	}
	if err := errors.Join(err, writeFiles(newDir, files)); err != nil {
		return result, err
	}
	if _, err := execute(ctx, executable, output, newDir, oldDir); err != nil {
		return result, err
	}
	data, err := os.ReadFile(output)
	if err == nil {
		err = json.Unmarshal(data, &result)
	}
	if err == nil && len(result.Report.Problems) > 0 {
		err = result.Report.Problems
	}
	return result, err
}

func buildProgram(ctx context.Context, tmp, spec string, client bool) (executable string, err error) {
	dot := strings.LastIndexByte(spec, '.')
	pattern, name := spec[:max(dot, 0)], spec[dot+1:]
	if !token.IsIdentifier(name) || strings.HasPrefix(pattern, "-") {
		return "", usageError(fmt.Sprintf("-type %s: want PACKAGE.TYPE, such as ./content.Tables", spec))
	}
	if pattern == "" {
		pattern = "."
	}
	listed, err := execute(ctx, "go", "list", "-json=Dir,ImportPath,Name", pattern)
	if err != nil {
		return "", fmt.Errorf("-type %s: %w", spec, err)
	}
	var pkg struct{ Dir, ImportPath, Name string }
	if err := json.Unmarshal(listed, &pkg); err != nil {
		return "", fmt.Errorf("-type %s: want one package: %w", spec, err)
	}
	target, values := pkg.ImportPath, map[string]any{"Type": name, "Import": "", "Client": client}
	dir := pkg.Dir
	if pkg.Name != "main" { // a folder inside the package may import it even if it is internal
		const sub = "troupe_tables"
		target, dir = target+"/"+sub, filepath.Join(dir, sub)
		values["Type"], values["Import"] = "game."+name, pkg.ImportPath
	}
	var source strings.Builder
	if err := program.Execute(&source, values); err != nil {
		return "", err
	}
	// The name sorts last, so the package's own init functions run first.
	overlay, err := json.Marshal(map[string]any{"Replace": map[string]string{filepath.Join(dir, "zz_troupe_tables.go"): filepath.Join(tmp, "main.go")}})
	if err != nil {
		return "", err
	}
	if err := writeFiles(tmp, map[string][]byte{"main.go": []byte(source.String()), "overlay.json": overlay}); err != nil {
		return "", err
	}
	executable = filepath.Join(tmp, "check.exe")
	if _, err := execute(ctx, "go", "build", "-overlay", filepath.Join(tmp, "overlay.json"), "-o", executable, target); err != nil {
		return "", fmt.Errorf("-type %s: %w", spec, err)
	}
	return executable, nil
}

// execute returns the standard output of a program. If it fails, the error is its standard error.
func execute(ctx context.Context, name string, args ...string) ([]byte, error) {
	out, err := exec.CommandContext(ctx, name, args...).Output()
	if exit := new(exec.ExitError); errors.As(err, &exit) && len(exit.Stderr) > 0 {
		err = errors.New(strings.TrimSpace(string(exit.Stderr)))
	}
	return out, err
}
