// SPDX-License-Identifier: MIT

// The errors of json/v2 quote values and the keys of maps, so this file words them again.

package typed

import (
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"reflect"
	"unicode/utf8"
)

// allowsLoneSurrogates accepts the escape \ud800, as encoding/json does. The text itself is valid UTF-8.
var allowsLoneSurrogates = jsontext.AllowInvalidUTF8(true)

// syntaxError returns nil if data is one JSON value.
func syntaxError(data []byte) *jsontext.SyntacticError {
	skip := jsonv2.UnmarshalFromFunc(func(d *jsontext.Decoder, _ *struct{}) error { return d.SkipValue() })
	err := jsonv2.Unmarshal(data, new(struct{}), jsonv2.WithUnmarshalers(skip), jsontext.AllowDuplicateNames(true), allowsLoneSurrogates)
	syntax, _ := errors.AsType[*jsontext.SyntacticError](err)
	return syntax
}

func checkSyntax(data []byte) error {
	if !utf8.Valid(data) {
		return errEncoding
	}
	switch syntax := syntaxError(data); {
	case syntax == nil:
		return nil
	case errors.Is(syntax, io.ErrUnexpectedEOF):
		return errors.New("the JSON is incomplete")
	default:
		return fmt.Errorf("invalid JSON at byte %d; names and strings need double quotes", syntax.ByteOffset+1)
	}
}

// refusalError carries an error of this package through json/v2.
type refusalError struct{ cause error }

func (e *refusalError) Error() string { return e.cause.Error() }

// refuse returns nil for nil.
func refuse(cause error) error {
	if cause == nil {
		return nil
	}
	return &refusalError{cause}
}

func refusef(format string, args ...any) error { return refuse(fmt.Errorf(format, args...)) }

// skipAndRefuse refuses the next value. Its position in a list counts only after the decoder has read it.
func (d *decoder) skipAndRefuse(cause error) error {
	if err := d.SkipValue(); err != nil {
		return err
	}
	return refuse(cause)
}

// explain returns the offset and the public form of the error at which the decoder has stopped.
func (d *decoder) explain(err error) (offset int64, _ error) {
	offset = d.InputOffset()
	if repeated, ok := errors.AsType[*jsontext.SyntacticError](err); ok { // the only fault that syntaxError allows
		if name, inStruct := d.fieldAt[d.StackDepth()]; inStruct && name == "" {
			return repeated.ByteOffset, d.withPath(fmt.Errorf("member %.64q is given twice", repeated.JSONPointer.LastToken()))
		}
		return repeated.ByteOffset, d.withPath(errors.New("a key is given twice"))
	}
	if refusal, ok := errors.AsType[*refusalError](err); ok {
		return offset, d.withPath(refusal.cause)
	}
	if semantic, ok := errors.AsType[*jsonv2.SemanticError](err); ok && semantic.GoType.Kind() == reflect.Array {
		return offset, d.withPath(fmt.Errorf("want %d elements for %s", semantic.GoType.Len(), semantic.GoType))
	}
	return offset, d.withPath(errors.New("the value does not fit its type"))
}

// withPath adds the decoder's position to an error. It counts the entries of a map, since keys are data.
func (d *decoder) withPath(err error) error {
	for depth := d.StackDepth(); depth > 0; depth-- {
		kind, tokens := d.StackIndex(depth)
		name, inStruct := d.fieldAt[depth]
		switch {
		case name != "":
			err = fmt.Errorf("%s: %w", name, err)
		case inStruct:
		case kind == '[':
			err = fmt.Errorf("element %d: %w", tokens, err)
		default:
			err = fmt.Errorf("entry %d: %w", (tokens+1)/2, err)
		}
	}
	return err
}
