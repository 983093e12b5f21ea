// SPDX-License-Identifier: MIT

// Earlier releases stored the files of a version as they were uploaded, and guessed their encoding at each load.
// The guess can be wrong, so it must never get a new file.

package tablefile

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/troupe-go/troupe/internal/userfile"
)

// Migrate returns a file of a stored version so that Decode reads the text that earlier releases have read.
// It does not change a result of Convert.
func Migrate(data []byte) []byte {
	if _, err := userfile.Decode(data, nil); err == nil {
		return data
	}
	guessed := guessEncoding(data)
	if guessed == nil {
		return data
	}
	text, err := guessed.NewDecoder().Bytes(data)
	if err != nil {
		return data
	}
	text = bytes.TrimLeft(text, userfile.ByteOrderMark)
	return withMark(bytes.ReplaceAll(text, []byte{0}, []byte("\ufffd"))) // NUL was allowed in cells that are not read
}

// guessEncoding returns nil if the encoding is ambiguous.
func guessEncoding(data []byte) encoding.Encoding {
	if wide := guessUTF16(data); wide != nil {
		return wide
	}
	if utf8.Valid(data) {
		return encoding.Nop
	}
	switch chinese, western := isGBK(data), isWestern(data); {
	case chinese && !western:
		return simplifiedchinese.GBK
	case western && !chinese:
		return charmap.Windows1252
	}
	return nil
}

// guessUTF16 returns nil for other text. Without a byte order mark, it relies on the zero bytes of separators and line ends.
func guessUTF16(data []byte) encoding.Encoding {
	head := data[:min(len(data), 1024)]
	var zeros [2]int
	for i, b := range head {
		if b == 0 {
			zeros[i%2]++
		}
	}
	switch {
	case bytes.HasPrefix(data, []byte{0xff, 0xfe}), bytes.HasPrefix(data, []byte{0xfe, 0xff}):
		return unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM)
	case zeros[1] > len(head)/16+4*zeros[0]:
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case zeros[0] > len(head)/16+4*zeros[1]:
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	}
	return nil
}

// isGBK reports whether data is valid GBK and resembles Chinese. Validity is not enough, because
// text in many other code pages is valid GBK too.
func isGBK(data []byte) bool {
	if text, err := simplifiedchinese.GBK.NewDecoder().Bytes(data); err != nil || bytes.ContainsRune(text, utf8.RuneError) {
		return false
	}
	const euro = 0x80 // the only character of one byte beyond ASCII
	all, common := 0, 0
	hangul, beyondHangul := map[[2]byte]bool{}, false
	for i := 0; i < len(data); i++ {
		lead := data[i]
		if lead < utf8.RuneSelf {
			continue
		}
		all++
		if lead == euro {
			continue
		}
		i++
		kana := lead == 0xa4 || lead == 0xa5 // in Big5, these are the most frequent characters
		if lead >= 0xa1 && lead <= 0xd7 && data[i] >= 0xa1 && !kana {
			common++ // punctuation and the first level of GB 2312
		}
		if lead > 0xc8 {
			beyondHangul = true
		} else if lead >= 0xb0 {
			hangul[[2]byte{lead, data[i]}] = true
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
		isTooLong := len(run) > 3 || letters > 2
		standsAlone := len(run) > 1 && !inWord && !bytes.Contains(run, []byte{0xa0})
		if isTooLong || standsAlone {
			return false
		}
	}
	return true
}

// isLetter reports whether data has an ASCII letter at index i.
func isLetter(data []byte, i int) bool {
	return i >= 0 && i < len(data) && data[i]|0x20 >= 'a' && data[i]|0x20 <= 'z'
}
