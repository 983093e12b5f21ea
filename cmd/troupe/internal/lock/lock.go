// SPDX-License-Identifier: MIT

// Package lock keeps the numbers and types that are on the wire in a committed
// file, and finds edits that old and new code would not understand alike.
package lock

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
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
	// HistoryChecked is true once a generator has compared a change with the file's history. From then on, Reused is
	// complete, so any other reuse comes from a parallel branch. Earlier releases did not write it.
	HistoryChecked bool `json:"historyChecked,omitempty"`
	// Kinds maps registered names to handlers.
	Kinds map[string]*Kind `json:"kinds"`
	// Messages maps the keys of structs to their fields.
	Messages map[string]*Message `json:"messages,omitempty"`
	// Views maps the names of structs that clients are shown to what they see.
	Views map[string]*View `json:"views,omitempty"`
	// Documents records the stored document types. Earlier releases did not write it.
	Documents stored.Lock `json:"documents,omitempty"`
	// Events records the JSON of events. Earlier releases did not write it.
	Events stored.Events `json:"events,omitempty"`
	// Constants maps the keys of named types to their constants. Earlier releases did not write it.
	Constants map[string]*Enum `json:"constants,omitempty"`
	// Payloads records the JSON of tickets and room results. Earlier releases did not write it.
	Payloads stored.Payloads `json:"payloads,omitempty"`
	// Reused lists the lost entries whose new meanings were accepted.
	Reused []string `json:"reused,omitempty"`
}

// Kind is one actor kind.
type Kind struct {
	// Type is the Go type, by which a renamed kind is recognized. Earlier releases did not write it.
	Type    string             `json:"type,omitempty"`
	Methods map[string]*Method `json:"methods"`
	// Retired lists the numbers of methods that were removed. They are not
	// given away again.
	Retired []int32 `json:"retired,omitempty"`

	former string           // the name in the file, if File.Number has found the kind under another one
	lost   map[int32]string // the methods that only earlier versions of the file have
}

// Method is one handler.
type Method struct {
	Number int32  `json:"number"`
	Access string `json:"access"`
	// Level is that of //troupe:level. Earlier releases did not write it.
	Level int32 `json:"level,omitempty"`
	// Durable: messages with these arguments are stored.
	Durable bool `json:"durable,omitempty"`
	// Step: transactions call the method by its name.
	Step  bool     `json:"step,omitempty"`
	Args  *Message `json:"args"`
	Reply *Message `json:"reply"`
}

func (m *Method) isOpen() bool {
	return m.Access == string(model.Client) || m.Access == model.CommandCallers
}

// Message is the fields of a message by number.
type Message struct {
	Fields map[string]Field `json:"fields"`
	// Retired lists the numbers of fields that were removed. They are not
	// given away again.
	Retired []int32 `json:"retired,omitempty"`
}

// Field is one field. Renaming one is compatible on the wire.
type Field struct {
	Name string `json:"name"`
	// Was is the former name in the field's tag orm:"was=".
	Was  string `json:"was,omitempty"`
	Type string `json:"type"`
}

const (
	version  = 1
	maxBytes = 64 << 20
)

// Empty returns the lock of a package that has none.
func Empty() *File { return &File{Version: version, Kinds: make(map[string]*Kind)} }

// Exists reports whether a directory has a lock file.
func Exists(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, FileName))
	return err == nil
}

// Read returns the lock of a package, an empty one if the file is missing.
func Read(dir string) (*File, error) {
	name := filepath.Join(dir, FileName)
	data, err := userfile.ReadText(name, maxBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return Empty(), nil
	}
	if err != nil {
		return nil, err
	}
	return Parse(name, data)
}

// Parse returns the lock in data. Its errors begin with name.
func Parse(name string, data []byte) (*File, error) {
	if bytes.Contains(data, []byte("\n<<<<<<<")) {
		return nil, fmt.Errorf("%s has merge conflicts: take the whole file from the released branch, so that its numbers stay, and generate again", name)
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
	if err := errors.Join(f.checkNumbers(), f.Documents.Validate(), f.Events.Validate(), f.Payloads.Validate()); err != nil {
		return nil, fmt.Errorf("%s: %w: restore the file from version control", name, err)
	}
	if f.Kinds == nil {
		f.Kinds = make(map[string]*Kind)
	}
	return f, nil
}

// checkNumbers refuses entries whose numbers were lost in an edit, and fills in omitted empty ones.
func (f *File) checkNumbers() error {
	for kind, k := range f.Kinds {
		if k == nil {
			return fmt.Errorf("kind %s is null", kind)
		}
		for name, m := range k.Methods {
			if m == nil || m.Number <= 0 {
				return fmt.Errorf("%s.%s has no number", kind, name)
			}
			m.Args, m.Reply = cmp.Or(m.Args, new(Message)), cmp.Or(m.Reply, new(Message))
		}
		if k.Methods == nil {
			k.Methods = make(map[string]*Method)
		}
	}
	if slices.Contains(slices.Collect(maps.Values(f.Messages)), nil) || slices.Contains(slices.Collect(maps.Values(f.Views)), nil) {
		return errors.New("a message or a view is null")
	}
	for key, e := range f.Constants {
		if e == nil {
			return fmt.Errorf("the constants of %s are null", key)
		}
	}
	return nil
}

// Bytes returns the file's content: sorted, one line per fact.
func (f *File) Bytes() ([]byte, error) {
	data, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return nil, err
	}
	return append(data, '\n'), nil
}

// Clone returns a deep copy of the file's content.
func (f *File) Clone() (*File, error) {
	data, err := f.Bytes()
	if err != nil {
		return nil, err
	}
	return Parse(FileName, data)
}

// Of returns the lock of p, whose methods have numbers. It remembers the
// numbers that old had and p has not.
func Of(p *model.Package, old *File) *File {
	f := &File{Version: version, HistoryChecked: old.HistoryChecked, Kinds: make(map[string]*Kind), Messages: make(map[string]*Message), Events: p.Events, Payloads: p.Payloads}
	for _, k := range p.Kinds {
		kind := &Kind{Type: k.Type, Methods: make(map[string]*Method)}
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
				Number: m.Number, Access: m.Callers(), Level: m.Level, Durable: m.Durable, Step: m.Step,
				Args: messageOf(m.Args, was.Args), Reply: messageOf(m.Reply, was.Reply),
			}
		}
		kind.Retired = retired(before.Retired, func(yield func(int32)) {
			for name, m := range before.Methods {
				if kind.Methods[name] == nil && !model.IsCarrierNumber(m.Number) {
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
		out.Fields[strconv.Itoa(int(f.Num))] = Field{Name: f.Name, Was: f.Was, Type: f.LockType()}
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
		out.Retired = slices.DeleteFunc(out.Retired, func(n int32) bool { return out.Fields[strconv.Itoa(int(n))] != Field{} }) // an accepted reuse
	}
	return out
}
