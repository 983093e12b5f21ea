// SPDX-License-Identifier: MIT

// Package lock keeps the numbers and types that are on the wire in a committed
// file, and finds edits that old and new code would not understand alike.
package lock

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
	"github.com/troupe-go/troupe/internal/userfile"
)

// FileName is the lock's name in its package's directory.
const FileName = "troupe.lock.json"

// File is the content of a lock.
type File struct {
	// Version is that of this format: 1.
	Version int `json:"version"`
	// Kinds maps registered names to handlers.
	Kinds map[string]*Kind `json:"kinds"`
	// Messages maps the keys of structs to their fields.
	Messages map[string]*Message `json:"messages,omitempty"`
	// Views maps the names of structs that clients are shown to what they see.
	Views map[string]*View `json:"views,omitempty"`
	// Documents records the stored document types. Earlier releases did not write it.
	Documents stored.Lock `json:"documents,omitempty"`
}

// Kind is one actor kind.
type Kind struct {
	Methods map[string]*Method `json:"methods"`
	// Retired lists the numbers of methods that were removed. They are not
	// given away again.
	Retired []int32 `json:"retired,omitempty"`
}

// Method is one handler.
type Method struct {
	Number int32  `json:"number"`
	Access string `json:"access"`
	// Durable: messages with these arguments are stored.
	Durable bool `json:"durable,omitempty"`
	// Step: transactions call the method by its name.
	Step  bool     `json:"step,omitempty"`
	Args  *Message `json:"args"`
	Reply *Message `json:"reply"`
}

// Message is the fields of a message by number.
type Message struct {
	Fields map[string]Field `json:"fields"`
	// Retired lists the numbers of fields that were removed. They are not
	// given away again.
	Retired []int32 `json:"retired,omitempty"`
}

// Field is one field. Renaming one is compatible.
type Field struct {
	Name string `json:"name"`
	Type string `json:"type"`
}

const (
	version  = 1
	maxBytes = 64 << 20
)

// Read returns the lock of a package, an empty one if the file is missing.
func Read(dir string) (*File, error) {
	name := filepath.Join(dir, FileName)
	data, err := userfile.ReadText(name, maxBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return &File{Version: version}, nil
	}
	if err != nil {
		return nil, err
	}
	if bytes.Contains(data, []byte("\n<<<<<<<")) {
		return nil, fmt.Errorf("%s has merge conflicts: keep the lines of one side, then run \"troupe gen\"", name)
	}
	if len(bytes.TrimSpace(data)) == 0 {
		return nil, fmt.Errorf("%s is empty: restore it from version control", name)
	}
	f := new(File)
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(f); err != nil {
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			name += ":" + strconv.Itoa(1+bytes.Count(data[:min(syntax.Offset, int64(len(data)))], []byte("\n")))
		}
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if len(bytes.TrimSpace(data[decoder.InputOffset():])) > 0 {
		return nil, fmt.Errorf("%s: unexpected text after the closing brace at byte %d", name, decoder.InputOffset())
	}
	if f.Version != version {
		return nil, fmt.Errorf("%s: unsupported version %d; this generator supports version %d", name, f.Version, version)
	}
	if err := errors.Join(f.checkNumbers(), f.Documents.Validate()); err != nil {
		return nil, fmt.Errorf("%s: %w: restore the file from version control", name, err)
	}
	f.unmerge()
	return f, nil
}

// checkNumbers refuses entries whose wire numbers were lost in an edit.
func (f *File) checkNumbers() error {
	for kind, k := range f.Kinds {
		if k == nil {
			return fmt.Errorf("kind %s is null", kind)
		}
		for name, m := range k.Methods {
			if m == nil || m.Number <= 0 {
				return fmt.Errorf("%s.%s has no number", kind, name)
			}
		}
	}
	return nil
}

// unmerge forgets methods whose number another one has, so that they get a new one. Two
// branches have given it away, and git has merged them without a conflict.
func (f *File) unmerge() {
	for _, k := range f.Kinds {
		taken := make(map[int32]bool)
		for _, name := range slices.Sorted(maps.Keys(k.Methods)) {
			if n := k.Methods[name].Number; taken[n] || slices.Contains(k.Retired, n) {
				delete(k.Methods, name)
			} else {
				taken[n] = true
			}
		}
	}
}

// Bytes returns the file's content: sorted, one line per fact.
func (f *File) Bytes() ([]byte, error) {
	data, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return nil, err
	}
	return append(data, '\n'), nil
}

// Number gives every method of p its number: the one in old, or the next free
// one in order of the source.
func (f *File) Number(p *model.Package) {
	for _, k := range p.Kinds {
		old := f.Kinds[k.Name]
		if old == nil {
			old = new(Kind)
		}
		next := int32(1)
		for _, m := range old.Methods {
			next = max(next, m.Number+1)
		}
		for _, n := range old.Retired {
			next = max(next, n+1)
		}
		for _, m := range k.Methods {
			if known, ok := old.Methods[m.Name]; ok {
				m.Number = known.Number
				continue
			}
			m.Number = next
			next++
		}
	}
}

// Of returns the lock of p, whose methods have numbers. It remembers the
// numbers that old had and p has not.
func Of(p *model.Package, old *File) *File {
	f := &File{Version: version, Kinds: make(map[string]*Kind), Messages: make(map[string]*Message)}
	for _, k := range p.Kinds {
		kind := &Kind{Methods: make(map[string]*Method)}
		f.Kinds[k.Name] = kind
		before := old.Kinds[k.Name]
		if before == nil {
			before = new(Kind)
		}
		for _, m := range k.Methods {
			was := before.Methods[m.Name]
			if was == nil {
				was = new(Method)
			}
			kind.Methods[m.Name] = &Method{
				Number: m.Number, Access: string(m.Access), Durable: m.Durable, Step: m.Step,
				Args: messageOf(m.Args, was.Args), Reply: messageOf(m.Reply, was.Reply),
			}
		}
		kind.Retired = retired(before.Retired, func(yield func(int32)) {
			for name, m := range before.Methods {
				if kind.Methods[name] == nil {
					yield(m.Number)
				}
			}
		})
	}
	for _, m := range p.Messages {
		f.Messages[m.Key] = messageOf(m, old.Messages[m.Key])
	}
	for _, v := range p.Views {
		if f.Views == nil {
			f.Views = make(map[string]*View)
		}
		f.Views[v.Type] = viewOf(v, old.Views[v.Type])
	}
	return f
}

func messageOf(m *model.Message, old *Message) *Message {
	out := &Message{Fields: make(map[string]Field)}
	for _, f := range m.Fields {
		out.Fields[strconv.Itoa(int(f.Num))] = Field{Name: f.Name, Type: f.LockType()}
	}
	if old != nil {
		out.Retired = retired(old.Retired, func(yield func(int32)) {
			for num := range old.Fields {
				if _, ok := out.Fields[num]; !ok {
					n, _ := strconv.ParseInt(num, 10, 32)
					yield(int32(n))
				}
			}
		})
	}
	return out
}
