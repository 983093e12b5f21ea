// SPDX-License-Identifier: MIT

package rollout

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
)

// MaxBytes is how much a version may have, with the names of its files.
const MaxBytes = 64 << 20

// maxName is the longest name of a file, in bytes.
const maxName = 1024

// Version is a set of files that was applied. Nobody may change it.
type Version struct {
	// ID is the beginning of a hash of the files: the same files are the same version.
	ID    string
	Files map[string][]byte
	// Value is what Prepare has made of the files on this node; nil without Prepare.
	Value any
}

// ID returns the name that a version with these files has: 16 hexadecimal digits, or "" if
// there are none.
func ID(files map[string][]byte) string { return idOf(pack(files)) }

func idOf(packed []byte) string {
	if len(packed) == 0 {
		return ""
	}
	const digits = 16
	sum := sha256.Sum256(packed)
	return hex.EncodeToString(sum[:])[:digits]
}

// pack writes files as one text: in order, each name and content with its length.
func pack(files map[string][]byte) []byte {
	var b []byte
	for _, name := range slices.Sorted(maps.Keys(files)) {
		b = binary.AppendUvarint(b, uint64(len(name)))
		b = append(b, name...)
		b = binary.AppendUvarint(b, uint64(len(files[name])))
		b = append(b, files[name]...)
	}
	return b
}

// unpack reads what pack has written, and refuses anything that is not the version id.
func unpack(id string, packed []byte) (map[string][]byte, error) {
	if idOf(packed) != id {
		return nil, fmt.Errorf("rollout: the files that arrived are not those of version %s", id)
	}
	files := make(map[string][]byte)
	next := func() (field []byte, ok bool) {
		n, size := binary.Uvarint(packed)
		if size <= 0 || n > uint64(len(packed)-size) {
			return nil, false
		}
		field, packed = packed[size:size+int(n):size+int(n)], packed[size+int(n):]
		return field, true
	}
	for len(packed) > 0 {
		name, ok := next()
		content, whole := next()
		if !ok || !whole {
			return nil, fmt.Errorf("rollout: version %s cannot be read", id)
		}
		files[string(name)] = content
	}
	return files, nil
}

func checkFiles(files map[string][]byte) error {
	size := 0
	for name, content := range files {
		if name == "" || len(name) > maxName || !utf8.ValidString(name) {
			return fmt.Errorf("%w: a file named %.60q", ErrConfig, name)
		}
		size += len(name) + len(content)
	}
	if size > MaxBytes {
		return fmt.Errorf("%w: files of %d bytes, the limit is %d", troupe.ErrTooLarge, size, MaxBytes)
	}
	return nil
}
