// SPDX-License-Identifier: MIT

package console

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/orm"
)

const (
	// briefRoom and wholeRoom bound the JSON of an actor's documents, without and with ?whole=1.
	briefRoom = 16 << 10
	wholeRoom = admin.MaxResult - 64<<10
	// stateTimeout bounds reading the documents from the database, or whole from their actor.
	stateTimeout = 5 * time.Second
)

// The values of Actor.Stored.
const (
	storedFound   = "found"
	storedMissing = "missing"
	storedFailed  = "failed"
)

// addStored reads the documents of an inactive actor from the database.
func (c *console) addStored(ctx context.Context, a *Actor, ref troupe.Ref, room int) {
	ctx, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	a.Documents = []troupe.Document{}
	fields := c.node.Inspect().DocumentFields(ref.Kind)
	for _, f := range fields {
		if f.Type.PkgPath() != reflect.TypeFor[orm.DB]().PkgPath() || !strings.HasPrefix(f.Type.Name(), "Doc[") {
			continue // not persistent
		}
		field, _ := f.Type.FieldByName("Data")
		data, found, err := reflect.New(field.Type), false, errNoDatabase
		if db := c.watcher.db(); db != nil {
			found, err = db.Read(ctx, ref, data.Interface())
		}
		switch {
		case err != nil:
			a.Stored, a.StoredError = storedFailed, clip(unreadable(err, field.Type))
		case found:
			a.Documents = append(a.Documents, troupe.Document{Field: f.Name, Type: field.Type.String(), Data: show.Value(data, room/len(fields))})
			if a.Stored != storedFailed {
				a.Stored = storedFound
			}
		case a.Stored == "":
			a.Stored = storedMissing
		}
	}
}

var errNoDatabase = errors.New("this node has no database; use the console of another node")

// unreadable returns the text of an error of DB.Read. An error about the data can quote a secret field.
func unreadable(err error, document reflect.Type) string {
	for _, cause := range []error{orm.ErrData, orm.ErrUpgrade} {
		if errors.Is(err, cause) && show.HasSecrets(document) {
			return cause.Error()
		}
	}
	return err.Error()
}

// addWhole replaces the truncated documents of an active actor.
func (c *console) addWhole(ctx context.Context, a *Actor, ref troupe.Ref) error {
	ctx, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	return c.desk.Ask(ctx, ref, askWhole, nil, &a.Documents)
}

func (c *console) answerWhole(ctx context.Context, q admin.Question) (any, error) {
	return c.node.Inspect().Documents(ctx, q.Ref, wholeRoom)
}
