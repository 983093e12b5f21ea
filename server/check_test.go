// SPDX-License-Identifier: MIT

package server_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/jobtest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

func TestCheckDocuments(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "copy.db")
	put := func(docs map[string]string) {
		store, err := bolt.Open(file, bolt.Options{})
		require.NoError(t, err)
		require.NoError(t, jobtest.Put(t.Context(), store, game("").Documents[0], docs))
		require.NoError(t, store.Close())
	}
	requireTyped(t, dir, "check-documents", 1, "is missing or empty; check -db")
	require.NoDirExists(t, filepath.Join(dir, "data"))

	running, err := bolt.Open(file, bolt.Options{})
	require.NoError(t, err)
	requireTyped(t, dir, "check-documents -db copy.db", 1, "backup FILE")
	require.NoError(t, running.Close())
	requireTyped(t, dir, "check-documents -db copy.db", 1, "none of this game's tables")

	put(map[string]string{"tally/1": `{"N":1}`})
	requireTyped(t, dir, "check-documents -db copy.db", 1, `add {"counter": "tally"} to orm.Config.FormerKinds`)
	put(map[string]string{"counter/1": `{"N":1}`})
	requireTyped(t, dir, "check-documents -db copy.db", 0, "Checked 2 documents")

	put(map[string]string{"counter/@\x1b[2J": `{"N":1,"Copper":5}`})
	before, err := os.ReadFile(file)
	require.NoError(t, err)
	status, output := typed(t, dir, "check-documents -db copy.db")
	require.Equal(t, 1, status)
	require.Contains(t, output, "counter.Copper: 1 document would leave a value behind")
	require.Contains(t, output, `counter/@\x1b[2J`)
	require.NotContains(t, output, "do not deploy", "the build may be an earlier release")
	requireTyped(t, dir, "check-documents -db copy.db -rollback", 0, "counter.Copper: unknown to this build, and preserved in 1 document")
	require.NotContains(t, output, "\r", "progress outside of a terminal")
	after, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, before, after)

	require.NoError(t, os.Truncate(file, int64(3*os.Getpagesize())))
	requireTyped(t, dir, "check-documents -db copy.db", 1, "the file is truncated")
}

type mailboxData struct{ Outbox orm.Outbox }

var mailboxType = orm.Document[mailboxData]("mailbox")

func TestCheckPendingMessages(t *testing.T) {
	dir := t.TempDir()
	put := func(typ *orm.Type, key, letters string) {
		store, err := bolt.Open(filepath.Join(dir, "copy.db"), bolt.Options{})
		require.NoError(t, err)
		require.NoError(t, jobtest.Put(t.Context(), store, game("").Documents[0], nil))
		doc := fmt.Sprintf(`{"N":0,"Outbox":{"Due":1,"Sent":1,"SentAt":1,"Last":{},"In":{},"Out":[%s]}}`, letters)
		require.NoError(t, jobtest.Put(t.Context(), store, typ, map[string]string{key: doc}))
		require.NoError(t, store.Close())
	}
	put(mailboxType, "counter/1", `{"Number":1,"Method":"sale"}`)
	requireTyped(t, dir, "check-documents -db copy.db", 0, "event sale: 0 reminders and 1 message in outboxes")

	put(mailboxType, "counter/2", `{"To":{"Kind":"counter","ID":2},"Method":"Ripen","At":1}`)
	requireTyped(t, dir, "check-documents -db copy.db -rollback", 1,
		"counter.Ripen: 1 reminder and 0 messages in outboxes\n    1 would fail\n    cause: this build has no such handler")

	put(game("").Documents[0], "counter/3", "")
	requireTyped(t, dir, "check-documents -db copy.db -rollback", 1, "counter.Outbox: 1 document would leave a value behind")
}

func TestCheckRollbackOfTheFirstOutbox(t *testing.T) {
	dir := t.TempDir()
	put := func(due int, letters string) {
		store, err := bolt.Open(filepath.Join(dir, "copy.db"), bolt.Options{})
		require.NoError(t, err)
		doc := fmt.Sprintf(`{"N":0,"Outbox":{"Due":%d,"Sent":1,"SentAt":1,"Last":{},"In":{},"Out":[%s]}}`, due, letters)
		require.NoError(t, jobtest.Put(t.Context(), store, game("").Documents[0], map[string]string{fmt.Sprint("counter/", due+1): doc}))
		require.NoError(t, store.Close())
	}
	put(0, "")
	requireTyped(t, dir, "check-documents -db copy.db -rollback", 0, "counter.Outbox: unknown to this build, and preserved in 1 document")
	requireTyped(t, dir, "check-documents -db copy.db", 1, "counter.Outbox: 1 document would leave a value behind")

	put(1, `{"Number":1,"Method":"sale"}`)
	requireTyped(t, dir, "check-documents -db copy.db -rollback", 1, "this build would not send the pending messages and reminders")
}
