// SPDX-License-Identifier: MIT

package userfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
)

func TestReadText(t *testing.T) {
	name := filepath.Join(t.TempDir(), "file")
	for _, saved := range []string{"a李\n", "\ufeffa李\r\n", "a李\r", "\xff\xfea\x00\x4e\x67\n\x00", "\xfe\xff\x00a\x67\x4e\x00\n"} {
		require.NoError(t, os.WriteFile(name, []byte(saved), 0o600))
		text, err := ReadText(name, int64(len(saved)))
		require.NoError(t, err)
		require.Equal(t, "a李\n", string(text), "%q", saved)
	}
	_, err := ReadText(name, 7)
	require.ErrorContains(t, err, "8 bytes, the limit is 7")
}

func TestDecode(t *testing.T) {
	gbk, czech := simplifiedchinese.GBK, charmap.Windows1250
	for _, c := range []struct {
		data  string
		named encoding.Encoding
		want  string
	}{
		{"", gbk, ""},
		{"\ufeff\ufeffa\ufffd", nil, "a\ufffd"},
		{"\ufeff猫\ufffd", gbk, "猫\ufffd"},
		{"\xff\xfe\x2b\x73", gbk, "猫"},
		{"\xc3\xa8", gbk, "猫"},
		{"P\xf8ilba", czech, "Přilba"},
	} {
		text, err := Decode([]byte(c.data), c.named)
		require.NoError(t, err, "%q", c.data)
		require.Equal(t, c.want, string(text))
	}
}

func TestDecodeNamesTheLine(t *testing.T) {
	for _, c := range []struct {
		data  string
		named encoding.Encoding
		want  EncodingError
	}{
		{"a\nP\xf8ilba", nil, EncodingError{NotUTF8, 2}},
		{"\ufeffa\r\nb\r\n\xe7\x8c", nil, EncodingError{NotUTF8, 3}},
		{strings.Repeat("猫\r", 9000) + "\xff\r", nil, EncodingError{NotUTF8, 9001}},
		{"a\x00\n\x00", nil, EncodingError{HasNUL, 1}},
		{"\xff\xfe\x00\x00a\x00\x00\x00", nil, EncodingError{HasNUL, 1}}, // UTF-32
		{"\xff\xfea\x00\n\x00b", nil, EncodingError{Damaged, 2}},
		{"\xfe\xff\x00\n\xd8\x3d\x00a", nil, EncodingError{Damaged, 2}},
		{"a\n\xb3\n", simplifiedchinese.GBK, EncodingError{Damaged, 2}},
		{"a\n\x81", charmap.Windows1252, EncodingError{Damaged, 2}},
	} {
		_, err := Decode([]byte(c.data), c.named)
		require.Equal(t, &c.want, err, "%.40q", c.data)
	}
}
