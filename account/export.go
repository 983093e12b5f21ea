// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// Export returns an account, and the saved documents, the history and the leaderboard entries of its
// characters, as JSON without secret fields.
func (a *Accounts) Export(ctx context.Context, id int64) (json.RawMessage, error) {
	account, err := a.Get(ctx, id)
	if err != nil {
		return nil, err
	}
	public := slices.DeleteFunc(a.documentFields(), func(f docfield.Field) bool { return f.Secret })
	players, histories := make(map[string]any), make(map[string]any)
	for _, c := range account.Characters {
		player := a.Player(c)
		documents, err := a.documents(ctx, player, public)
		if err != nil {
			return nil, err
		}
		if players[player.String()], err = exportable(documents); err != nil {
			return nil, err
		}
		histories[player.String()], err = a.exportHistory(ctx, player)
		if err != nil {
			return nil, err
		}
	}
	out := map[string]any{"account": account, "players": players, "history": histories}
	if boards, ok := server.Shared[leaderboards](a.server); ok {
		if out["leaderboards"], err = a.exportEntries(ctx, boards, account); err != nil {
			return nil, err
		}
	}
	if a.cfg.Export != nil {
		out["game"], err = callGame(ctx, a, "Export", func(ctx context.Context) (any, error) {
			data, err := a.cfg.Export(ctx, account)
			if err != nil {
				return nil, err
			}
			return exportable(data)
		})
		if err != nil {
			return nil, err
		}
	}
	return json.Marshal(out)
}

// exportEntries returns the leaderboard entries of each character.
func (a *Accounts) exportEntries(ctx context.Context, boards leaderboards, account Account) (map[string]any, error) {
	all := make(map[string]any)
	for _, c := range account.Characters {
		player := a.Player(c)
		entries, err := boards.ExportEntries(ctx, player)
		if err != nil {
			return nil, err
		}
		all[player.String()] = entries
	}
	return all, nil
}

func (a *Accounts) exportOwn(ctx context.Context, q *request) (_ any, err error) {
	r, err := a.signedIn(ctx, q)
	if err != nil {
		return nil, err
	}
	attempt := a.newAttempt(ctx)
	defer func() { attempt.settle(err == nil) }()
	if err := attempt.take(ctx, fmt.Sprint("export ", r.ID), 5, 10*time.Minute); err != nil {
		return nil, err
	}
	return a.Export(ctx, r.ID)
}

// documentFields returns the orm.Doc fields of a player.
func (a *Accounts) documentFields() []docfield.Field {
	for _, kind := range a.node.Kinds() {
		if kind.Name == a.cfg.Kind {
			return slices.DeleteFunc(docfield.Of(kind.Type), func(f docfield.Field) bool { return !f.Persistent })
		}
	}
	return nil
}

// documents returns the stored documents of a player's fields, by field name.
func (a *Accounts) documents(ctx context.Context, player troupe.Ref, fields []docfield.Field) (map[string]any, error) {
	found := make(map[string]any)
	for _, f := range fields {
		data := reflect.New(f.Data).Interface()
		switch ok, err := a.db.Read(ctx, player, data); {
		case errors.Is(err, orm.ErrUnknownType) && (f.Secret || f.Indirect()):
			a.warn("account: skipping a document whose type is not in the node's database; use Config.Export and Config.Forget for it", "field", f.Name)
		case err != nil:
			return nil, err
		case ok:
			found[f.Name] = data
		}
	}
	return found, nil
}

// maxExportDepth is above the depth of any document.
const maxExportDepth = 10_000

// A converter stops at a cycle, which would overflow the stack and so end the process.
type converter struct {
	depth   int
	tooDeep bool
}

func exportable(value any) (any, error) {
	var c converter
	if value = c.plain(reflect.ValueOf(value)); c.tooDeep {
		return nil, errors.New("the data has a cycle")
	}
	return value, nil
}

// plain converts a value for json.Marshal. It omits secret and unsaved fields, and outboxes, whose
// messages can have secrets. Unlike package show, it truncates nothing.
func (c *converter) plain(v reflect.Value) any {
	if c.tooDeep = c.tooDeep || c.depth == maxExportDepth; c.tooDeep {
		return nil
	}
	c.depth++
	defer func() { c.depth-- }()
	switch v.Kind() {
	case reflect.Invalid:
		return nil
	case reflect.Pointer, reflect.Interface:
		return c.plain(v.Elem())
	case reflect.Float32, reflect.Float64:
		if f := v.Float(); math.IsNaN(f) || math.IsInf(f, 0) {
			return fmt.Sprint(f)
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			return v.Interface().(time.Time).Format(time.RFC3339Nano) // MarshalJSON refuses some years
		}
		if opaque(v.Type()) && !protomsg.Is(v.Type()) {
			pointer := reflect.New(v.Type()) // has all methods
			pointer.Elem().Set(v)
			return pointer.Interface()
		}
		return c.addFields(make(map[string]any), v)
	case reflect.Map:
		entries := make(map[string]any, v.Len())
		for key, value := range v.Seq2() {
			entries[keyText(key)] = c.plain(value)
		}
		return entries
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() != reflect.Uint8 {
			elements := make([]any, v.Len())
			for i := range elements {
				elements[i] = c.plain(v.Index(i))
			}
			return elements
		}
	default:
	}
	return v.Interface()
}

// opaque reports whether only its own methods can marshal a struct, as with big.Int.
func opaque(t reflect.Type) bool {
	return !slices.ContainsFunc(reflect.VisibleFields(t), reflect.StructField.IsExported) && !show.HasSecrets(t)
}

// keyText ignores a String method, which may give several keys the same text.
func keyText(key reflect.Value) string {
	if key.Kind() == reflect.String {
		return key.String()
	}
	if key.Kind() == reflect.Bool { // in a protobuf message
		return fmt.Sprint(key.Bool())
	}
	return fmt.Sprintf("%d", key.Interface())
}

func isOmitted(f reflect.StructField) bool {
	return show.Secret(f.Tag) || f.Tag.Get("orm") == "-" || f.Tag.Get("json") == "-" || f.Type == reflect.TypeFor[orm.Outbox]()
}

func (c *converter) addFields(to map[string]any, v reflect.Value) map[string]any {
	for f, value := range protomsg.Members(v) {
		switch {
		case isOmitted(f):
		case f.IsExported():
			to[f.Name] = c.plain(value)
		case f.Anonymous && f.Type.Kind() == reflect.Struct:
			c.addFields(to, value)
		}
	}
	return to
}
