// SPDX-License-Identifier: MIT

package tablefile

import (
	"bytes"
	"errors"
	"slices"
	"unicode/utf8"
	"unsafe"

	"golang.org/x/text/encoding"

	"github.com/troupe-go/troupe/internal/userfile"
	"github.com/troupe-go/troupe/table/report"
)

// Decode returns the text of a file in UTF-8, or in UTF-16 with a byte order mark. The text may share the memory
// of data, which must not change while the text is in use.
func Decode(data []byte) (string, *report.Problem) {
	if p := Placeholder(data); p != nil {
		return "", p
	}
	text, p := decode(data, nil)
	return unsafe.String(unsafe.SliceData(text), len(text)), p //nolint:gosec // see above
}

// Convert returns a file that Decode reads without knowing the named encoding, which may be nil. It changes only
// a file that needs the encoding.
func Convert(data []byte, named encoding.Encoding) ([]byte, *report.Problem) {
	text, p := decode(data, named)
	if named == nil {
		return data, p
	}
	unnamed, err := userfile.Decode(data, nil)
	firstNonASCII := slices.IndexFunc(data, func(b byte) bool { return b >= utf8.RuneSelf })
	switch {
	case err == nil && p == nil && bytes.Equal(text, unnamed): // ASCII, or a byte order mark
		return data, nil
	case err == nil && firstNonASCII >= 0: // in a code page such as Windows-1252, almost all bytes are valid
		return data, Problemf(`line %d looks like UTF-8, but the game names another encoding; save the file as "CSV UTF-8", which adds a byte order mark`,
			"第 %d 行像是 UTF-8，但游戏指定了其他编码；请另存为“CSV UTF-8”（带 BOM）", userfile.LineAfter(data[:firstNonASCII]))
	case p != nil:
		return data, p
	}
	return withMark(text), nil
}

func withMark(text []byte) []byte { return slices.Concat([]byte(userfile.ByteOrderMark), text) }

func decode(data []byte, named encoding.Encoding) ([]byte, *report.Problem) {
	if bytes.HasPrefix(data, []byte("PK\x03\x04")) || bytes.HasPrefix(data, []byte("\xd0\xcf\x11\xe0")) {
		return nil, Problemf("the file is a workbook with the extension of a text file; correct its name", "文件是工作簿，但扩展名是文本文件；请更正文件名")
	}
	text, err := userfile.Decode(data, named)
	refusal, refused := errors.AsType[*userfile.EncodingError](err)
	if !refused {
		return text, nil
	}
	switch refusal.Fault {
	case userfile.HasNUL:
		return nil, Problemf(`line %d has a NUL character; remove it, or save the file as "CSV UTF-8"`,
			"第 %d 行含有 NUL 字符；请删除它，或另存为“CSV UTF-8”", refusal.Line)
	case userfile.Damaged:
		return nil, Problemf(`line %d is not valid in the encoding of the file; correct it, or save the file as "CSV UTF-8"`,
			"第 %d 行不符合文件的编码；请更正该行，或另存为“CSV UTF-8”", refusal.Line)
	}
	return nil, Problemf(`line %d is not UTF-8; save the file as "CSV UTF-8"`, "第 %d 行不是 UTF-8 编码；请另存为“CSV UTF-8”", refusal.Line)
}
