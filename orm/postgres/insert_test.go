// SPDX-License-Identifier: MIT

package postgres

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/orm"
)

// The server's error for a full disk names only a file. A trigger raises it here.
func TestFullDiskNamesTheTableOfAnInsert(t *testing.T) {
	s, ctx := open(t, dsn(t)), t.Context()
	docs, links, log := &orm.Table{Name: "player"}, &orm.Table{Name: "links"}, &orm.Table{Name: "player_history"}
	if err := s.Migrate(ctx, []*orm.Table{docs, links, log}); err != nil {
		t.Fatal(err)
	}
	_, err := s.saves.Exec(ctx, fmt.Sprintf(`CREATE FUNCTION %[1]sfull() RETURNS trigger LANGUAGE plpgsql AS
		$$BEGIN RAISE 'could not extend file' USING ERRCODE = 'disk_full'; END$$;
		CREATE TRIGGER fail BEFORE INSERT ON %[1]splayer_history FOR EACH ROW EXECUTE FUNCTION %[1]sfull()`, s.opts.Prefix))
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if _, err := s.saves.Exec(ctx, "DROP FUNCTION "+s.opts.Prefix+"full CASCADE"); err != nil {
			t.Error(err)
		}
	}()
	row, err := s.LoadFence(ctx, docs, "a", orm.Token{})
	if err != nil {
		t.Fatal(err)
	}
	row.Token.Seq++
	data := []byte("{}")
	_, err = s.Save(ctx, []orm.Group{{
		{Table: log, Key: "a", Data: data, Mode: orm.Insert},
		{Table: links, Key: "a", Data: data, Mode: orm.Insert},
		{Table: docs, Key: "a", Data: data, Token: row.Token},
	}})
	if err == nil || errors.Is(err, orm.ErrRefused) || !strings.Contains(err.Error(), "table "+s.opts.Prefix+"player_history: ") {
		t.Fatalf("got %v", err)
	}
	if rows, err := s.Find(ctx, docs, orm.Query{Limit: 1}); err != nil || len(rows) > 0 {
		t.Fatalf("the document was saved without its entry: %v, %v", rows, err)
	}
}
