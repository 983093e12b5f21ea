// SPDX-License-Identifier: MIT

package admin

import (
	"fmt"
	"io"
	"net/http"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/internal/userfile"
)

// ReadJSON reads the body of a request, one JSON object of at most limit bytes, into v. A larger
// body is refused with troupe.ErrTooLarge. Unknown or repeated members and text after the object
// are refused with troupe.ErrBadArguments, so that a typo cannot turn into another action.
func ReadJSON(r *http.Request, limit int64, v any) error {
	target := reflect.ValueOf(v)
	if target.Kind() != reflect.Pointer || target.IsNil() {
		return fmt.Errorf("admin: ReadJSON needs a pointer to the result, got %T", v)
	}
	tooLarge := fmt.Errorf("%w: the limit for this request is %d bytes", troupe.ErrTooLarge, limit)
	if r.ContentLength > limit {
		return tooLarge
	}
	data, err := io.ReadAll(io.LimitReader(r.Body, limit+1))
	if int64(len(data)) > limit {
		return tooLarge
	}
	if err == nil {
		data, err = userfile.Decode(data, nil)
	}
	if err == nil {
		err = typed.JSON(target.Elem(), data)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	}
	return nil
}

// almostID matches keys that were probably meant as an integer: 007, #42, 42.0, "42,", 1,000, 4 2,
// a spreadsheet's 4.2E+17, numbers beyond 64 bits, "42 player/43", and digits between punctuation: 42/, '42'.
var almostID = regexp.MustCompile(`^[-+#]? ?(\d[\d ]*([,;]|\.0*)?|\d{1,3}([,.'_]\d{3})+|\d(\.\d+)?[eE]\+\d+|\d+[ ,;、].*/.*)$|^[\pP<>` + "`" + ` ]*\d+[\pP<>` + "`" + ` ]*$`)

// ParseRef is like troupe.ParseRef, for text that a person has typed or pasted. It ignores
// whitespace around the kind and the key, and reads full-width digits as a number. It refuses a
// key that resembles a number, such as 007 or 42.0, or that has control characters, because a
// call would create an actor with that name. It also refuses a key that begins with '@', which is how
// the database stores a name (orm.Key). A key in double quotes is always accepted as a name.
func ParseRef(text string) (troupe.Ref, error) {
	if !utf8.ValidString(text) {
		return troupe.Ref{}, fmt.Errorf("%w: %.80q is not UTF-8", troupe.ErrBadArguments, text)
	}
	text = typed.Trim(text)
	kind, _ := strconv.QuotedPrefix(text)
	rest := text[len(kind):]
	if !strings.Contains(rest, "/") {
		rest = strings.Replace(rest, "／", "/", 1)
	}
	place, key, ok := strings.Cut(rest, "/")
	if !ok {
		return troupe.ParseRef(text)
	}
	key = typed.Trim(key)
	narrow := typed.Narrow(key)
	id, err := strconv.ParseInt(narrow, 10, 64)
	switch {
	case err == nil && strconv.FormatInt(id, 10) == narrow:
		key = narrow
	case key == `""`:
		key = ""
	case strings.HasPrefix(key, `"`):
	case strings.HasPrefix(narrow, "@"):
		_, size := utf8.DecodeRuneInString(key)
		return troupe.Ref{}, fmt.Errorf("%w: the key %.80q is ambiguous: for the document key of an actor write %.80q, "+
			"or keep the @ inside the double quotes if it is part of the name", troupe.ErrBadArguments, key, key[size:])
	case almostID.MatchString(narrow), strings.ContainsFunc(key, isInvisible):
		return troupe.Ref{}, fmt.Errorf("%w: the key %.80q is ambiguous: write an id as plain digits within 64 bits, or a name in double quotes",
			troupe.ErrBadArguments, key)
	}
	return troupe.ParseRef(kind + typed.Trim(place) + "/" + key)
}

func isInvisible(r rune) bool { return !unicode.IsGraphic(r) }

// FormatRef returns a text that ParseRef parses as ref. The text is ref.String(), with quotes
// added if ParseRef would otherwise refuse it or read it as another actor.
func FormatRef(ref troupe.Ref) string {
	text := ref.String()
	if back, err := ParseRef(text); ref.IsZero() || err == nil && back == ref {
		return text
	}
	place, key := ref.Kind, strconv.FormatInt(ref.ID, 10)
	if strings.ContainsAny(place, `/@"`) {
		place = strconv.Quote(place)
	}
	if ref.Node != "" {
		place += "@" + ref.Node
	}
	if ref.Name != "" {
		key = strconv.Quote(ref.Name)
	}
	return place + "/" + key
}
