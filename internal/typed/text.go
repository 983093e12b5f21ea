// SPDX-License-Identifier: MIT

// Package typed reads values that a person has typed, or that another program has sent as JSON.
// A value is read exactly or refused. Errors name the place and the expected form but never
// repeat a value: they go to logs, audits and dead letters, and the value may be a secret.
package typed

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/userjson"
)

var errEncoding = errors.New("the text is not UTF-8")

// Trim removes spaces, line ends, byte order marks and other invisible characters from both ends.
func Trim(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })
}

// Narrow replaces the full-width forms of Chinese and Japanese input methods, the minus sign and
// all kinds of spaces by their ASCII equivalents.
func Narrow(text string) string { return strings.Map(narrow, text) }

func narrow(r rune) rune {
	switch {
	case r >= '！' && r <= '～':
		return r - '！' + '!'
	case r == '−':
		return '-'
	case unicode.IsSpace(r):
		return ' '
	}
	return r
}

// Text sets dst to a value that a person has typed. Strings, numbers, times and durations need no
// quotes; lists, maps and structs are JSON. dst is unchanged after an error.
func Text(dst reflect.Value, text string) error {
	value := reflect.New(dst.Type()).Elem()
	if err := setText(value, text); err != nil {
		return err
	}
	dst.Set(value)
	return nil
}

func setText(dst reflect.Value, text string) error {
	trimmed, t := Trim(text), dst.Type()
	quoted := strings.HasPrefix(trimmed, `"`) && json.Valid([]byte(trimmed))
	switch {
	case t.Kind() == reflect.String && !quoted:
		dst.SetString(strings.TrimRight(strings.TrimPrefix(text, "\ufeff"), "\r\n"))
		return nil
	case !utf8.ValidString(text):
		return errEncoding
	case quoted || trimmed == "null":
		return decode(dst, []byte(trimmed), fromPerson)
	case t.Kind() == reflect.Pointer:
		dst.Set(reflect.New(t.Elem()))
		return setText(dst.Elem(), text)
	case t == timeType, t == durationType:
		return setScalar(dst, trimmed)
	case hasOwnForm(t), t.Kind() == reflect.Interface, isWellKnown(t) && !strings.HasPrefix(Narrow(trimmed), "{"):
		if json.Valid([]byte(trimmed)) && decode(dst, []byte(trimmed), fromPerson) == nil {
			return nil
		}
		data, _ := json.Marshal(trimmed) // a string
		return decode(dst, data, fromPerson)
	case isBytes(t) && !strings.HasPrefix(trimmed, "["):
		return setBytes(dst, trimmed)
	case isScalar(t):
		return setScalar(dst, trimmed)
	case !strings.ContainsAny(Narrow(trimmed), "{["):
		return want(t)
	}
	return decode(dst, []byte(narrowOutsideStrings(trimmed)), fromPerson)
}

func narrowOutsideStrings(text string) string {
	inside, escaped := false, false
	return strings.Map(func(r rune) rune {
		switch {
		case escaped:
			escaped = false
		case r == '"':
			inside = !inside
		case inside:
			escaped = r == '\\'
		default:
			return narrow(r)
		}
		return r
	}, text)
}

var (
	timeType     = reflect.TypeFor[time.Time]()
	durationType = reflect.TypeFor[time.Duration]()
)

func hasOwnForm(t reflect.Type) bool { return userjson.HasUnmarshaler(t) }

func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
}

func isScalar(t reflect.Type) bool { return t.Kind() >= reflect.Bool && t.Kind() <= reflect.Float64 }

// want describes the form of a type.
func want(t reflect.Type) error {
	form := ""
	switch zero := reflect.Zero(t); {
	case t == timeType:
		form = "2026-01-31, 2026-01-31 18:30 (both UTC) or 2026-01-31T18:30:00+08:00"
	case t == durationType:
		form = "a number with a unit, such as 500ms, 1h30m or 7d"
	case isEnum(t):
		form = enumForm(t)
	case hasOwnForm(t):
		return fmt.Errorf("want a valid %s", t)
	case t.Kind() == reflect.Bool:
		form = "true or false"
	case zero.CanInt():
		most := int64(math.MaxInt64) >> (64 - t.Bits())
		form = fmt.Sprintf("a whole number from %d to %d, without separators", -most-1, most)
	case zero.CanUint():
		form = fmt.Sprintf("a whole number from 0 to %d, without separators", uint64(math.MaxUint64)>>(64-t.Bits()))
	case zero.CanFloat():
		form = "a number such as -2.5, within the range of the type"
	case t.Kind() == reflect.String:
		form = "text in double quotes"
	case isBytes(t):
		form = "base64 in double quotes, or a JSON array of numbers"
	case t.Kind() == reflect.Slice, t.Kind() == reflect.Array:
		form = "a JSON array"
	case t.Kind() == reflect.Struct, t.Kind() == reflect.Map:
		form = "a JSON object"
	default:
		return fmt.Errorf("a %s cannot be given as text", t)
	}
	return &formError{t, form}
}

type formError struct {
	t    reflect.Type
	form string
}

func (e *formError) Error() string { return fmt.Sprintf("want %s: %s", e.t, e.form) }

// Quote adds the refused text to an error of Text, unless the error is about a part of the text.
// The caller must know that the text is no secret.
func Quote(err error, text string) error {
	if e, ok := err.(*formError); ok { //nolint:errorlint // a wrapped one is about a part
		return fmt.Errorf("want %s, got %.64q; write %s", e.t, text, e.form)
	}
	return err
}

// setBytes needs the encoding to be named, since many words are also valid base64.
func setBytes(dst reflect.Value, text string) error {
	var b []byte
	var err error
	switch form, rest, _ := strings.Cut(text, ":"); {
	case text == "":
	case form == "text":
		b = []byte(rest)
	case form == "hex":
		b, err = hex.DecodeString(rest)
	case form == "base64":
		b, err = base64.StdEncoding.DecodeString(rest)
	case strings.HasSuffix(text, "="):
		b, err = base64.StdEncoding.DecodeString(text)
	default:
		err = errors.ErrUnsupported
	}
	if err != nil {
		return &formError{dst.Type(), "text:hi, hex:6869 or base64:aGk="}
	}
	dst.SetBytes(b)
	return nil
}

var (
	// Three zeros after the point may be a thousands separator, so 1.000 is no whole number.
	wholeNumber = regexp.MustCompile(`^(?:\+|(-))?(\d+)(?:\.00?)?$`)
	decimal     = regexp.MustCompile(`^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?$`)
)

// setScalar reads a bool, a number, a time or a duration.
func setScalar(dst reflect.Value, text string) error {
	text = Narrow(Trim(text))
	t, ok := dst.Type(), false
	switch {
	case t == timeType:
		var at time.Time
		at, ok = parseTime(text)
		dst.Set(reflect.ValueOf(at))
	case t == durationType:
		var d time.Duration
		d, ok = ParseDuration(text)
		dst.SetInt(int64(d))
	case t.Kind() == reflect.Bool:
		dst.SetBool(strings.EqualFold(text, "true"))
		ok = dst.Bool() || strings.EqualFold(text, "false")
	case dst.CanFloat():
		f, err := strconv.ParseFloat(text, t.Bits())
		dst.SetFloat(f)
		ok = err == nil && decimal.MatchString(text)
	default:
		ok = setInteger(dst, text) || setEnum(dst, text)
	}
	if !ok {
		return want(t)
	}
	return nil
}

func setInteger(dst reflect.Value, text string) bool {
	parts := wholeNumber.FindStringSubmatch(text)
	if parts == nil {
		return false
	}
	if dst.CanInt() {
		n, err := strconv.ParseInt(parts[1]+parts[2], 10, dst.Type().Bits())
		dst.SetInt(n)
		return err == nil
	}
	n, err := strconv.ParseUint(parts[1]+parts[2], 10, dst.Type().Bits())
	dst.SetUint(n)
	return err == nil
}
