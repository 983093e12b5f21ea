// SPDX-License-Identifier: MIT

package tables

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/internal/testlevel"
)

const (
	demo    = "../../../../table/xlsx/examples/demo"
	builtIn = demo + "/content/tables"
	schema  = demo + "/content.Tables"
)

// expect runs a command, and checks its exit code and parts of its output.
func expect(t *testing.T, code int, args []string, want ...string) {
	t.Helper()
	var out strings.Builder
	if got := Run(t.Context(), args, &out, &out); got != code {
		t.Fatalf("%v: exit code %d, want %d\n%s", args, got, code, &out)
	}
	for _, part := range want {
		if !strings.Contains(out.String(), part) {
			t.Fatalf("%v: the output lacks %q:\n%s", args, part, &out)
		}
	}
}

func words(list ...string) []string { return list }

func TestUsage(t *testing.T) {
	t.Setenv("TROUPE_TO", "")
	for want, args := range map[string][]string{
		"usage: troupe tables":        {"frobnicate"},
		"the schema is needed":        {"check", builtIn},
		"name the files":              {"check", "-type", schema},
		"want PACKAGE.TYPE":           {"check", builtIn, "-type", "./content"},
		"pass both -type and -old":    {"diff", builtIn, "-type", schema},
		"nothing to write":            {"export", builtIn},
		"need -type":                  {"export", builtIn, "-ts", "x.ts"},
		"want a percentage":           {"apply", builtIn, "-share", "10"},
		"the value of -only is empty": {"apply", builtIn, "-only", ""},
		"not defined: -only":          {"undo", "-only", "player/1"},
		"unexpected argument":         {"undo", "-why", "too", "cheap"},
	} {
		expect(t, 2, args, want)
	}
	expect(t, 1, words("export", t.TempDir(), "-out", t.TempDir()), "no workbook or CSV file")
}

// startDemo returns the URL of the demo's admin server, and the folder of its workbooks.
func startDemo(t *testing.T) (url, dir string) {
	testlevel.Long(t, "builds a server and schema programs")
	dir = t.TempDir()
	executable := filepath.Join(t.TempDir(), "demo.exe")
	runIn(t, demo, "go", "build", "-o", executable, ".")
	cmd := exec.CommandContext(t.Context(), executable, "-http", "127.0.0.1:0", "-admin", "127.0.0.1:0", "-workbooks", dir, "-data", t.TempDir())
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() { cmd.Wait() })
	line, err := bufio.NewReader(stdout).ReadString('\n')
	must(t, err)
	return strings.TrimSuffix(strings.Fields(line)[1], "tables/"), dir
}

func TestCommands(t *testing.T) {
	url, dir := startDemo(t)
	sale, broken := filepath.Join(dir, "sale.xlsx"), filepath.Join(dir, "broken.xlsx")
	changes := words("Items: 1 added, 1 changed, 1 removed", `removed 3: Name "Iron Sword", Price 120`, "changed 1: Price 12 -> 9, Sale false -> true")

	t.Run("server", func(t *testing.T) {
		t.Setenv("TROUPE_TO", url)
		expect(t, 0, words("check", builtIn), "is valid; rows: Items 4, Monsters 2")
		expect(t, 1, words("check", broken, "-json"), `"cell": "C2"`, `broken.xlsx, Items!C2 (Price): "12.5" is not a whole number`)
		expect(t, 1, words("apply", broken), "did you mean Weight?")
		expect(t, 1, words("apply", sale), "confirm with -remove-keys")
		expect(t, 0, words("diff", sale), changes...)
		expect(t, 1, words("apply", sale, "-remove-keys", "-only", "player/1，player/@ann"), `write "ann"`)
		expect(t, 0, words("apply", sale, "-remove-keys", "-only", `player/"1,000", player/"@a，b"`), `is applied to player/"1,000"`)
		expect(t, 0, words("apply", sale, "-remove-keys", "-only", "player/1, player/2"), "is applied to player/1, player/2")
		expect(t, 0, words("apply", "-remove-keys", "-share", "10%"), "is applied to 10% of the actors")
		expect(t, 0, words("apply", "-remove-keys"), "is applied to all actors")
		expect(t, 0, words("apply", sale), "nothing was changed")
		expect(t, 0, words("diff", sale), "no row differs")
		expect(t, 1, words("undo"), "removed 5", "confirm with -remove-keys")
		expect(t, 0, words("undo", "-remove-keys"), "is active again")
		expect(t, 0, words("diff", builtIn), "no row differs")
	})

	t.Run("source code", func(t *testing.T) {
		expect(t, 0, words("diff", sale, "-old", builtIn, "-type", schema), changes...)
		expect(t, 0, words("check", builtIn, "-type", demo+".Tables"), "is valid") // in a main package
		expect(t, 1, words("check", builtIn, "-type", demo+"/content.Item"), "invalid schema")
	})

	t.Run("export", func(t *testing.T) {
		out, client := t.TempDir(), t.TempDir()
		in := func(name string) string { return filepath.Join(client, name) }
		expect(t, 0, words("export", builtIn+"/Monsters.csv", "-out", out), "Monsters.csv")
		expect(t, 1, words("export", broken, "-out", out, "-type", schema), "Items!B3")
		if entries, _ := os.ReadDir(out); len(entries) != 1 {
			t.Fatalf("an invalid export has written files: %v", entries)
		}
		must(t, writeFile(filepath.Join(out, "Items.sale.csv"), []byte("ID\n")))
		expect(t, 1, words("export", sale, "-out", out), "was not exported from a workbook")
		must(t, os.Remove(filepath.Join(out, "Items.sale.csv")))
		must(t, writeFile(filepath.Join(out, "Old.sale.csv"), []byte("#troupe:source,sale.xlsx,Old\n")))
		expect(t, 0, words("export", sale, "-out", out, "-type", schema, "-data", in("tables.json"), "-ts", in("tables.ts"), "-cs", in("Tables.cs")),
			"removed "+filepath.Join(out, "Old.sale.csv"), "wrote "+filepath.Join(out, "Items.sale.csv"))

		data, err := os.ReadFile(in("tables.json"))
		must(t, err)
		compileTypeScript(t, client, `import type { ClientTables } from "./tables"; export const tables: ClientTables = `+string(data))
		compileCSharp(t, client, `public class Use { public int Item(Game.Tables.ClientTables t) { return t.Monsters[0].Drops[0].Item; } }`)
	})
}
