// SPDX-License-Identifier: MIT

package xlsx

import (
	"encoding/xml"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf16"
)

// richText collects the runs of a shared or inline string, without its phonetic hints.
type richText struct {
	text             []byte
	inText, phonetic bool
}

func (r *richText) start(name string) {
	r.phonetic = r.phonetic || name == "rPh"
	r.inText = name == "t" && !r.phonetic
}

func (r *richText) end(name string) { r.inText, r.phonetic = false, r.phonetic && name != "rPh" }

// readStrings reads the shared strings into one piece of memory.
func (b *book) readStrings() error {
	if b.stringPart == nil {
		return nil
	}
	var r richText
	b.stringEnds = []int32{0}
	err := walk(b.stringPart, maxListElements, func(token xml.Token) error {
		switch t := token.(type) {
		case xml.StartElement:
			r.start(t.Name.Local)
		case xml.EndElement:
			if r.end(t.Name.Local); t.Name.Local == "si" {
				b.stringEnds = append(b.stringEnds, int32(len(r.text)))
			}
		case xml.CharData:
			if r.inText {
				r.text = append(r.text, t...)
			}
		}
		return nil
	})
	b.strings = r.text
	return err
}

func (b *book) sharedString(index string) ([]byte, error) {
	i, err := strconv.Atoi(index)
	if err != nil || i < 0 || i >= len(b.stringEnds)-1 {
		return nil, fmt.Errorf("the text %.20q is missing", index)
	}
	return b.strings[b.stringEnds[i]:b.stringEnds[i+1]], nil
}

var escapedUnits = regexp.MustCompile(`(_x[0-9A-Fa-f]{4}_)+`)

// unescape replaces sequences such as _x000D_, by which workbooks store UTF-16 code units.
func unescape(text string) string {
	if !strings.Contains(text, "_x") {
		return text
	}
	return escapedUnits.ReplaceAllStringFunc(text, func(run string) string {
		var units []uint16
		for ; run != ""; run = run[len("_x000D_"):] {
			unit, _ := strconv.ParseUint(run[2:6], 16, 16) // the pattern has checked it
			units = append(units, uint16(unit))
		}
		return string(utf16.Decode(units))
	})
}
