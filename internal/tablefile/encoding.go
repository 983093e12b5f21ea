// SPDX-License-Identifier: MIT

package tablefile

import (
	"bytes"
	_ "embed" // for the GBK table
	"encoding/binary"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
	"unsafe"

	"github.com/troupe-go/troupe/table/report"
)

// gbkTable has a big-endian code point, or 0, for each lead byte 0x81-0xFE and trail byte
// 0x40-0xFE. TestGBKTable in table/xlsx compares it with golang.org/x/text, and writes it.
//
//go:embed gbk.bin
var gbkTable string

const byteOrderMark = "\ufeff"

// Decode returns the text of a file in UTF-8, UTF-16, GBK or Windows-1252. guessed names the
// encoding if it is one of the last two, which only the content can suggest. Text in UTF-8
// shares the memory of data, which must not change while the text is in use.
func Decode(data []byte) (text, guessed string, problem *report.Problem) {
	if p := Placeholder(data); p != nil {
		return "", "", p
	}
	if bytes.HasPrefix(data, []byte("PK\x03\x04")) || bytes.HasPrefix(data, []byte("\xd0\xcf\x11\xe0")) {
		return "", "", Problemf("the file is a workbook with the extension of a text file; correct its name", "文件是工作簿，但扩展名是文本文件；请更正文件名")
	}
	if order := utf16Order(data); order != nil {
		text, problem = decodeUTF16(data, order)
		return strings.TrimLeft(text, byteOrderMark), "", problem
	}
	if utf8.Valid(data) {
		return strings.TrimLeft(unsafe.String(&data[0], len(data)), byteOrderMark), "", nil //nolint:gosec // see above
	}
	first, damaged := damagedUTF8(data)
	line := 1 + bytes.Count(data[:first], []byte("\n"))
	if damaged {
		return "", "", Problemf("line %d is not UTF-8, unlike the rest of the file; type the line again", "第 %d 行不是 UTF-8 编码，与文件其余部分不一致；请重新输入该行", line)
	}
	switch chinese, western := isGBK(data), isWestern(data); {
	case chinese && !western:
		return decodeGBK(data), "GBK", nil
	case western && !chinese:
		return decodeWestern(data), "Windows-1252", nil
	}
	return "", "", Problemf(`line %d is not UTF-8, and the encoding of the file is ambiguous; save it as "CSV UTF-8"`,
		"第 %d 行不是 UTF-8，且无法确定文件的编码；请另存为“CSV UTF-8”", line)
}

// isLetter reports whether data has an ASCII letter at index i.
func isLetter(data []byte, i int) bool {
	return i >= 0 && i < len(data) && data[i]|0x20 >= 'a' && data[i]|0x20 <= 'z'
}

// utf16Order returns the byte order of UTF-16 text, or nil for other text. Without a byte order
// mark, it relies on the zero bytes of separators and line ends.
func utf16Order(data []byte) binary.ByteOrder {
	head := data[:min(len(data), 1024)]
	var zeros [2]int
	for i, b := range head {
		if b == 0 {
			zeros[i%2]++
		}
	}
	switch {
	case bytes.HasPrefix(data, []byte{0xff, 0xfe}):
		return binary.LittleEndian
	case bytes.HasPrefix(data, []byte{0xfe, 0xff}):
		return binary.BigEndian
	case zeros[1] > len(head)/16+4*zeros[0]:
		return binary.LittleEndian
	case zeros[0] > len(head)/16+4*zeros[1]:
		return binary.BigEndian
	}
	return nil
}

func decodeUTF16(data []byte, order binary.ByteOrder) (string, *report.Problem) {
	var text strings.Builder
	text.Grow(len(data) / 2)
	for len(data) >= 2 {
		r, size := rune(order.Uint16(data)), 2
		if utf16.IsSurrogate(r) {
			if len(data) < 4 {
				break
			}
			if r, size = utf16.DecodeRune(r, rune(order.Uint16(data[2:]))), 4; r == utf8.RuneError {
				break
			}
		}
		text.WriteRune(r)
		data = data[size:]
	}
	if len(data) > 0 {
		return "", Problemf("the UTF-16 text is damaged or incomplete; save the file again", "UTF-16 文本已损坏或不完整；请重新保存")
	}
	return text.String(), nil
}

// damagedUTF8 returns the offset of the first invalid byte, and whether the file is UTF-8 otherwise.
func damagedUTF8(data []byte) (first int, damaged bool) {
	valid, invalid := 0, 0
	for i := 0; i < len(data); {
		r, size := utf8.DecodeRune(data[i:])
		switch {
		case size > 1:
			valid += size - 1 // GBK text forms two-byte sequences by chance more often than longer ones
		case r == utf8.RuneError:
			if invalid++; invalid == 1 {
				first = i
			}
		}
		i += size
	}
	return first, bytes.HasPrefix(data, []byte(byteOrderMark)) || valid > 2*invalid
}

// gbkRune decodes the first character of data, which starts with a byte beyond ASCII. It returns 0
// if that is not GBK.
func gbkRune(data []byte) (r rune, size int) {
	if data[0] == 0x80 {
		return '€', 1
	}
	if len(data) < 2 || data[0] == 0xff || data[1] < 0x40 || data[1] == 0xff {
		return 0, 1
	}
	i := 2 * (int(data[0]-0x81)*(0xff-0x40) + int(data[1]-0x40))
	return rune(gbkTable[i])<<8 | rune(gbkTable[i+1]), 2
}

// isGBK reports whether data is valid GBK and resembles Chinese. Validity is not enough, because
// text in many other code pages is valid GBK too.
func isGBK(data []byte) bool {
	all, common := 0, 0
	hangul, beyondHangul := map[rune]bool{}, false
	for i := 0; i < len(data); i++ {
		lead := data[i]
		if lead < utf8.RuneSelf {
			continue
		}
		r, size := gbkRune(data[i:])
		if r == 0 {
			return false
		}
		i += size - 1
		all++
		kana := lead == 0xa4 || lead == 0xa5 // in Big5, these are the most frequent characters
		if lead >= 0xa1 && lead <= 0xd7 && data[i] >= 0xa1 && !kana {
			common++ // punctuation and the first level of GB 2312
		}
		if lead > 0xc8 {
			beyondHangul = true
		} else if lead >= 0xb0 {
			hangul[r] = true
		}
	}
	// Korean in EUC-KR has the bytes of the first 60 % of the common characters, and no others.
	const enough = 10
	return 2*common >= all && (beyondHangul || len(hangul) < enough)
}

// western maps the bytes 0x80-0xBF of Windows-1252. It has _ for the bytes that are rare there but
// are letters in the Central European code page.
const western = "€_‚_„…___‰_‹Œ____‘’“”•–—_™_›œ___\u00a0¡¢£¤__§_©_«__®_°±²_´µ_·__º»_½_¿"

// isWestern reports whether data resembles Windows-1252 text: a few accented letters inside words
// of ASCII letters.
func isWestern(data []byte) bool {
	symbols := []rune(western)
	for i := 0; i < len(data); i++ {
		start, letters := i, 0
		for ; i < len(data) && data[i] >= utf8.RuneSelf; i++ {
			switch b := data[i]; {
			case b < 0xc0 && symbols[b-0x80] == '_', b == '£' && isLetter(data, i+1), b == '¿' && isLetter(data, i-1):
				return false
			case b|0x20 == 'ð', b|0x20 == 'ý', b|0x20 == 'þ': // Turkish has other letters here
				return false
			case b >= 0xc0:
				letters++
			}
		}
		run, inWord := data[start:i], isLetter(data, start-1) || isLetter(data, i)
		if len(run) > 3 || letters > 2 || len(run) > 1 && !inWord && !bytes.Contains(run, []byte{0xa0}) {
			return false
		}
	}
	return true
}

func decodeGBK(data []byte) string {
	var text strings.Builder
	text.Grow(len(data))
	for i := 0; i < len(data); {
		r, size := rune(data[i]), 1
		if r >= utf8.RuneSelf {
			r, size = gbkRune(data[i:])
		}
		text.WriteRune(r)
		i += size
	}
	return text.String()
}

func decodeWestern(data []byte) string {
	symbols := []rune(western)
	var text strings.Builder
	text.Grow(len(data))
	for _, b := range data {
		if b >= 0x80 && b < 0xc0 {
			text.WriteRune(symbols[b-0x80])
		} else {
			text.WriteRune(rune(b))
		}
	}
	return text.String()
}
