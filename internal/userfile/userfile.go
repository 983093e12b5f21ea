// SPDX-License-Identifier: MIT

// Package userfile reads files that a user names or edits, within a size limit.
package userfile

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"unicode/utf16"
)

// Read is os.ReadFile for a file of at most limit bytes. It checks the size before it reads, and
// stops at the limit in pipes and devices, which have none.
func Read(name string, limit int64) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if info.Mode().IsRegular() && info.Size() > limit {
		return nil, fmt.Errorf("%s is too large: %d bytes, the limit is %d", name, info.Size(), limit)
	}
	data, err := io.ReadAll(io.LimitReader(f, limit+1))
	if int64(len(data)) > limit {
		return nil, fmt.Errorf("%s is too large: the limit is %d bytes", name, limit)
	}
	return data, err
}

// ReadText is Read followed by Decode.
func ReadText(name string, limit int64) ([]byte, error) {
	data, err := Read(name, limit)
	return Decode(data), err
}

// Decode returns text as UTF-8 without a byte order mark, with "\n" as line end. It recognizes UTF-16,
// which PowerShell's > writes, by its mark or by an ASCII character at the start.
func Decode(data []byte) []byte {
	var order binary.ByteOrder
	switch {
	case len(data) < 2 || len(data)%2 != 0:
	case data[0] == 0xff && data[1] == 0xfe, data[0] != 0 && data[1] == 0:
		order = binary.LittleEndian
	case data[0] == 0xfe && data[1] == 0xff, data[0] == 0 && data[1] != 0:
		order = binary.BigEndian
	}
	if order != nil {
		units := make([]uint16, len(data)/2)
		for i := range units {
			units[i] = order.Uint16(data[2*i:])
		}
		data = []byte(string(utf16.Decode(units)))
	}
	data = bytes.ReplaceAll(bytes.TrimLeft(data, "\ufeff"), []byte("\r\n"), []byte("\n"))
	return bytes.ReplaceAll(data, []byte("\r"), []byte("\n"))
}
