// SPDX-License-Identifier: MIT

// The stored key of login tokens. A copy of a database must not keep it, or else the original accepts the copy's tokens.

package server

import (
	"context"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// tokenKeyTable is the table of package gate, which this package does not import.
const tokenKeyTable = "gate_keys"

// findTokenKey returns the write that deletes the stored key, or nil if there is none. The next gateway creates another key.
func (s *Server) findTokenKey(ctx context.Context) (deletion orm.Group, err error) {
	documents, err := s.dbConfig()
	i := slices.IndexFunc(documents.Types, func(t *orm.Type) bool { return t.Name() == tokenKeyTable })
	if err != nil || i < 0 {
		return nil, err
	}
	table := documents.Types[i].Table()
	rows, err := private.Of(s.db).Store().Find(ctx, table, orm.Query{Limit: 1})
	if err != nil {
		return nil, fmt.Errorf("read the key of login tokens: %w", err)
	}
	for _, row := range rows {
		row.Token.Seq++
		deletion = append(deletion, orm.Write{Table: table, Key: row.Key, Token: row.Token, Schema: row.Schema})
	}
	return deletion, nil
}

// withNewTokenKey adds the deletion of the stored key to a plan. The deletion comes first, so that an
// interrupted command leaves no usable copy with the old key.
func (s *Server) withNewTokenKey(ctx context.Context, p plan) (plan, error) {
	deletion, err := s.findTokenKey(ctx)
	if err != nil || deletion == nil {
		return p, err
	}
	text := p.text + "\nThe key of login tokens is replaced, so that no other server accepts the tokens of this database."
	return plan{text, func(ctx context.Context) (string, error) {
		outcomes, err := private.Of(s.db).Store().Save(ctx, []orm.Group{deletion})
		switch {
		case err != nil:
			return "", fmt.Errorf("delete the key of login tokens: %w", err)
		case !slices.Contains(outcomes, orm.Saved):
			return "", fmt.Errorf("a server has started on the database %s; stop it first", s.database)
		case p.apply == nil:
			return "Done.", nil
		}
		return p.apply(ctx)
	}}, nil
}
