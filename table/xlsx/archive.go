// SPDX-License-Identifier: MIT

package xlsx

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// These limits bound the time and the memory of a conversion.
const (
	maxParts        = 10_000
	maxTokenBytes   = 1 << 20 // a cell has at most 32,767 characters
	maxDepth        = 64
	maxListElements = 2 << 20 // shared strings, of which each needs two
	maxElements     = 400_000 // styles and other settings
)

// archive is a workbook whose sizes are within the limits.
type archive struct {
	parts                 map[string]*zip.File // by their names in lower case
	sheets                []sheetPart
	stringPart, stylePart *zip.File // may be nil
	date1904              bool
	// zeroIsStale is set if the writing program asks for a recalculation, and no formula so far has
	// another result than 0. Some libraries save 0 as the result of every formula.
	zeroIsStale bool
}

type sheetPart struct {
	name string
	part *zip.File
}

func openArchive(data []byte) (*archive, error) {
	if p := tablefile.Placeholder(data); p != nil {
		return nil, report.Errors{*p}
	}
	switch {
	case len(data) > MaxBytes:
		return nil, refuse("the workbook is larger than the limit of %d MiB; split it", "工作簿超过 %d MiB 的上限；请拆分", MaxBytes>>20)
	case bytes.HasPrefix(data, []byte("\xd0\xcf\x11\xe0")):
		return nil, refuse("the workbook has a password or the old format .xls; save it as .xlsx without a password", "工作簿有密码或为旧的 .xls 格式；请另存为不带密码的 .xlsx")
	case !bytes.HasPrefix(data, []byte("PK")):
		return nil, notXLSX()
	}
	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, refuse("the file is incomplete, as after an interrupted copy; copy or save it again", "文件不完整，可能是复制中断；请重新复制或保存")
	}
	if len(z.File) > maxParts {
		return nil, fmt.Errorf("it has more than %d parts", maxParts)
	}
	a := &archive{parts: map[string]*zip.File{}}
	room := uint64(MaxUnpackedBytes)
	for _, f := range z.File { // archive/zip refuses a part that is larger than its header says
		if f.UncompressedSize64 > room {
			return nil, refuse("the unpacked workbook is larger than the limit of %d MiB; split it", "工作簿解压后超过 %d MiB 的上限；请拆分", MaxUnpackedBytes>>20)
		}
		room -= f.UncompressedSize64
		name := strings.ToLower(strings.ReplaceAll(f.Name, `\`, "/"))
		if a.parts[name] != nil {
			return nil, fmt.Errorf("it has the part %s twice", name)
		}
		a.parts[name] = f
	}
	return a, a.readWorkbook()
}

func notXLSX() error {
	return refuse("the file is not in the format .xlsx; save it as an Excel workbook (.xlsx)", "文件不是 .xlsx 格式；请另存为 Excel 工作簿（.xlsx）")
}

// meter counts the elements of XML and measures its tokens, without decoding it.
type meter struct {
	r     io.Reader
	part  string
	limit int // of elements; 0: none

	elements, token int
	opened          bool // the last byte was <
}

func (m *meter) Read(p []byte) (int, error) {
	n, err := m.r.Read(p)
	for _, c := range p[:n] {
		if m.opened && c != '/' {
			m.elements++
		}
		if m.opened = c == '<'; m.opened {
			m.token = 0
		}
		m.token++
	}
	switch {
	case m.token > maxTokenBytes:
		return 0, fmt.Errorf("%s has a value of more than %d bytes", m.part, maxTokenBytes)
	case m.limit > 0 && m.elements > m.limit:
		return 0, refuse("the part %s has more XML elements than the limit of %d; split the workbook, or copy its values into a new one",
			"%s 的 XML 元素超过 %d 个的上限；请拆分工作簿，或将数值复制到新的工作簿", m.part, m.limit)
	}
	return n, err
}

// walk calls visit for each token of a part, and returns an error unless the XML is complete. A
// limit other than 0 bounds the number of elements.
func walk(f *zip.File, limit int, visit func(xml.Token) error) error {
	r, err := f.Open()
	if err != nil {
		return err
	}
	defer r.Close()
	d := xml.NewDecoder(&meter{r: r, part: f.Name, limit: limit})
	for depth, closed := 0, false; ; {
		token, err := d.Token()
		switch {
		case errors.Is(err, io.EOF) && closed:
			return nil
		case err != nil:
			return fmt.Errorf("%s cannot be read to its end: %w", f.Name, err)
		}
		switch token.(type) {
		case xml.StartElement:
			if depth++; depth > maxDepth {
				return fmt.Errorf("%s is nested too deeply", f.Name)
			}
		case xml.EndElement:
			depth, closed = depth-1, true
		}
		if err := visit(token); err != nil {
			return err
		}
	}
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// elements calls visit for each element in a part.
func (a *archive) elements(part string, visit func(xml.StartElement) error) error {
	f := a.parts[part]
	if f == nil {
		return notXLSX()
	}
	return walk(f, maxElements, func(token xml.Token) error {
		if e, ok := token.(xml.StartElement); ok {
			return visit(e)
		}
		return nil
	})
}

// target returns the name of the part to which a relationship of a part in dir points.
func target(dir string, relationship xml.StartElement) string {
	name := strings.ToLower(strings.ReplaceAll(attribute(relationship, "Target"), `\`, "/"))
	if absolute, ok := strings.CutPrefix(name, "/"); ok {
		return absolute
	}
	return path.Join(dir, name)
}

func hasType(relationship xml.StartElement, name string) bool {
	return strings.HasSuffix(attribute(relationship, "Type"), "/"+name)
}

// readWorkbook finds the parts of the workbook, and reads its settings.
func (a *archive) readWorkbook() error {
	workbook := ""
	err := a.elements("_rels/.rels", func(e xml.StartElement) error {
		if workbook == "" && hasType(e, "officeDocument") {
			workbook = target("", e)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if path.Ext(workbook) != ".xml" {
		return notXLSX()
	}
	dir, targets := path.Dir(workbook), map[string]xml.StartElement{}
	a.stringPart, a.stylePart = a.parts["xl/sharedstrings.xml"], a.parts["xl/styles.xml"]
	err = a.elements(path.Join(dir, "_rels", path.Base(workbook)+".rels"), func(e xml.StartElement) error {
		switch part := a.parts[target(dir, e)]; {
		case part != nil && hasType(e, "sharedStrings"):
			a.stringPart = part
		case part != nil && hasType(e, "styles"):
			a.stylePart = part
		}
		targets[attribute(e, "Id")] = e
		return nil
	})
	if err != nil {
		return err
	}
	used := map[*zip.File]bool{}
	return a.elements(workbook, func(e xml.StartElement) error {
		switch e.Name.Local {
		case "workbookPr": // extensions have an element of this name too
			a.date1904 = a.date1904 || isTrue(attribute(e, "date1904"))
		case "calcPr":
			a.zeroIsStale = isTrue(attribute(e, "fullCalcOnLoad"))
		case "sheet":
			name, relationship := unescape(attribute(e, "name")), targets[attribute(e, "id")]
			switch part := a.parts[target(dir, relationship)]; {
			case part == nil || used[part]:
				return fmt.Errorf("the sheet %q has no data of its own", name)
			case hasType(relationship, "worksheet"): // not a chart
				a.sheets, used[part] = append(a.sheets, sheetPart{name, part}), true
			}
		}
		return nil
	})
}
