// SPDX-License-Identifier: MIT

// Package userfile reads files that a user names or edits, within a size limit. It is the only place where
// bytes become text.
package userfile

import (
	"bytes"
	"fmt"
	"io"
	"os"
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

// ReadText is Read followed by Text.
func ReadText(name string, limit int64) ([]byte, error) {
	data, err := Read(name, limit)
	if err != nil {
		return nil, err
	}
	text, err := Text(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return text, nil
}

// Text is Decode without a named encoding. The result has "\n" as line end.
func Text(data []byte) ([]byte, error) {
	text, err := Decode(data, nil)
	if err != nil {
		return nil, err
	}
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	return bytes.ReplaceAll(text, []byte("\r"), []byte("\n")), nil
}
