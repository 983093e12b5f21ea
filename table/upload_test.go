// SPDX-License-Identifier: MIT

package table_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// largeBody returns a request with a valid file that has this many MiB of notes.
func largeBody(t *testing.T, mib int, more string) []byte {
	files, err := json.Marshal(itemsWith("common\n", "common\n8,Axe,1\n"+strings.Repeat("#"+strings.Repeat("x", 1<<16)+"\n", 16*mib)))
	require.NoError(t, err)
	return []byte(`{"files": ` + string(files) + more + `}`)
}

func (d deployment) check(body io.Reader) *httptest.ResponseRecorder {
	return d.serve(httptest.NewRequest(http.MethodPost, "/tables/check", body))
}

func TestLargeUploads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, body := deploy(t, ormtest.NewMemory(), game(), fsOf(), ""), largeBody(t, 1, "")
		defer d.stop()
		require.Contains(t, d.check(bytes.NewReader(largeBody(t, 1, `, "complete": true`))).Body.String(), "the table is missing")
		require.Contains(t, d.check(bytes.NewReader(largeBody(t, 1, `, "complet": true`))).Body.String(), "complet")
		require.Equal(t, http.StatusBadRequest, d.check(bytes.NewReader(body[:len(body)-1])).Code)

		slow, sender := io.Pipe() // it has no length
		first := make(chan string)
		go func() { first <- d.check(slow).Body.String() }()
		_, err := sender.Write(body[:len(body)-1])
		require.NoError(t, err)
		second := d.check(bytes.NewReader(body))
		require.Equal(t, http.StatusServiceUnavailable, second.Code)
		require.Contains(t, second.Body.String(), "checking other tables")
		require.Contains(t, d.check(bytes.NewReader(largeBody(t, 0, ""))).Body.String(), `"added":1`, "a small check does not wait")

		_, err = sender.Write(body[len(body)-1:])
		require.NoError(t, err)
		require.NoError(t, sender.Close())
		require.Contains(t, <-first, `"added":1`)
		require.Contains(t, d.check(bytes.NewReader(body)).Body.String(), `"added":1`)
	})
}

func TestUploadBeyondTheMemoryLimit(t *testing.T) {
	d, body := deploy(t, ormtest.NewMemory(), game(), fsOf(), ""), largeBody(t, 8, "")
	defer d.stop()
	debug.FreeOSMemory()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(int64(m.Sys-m.HeapReleased) + 32<<20))

	w := d.check(bytes.NewReader(body[:len(body)-1])) // the damage shows whether it is parsed
	require.Equal(t, http.StatusRequestEntityTooLarge, w.Code)
	require.Contains(t, w.Body.String(), "the tables need about 64 MiB of memory")
	smaller := largeBody(t, 3, "") // there is memory to check it, but not to apply it
	w = d.serve(httptest.NewRequest(http.MethodPost, "/tables/apply", bytes.NewReader(smaller[:len(smaller)-1])))
	require.Equal(t, http.StatusRequestEntityTooLarge, w.Code)
	require.Contains(t, w.Body.String(), "the tables need about 48 MiB of memory")

	_, err := d.set.Plan(t.Context(), itemsWith("common\n", "common\n"+strings.Repeat("1\n", 1<<20)))
	require.ErrorIs(t, err, troupe.ErrTooLarge, "the file is small, but its rows are not")
	require.Contains(t, d.check(bytes.NewReader(largeBody(t, 1, ""))).Body.String(), `"added":1`)
	runtime.KeepAlive(body)
}
