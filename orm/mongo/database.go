// SPDX-License-Identifier: MIT

// The choice of the database.

package mongo

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/troupe-go/troupe/orm"
)

// defaultDatabase is also the database that earlier releases used for every URL.
const defaultDatabase = "troupe"

// databaseOf returns the database of a URL that the driver has accepted. mayHaveMoved is true if an
// earlier release has used another database with this URL, and the URL does not declare its own as new.
func databaseOf(uri string) (name string, mayHaveMoved bool) {
	_, rest, _ := strings.Cut(uri, "://")
	rest = rest[strings.Index(rest, "@")+1:] // as in the driver, the first @ ends the user information
	_, rest, _ = strings.Cut(rest, "/")
	path, query, _ := strings.Cut(rest, "?")
	name, _ = url.QueryUnescape(path)                         // the driver has refused a bad escape
	if name == "" || name == "admin" || name == "$external" { // the last two are only for authentication
		return defaultDatabase, false
	}
	isNew := slices.Contains(strings.Split(strings.ToLower(query), "&"), "newdatabase=true")
	return name, name != defaultDatabase && !isNew
}

// Database returns the name of the database that the store uses.
func (s *Store) Database() string { return s.db.Name() }

// checkMoved refuses an empty database while the default database has documents. These belong either
// to this game, which would seem to have lost them, or to another one, whose data must stay untouched.
func (s *Store) checkMoved(ctx context.Context) error {
	if !s.mayHaveMoved {
		return nil
	}
	if filled, err := s.hasDocuments(ctx, s.db); filled || err != nil {
		return err
	}
	if filled, err := s.hasDocuments(ctx, s.client.Database(defaultDatabase)); !filled {
		return err
	}
	return fmt.Errorf("%w: the database %[2]q of the URL has no documents, but the database %[3]q has some, and earlier releases used it for every URL; "+
		"to keep these documents, change the URL's path to /%[3]s (with authSource=%[2]s if the user is defined there); "+
		"to start with an empty database, add newDatabase=true to the URL", orm.ErrConfig, s.db.Name(), defaultDatabase)
}

// hasDocuments reports whether a collection with the store's prefix has a document that the user may read.
func (s *Store) hasDocuments(ctx context.Context, db *mongo.Database) (bool, error) {
	names, err := s.collectionNames(ctx, db)
	for _, name := range names {
		err := db.Collection(name).FindOne(ctx, bson.D{}).Err()
		if !errors.Is(err, mongo.ErrNoDocuments) && !hasCode(err, codeUnauthorized) {
			return err == nil, err
		}
	}
	return false, err
}
