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

// MaxBytes is the maximum size of a version, including its file names.
const MaxBytes = 64 << 20

// maxName is the longest name of a file, in bytes.
const maxName = 1024

// Version is a set of files that was applied. It is shared and must not be modified.
type Version struct {
	// ID is a prefix of a hash of the files, so the same files are always the same version.
	ID string
	// Files maps file names to their content.
	Files map[string][]byte
	// Value is the result of Prepare on this node, or nil without Prepare.
	Value any
}

// ID returns the ID of the version with these files: 16 hexadecimal digits, or "" if there are no
// files.
func ID(files map[string][]byte) string {
	if len(files) == 0 {
		return ""
	}
	h := sha256.New()
	encode(files, func(b []byte) { h.Write(b) })
	return hex.EncodeToString(h.Sum(nil))[:idDigits]
}

const idDigits = 16

func idOf(packed []byte) string {
	if len(packed) == 0 {
		return ""
	}
	sum := sha256.Sum256(packed)
	return hex.EncodeToString(sum[:])[:idDigits]
}

// pack encodes files, sorted by name. Each name and each content is prefixed with its length.
func pack(files map[string][]byte) []byte {
	size := 0
	encode(files, func(b []byte) { size += len(b) })
	packed := slices.Grow([]byte(nil), size)
	encode(files, func(b []byte) { packed = append(packed, b...) })
	return packed
}

func encode(files map[string][]byte, write func([]byte)) {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		for _, field := range [][]byte{[]byte(name), files[name]} {
			write(binary.AppendUvarint(nil, uint64(len(field))))
			write(field)
		}
	}
}

// unpack decodes the result of pack. It fails if the hash of packed does not match id.
func unpack(id string, packed []byte) (map[string][]byte, error) {
	if idOf(packed) != id {
		return nil, fmt.Errorf("rollout: the received files do not match version %s", id)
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
			return nil, fmt.Errorf("rollout: version %s is corrupt", id)
		}
		files[string(name)] = content
	}
	return files, nil
}

func checkFiles(files map[string][]byte) error {
	size := 0
	for name, content := range files {
		if name == "" || len(name) > maxName || !utf8.ValidString(name) {
			return fmt.Errorf("%w: invalid file name %.60q", ErrConfig, name)
		}
		size += len(name) + len(content)
	}
	if size > MaxBytes {
		return fmt.Errorf("%w: the files have %d bytes, but the limit is %d", troupe.ErrTooLarge, size, MaxBytes)
	}
	return nil
}
