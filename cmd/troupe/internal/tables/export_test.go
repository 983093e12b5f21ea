// SPDX-License-Identifier: MIT

package tables

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// workbook returns a workbook whose sheet Items has one cell.
func workbook(t *testing.T) []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for name, text := range map[string]string{
		"_rels/.rels":         `<Relationships><Relationship Type="/officeDocument" Target="book.xml"/></Relationships>`,
		"_rels/book.xml.rels": `<Relationships><Relationship Id="a" Type="/worksheet" Target="sheet.xml"/></Relationships>`,
		"book.xml":            `<workbook><sheet name="Items" id="a"/></workbook>`,
		"sheet.xml":           `<worksheet><sheetData><row><c><v>1</v></c></row></sheetData></worksheet>`,
	} {
		w, err := z.Create(name)
		must(t, err)
		_, err = w.Write([]byte(text))
		must(t, err)
	}
	must(t, z.Close())
	return b.Bytes()
}

func requireCSV(t *testing.T, dir, want string) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "*.csv"))
	must(t, err)
	if got := strings.ReplaceAll(strings.Join(names, " "), dir+string(filepath.Separator), ""); got != want {
		t.Fatalf("the folder has %s, want %s", got, want)
	}
}

func TestExportMirrorsItsFolder(t *testing.T) {
	design, out, book := t.TempDir(), t.TempDir(), workbook(t)
	in := func(name string) string { return filepath.Join(design, name) }
	must(t, writeFiles(design, map[string][]byte{"a.xlsx": book, "b.xlsx": book, "c.xlsx": book, "d.xlsx": book, "Shop.csv": []byte("Item"), "Zones.csv": []byte("ID")}))
	must(t, writeFiles(out, map[string][]byte{"Hand.csv": []byte("ID")}))
	expect(t, 0, words("export", design, "-out", out), "kept "+filepath.Join(out, "Hand.csv"))
	const all = "Hand.csv Items.a.csv Items.b.csv Items.c.csv Items.d.csv Shop.csv Zones.csv"
	requireCSV(t, out, all)

	must(t, os.Remove(in("b.xlsx")))
	must(t, os.Remove(in("Shop.csv")))
	must(t, os.Rename(in("c.xlsx"), in("e.xlsx")))
	must(t, os.Rename(in("d.xlsx"), in("#d.xlsx")))
	expect(t, 0, words("export", in("a.xlsx"), "-out", out))
	requireCSV(t, out, all)
	expect(t, 0, words("export", design, "-out", out), "removed "+filepath.Join(out, "Shop.csv"), "left out #Items.#d.csv")
	requireCSV(t, out, "Hand.csv Items.a.csv Items.e.csv Zones.csv")
}

func TestExportIntoItsOwnFolder(t *testing.T) {
	design, book := t.TempDir(), workbook(t)
	must(t, writeFiles(design, map[string][]byte{"a.xlsx": book, "b.xlsx": book, "Shop.csv": []byte("Item")}))
	expect(t, 0, words("export", design, "-out", design))
	must(t, os.Remove(filepath.Join(design, "b.xlsx")))
	expect(t, 0, words("export", design, "-out", design), "removed")
	requireCSV(t, design, "Items.a.csv Shop.csv")
}
