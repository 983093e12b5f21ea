// SPDX-License-Identifier: MIT

package tables

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/table/report"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// need skips the test without a program. CI must have it.
func need(t *testing.T, program string) string {
	t.Helper()
	path, err := exec.LookPath(program)
	if err != nil && os.Getenv("CI") == "" {
		t.Skip(err)
	}
	must(t, err)
	return path
}

func runIn(t *testing.T, dir, name string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
}

// compileTypeScript checks main.ts in dir strictly. TROUPE_NODE_MODULES has the compiler.
func compileTypeScript(t *testing.T, dir, main string) {
	tsc := need(t, filepath.Join(os.Getenv("TROUPE_NODE_MODULES"), "typescript/bin/tsc"))
	must(t, os.WriteFile(filepath.Join(dir, "main.ts"), []byte(main), 0o644))
	runIn(t, dir, tsc, "--strict", "--noEmit", "--skipLibCheck", "--lib", "es5", "main.ts")
}

func compileCSharp(t *testing.T, dir, main string) {
	must(t, os.WriteFile(filepath.Join(dir, "Main.cs"), []byte(main), 0o644))
	runIn(t, dir, need(t, "mcs"), "-langversion:7", "-warnaserror", "-target:library", "Main.cs", "Tables.cs")
}

// awkward has every scalar type, and names that collide with generated and inherited names.
func awkward() []report.Field {
	fields := []report.Field{
		{Name: "ItemsRow", Type: "int32"},
		{Name: "ToString", Type: "string"},
		{Name: "Drops", Type: "object", List: true, Fields: []report.Field{{Name: "Bytes", Type: "uint8", List: true}}},
	}
	for name := range scalars {
		fields = append(fields, report.Field{Name: "A" + name, Type: name})
	}
	return []report.Field{
		{Name: "Items", Type: "object", List: true, Fields: fields},
		{Name: "ItemsDrops", Type: "object", List: true, Fields: []report.Field{{Name: "Größe", Type: "float32"}}},
	}
}

func TestTypeScriptTypes(t *testing.T) {
	testlevel.Long(t, "starts processes")
	t.Parallel()
	dir := t.TempDir()
	must(t, writeFile(filepath.Join(dir, "tables.ts"), typeScript(awkward())))
	compileTypeScript(t, dir, `import type { ClientTables } from "./tables";
export const read = (t: ClientTables): [string, number, boolean, number] => [t.version, t.Items[0].Drops[0].Bytes[0], t.Items[0].Abool, t.ItemsDrops[0].Größe];
// @ts-expect-error: a duration is a number
export const wrong = (t: ClientTables): string => t.Items[0].Aduration;
`)
}

func TestCSharpTypes(t *testing.T) {
	testlevel.Long(t, "starts processes")
	t.Parallel()
	dir := t.TempDir()
	must(t, writeFile(filepath.Join(dir, "Tables.cs"), cSharp(awkward(), "My.Game")))
	compileCSharp(t, dir, `public static class Use {
	public static float Read(My.Game.ClientTables t) { ulong u = t.Items[0].Auint64; return u + t.Items[0].Drops[0].Bytes[0] + t.ItemsDrops[0].Größe; }
}`)
}
