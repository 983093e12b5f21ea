// SPDX-License-Identifier: MIT

package table

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"runtime/debug"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/userfile"
	"github.com/troupe-go/troupe/rollout"
)

const (
	// maxRequest has room for a version of rollout.MaxBytes in base64.
	maxRequest = rollout.MaxBytes/3*4 + largeRequest
	// A larger request waits for the node's turn, and is checked against the memory limit.
	largeRequest = 1 << 20
	// The memory that a request takes, as a multiple of the uploaded files. An apply also stores them.
	// With a CSV file of 63 MiB, the peak grew by 6 times the file in a check, and by 12 times in an apply.
	checkCost, applyCost = 8, 16

	turnTimeout   = 30 * time.Second
	uploadTimeout = 2 * time.Minute
)

// turns bounds the memory of all sets of a node. Each channel is a lock.
type turns struct {
	upload chan struct{} // from reading a large request to its response
	load   chan struct{} // while a plan converts and loads files
}

func turnsOf(node *troupe.Node) *turns {
	t, ok := troupe.Service[*turns](node)
	if !ok {
		t = &turns{make(chan struct{}, 1), make(chan struct{}, 1)}
		troupe.Provide(node, t)
	}
	return t
}

func take(ctx context.Context, turn chan struct{}) error {
	timer := time.NewTimer(turnTimeout)
	defer timer.Stop()
	select {
	case turn <- struct{}{}:
		return nil
	case <-timer.C:
		return fmt.Errorf("%w: this node is checking other tables; try again", troupe.ErrBusy)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// read decodes a request, unless cost times the size of its files exceeds the free memory. After a nil
// error, the caller calls release when it is done with q.
func (t *turns) read(w http.ResponseWriter, r *http.Request, q *request, cost int64) (release func(), err error) {
	if r.ContentLength > maxRequest || r.ContentLength >= 0 && r.ContentLength <= largeRequest {
		return func() {}, admin.ReadJSON(r, maxRequest, q)
	}
	head, err := io.ReadAll(io.LimitReader(r.Body, largeRequest+1))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	}
	if len(head) <= largeRequest { // a proxy has removed the length
		return func() {}, decodeSmall(r, head, q)
	}
	size := r.ContentLength
	if size < 0 {
		size = maxRequest
	}
	var done func()
	if err = take(r.Context(), t.upload); err == nil {
		if done, err = reserve(size / 4 * 3 * cost); err != nil {
			<-t.upload
		}
	}
	// A stalled upload must not keep the turn. A writer without deadlines has no connection.
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Now().Add(uploadTimeout))
	defer control.SetReadDeadline(time.Time{}) //nolint:errcheck // see above
	if err != nil {
		_, _ = io.Copy(io.Discard, io.LimitReader(r.Body, size)) // or the client may not get the response
		return nil, err
	}
	release = func() {
		*q = request{}
		done()
		debug.FreeOSMemory()
		<-t.upload
	}
	if err := decodeLarge(r, head, size, q); err != nil {
		release()
		return nil, err
	}
	return release, nil
}

func decodeSmall(r *http.Request, body []byte, q *request) error {
	r = r.Clone(r.Context())
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	return admin.ReadJSON(r, largeRequest, q)
}

// decodeLarge holds the body only once, unlike admin.ReadJSON. That function still gets the members
// other than the files.
func decodeLarge(r *http.Request, head []byte, size int64, q *request) error {
	body := bytes.NewBuffer(append(make([]byte, 0, size+1+bytes.MinRead), head...))
	if _, err := body.ReadFrom(io.LimitReader(r.Body, size+1-int64(len(head)))); err != nil {
		return fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	}
	if int64(body.Len()) > size {
		return fmt.Errorf("%w: the limit for this request is %d bytes", troupe.ErrTooLarge, size)
	}
	var members map[string]*member
	text, err := userfile.Decode(body.Bytes(), nil)
	if err == nil {
		err = json.Unmarshal(text, &members)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	}
	var files map[string][]byte
	others := map[string]json.RawMessage{}
	for name, m := range members {
		if others[name] = nil; m != nil {
			others[name] = m.small
		}
		if m != nil && m.small == nil {
			if files = m.files; fold(name) != "files" {
				return fmt.Errorf("%w: member %.64q is too large", troupe.ErrBadArguments, name)
			}
		}
	}
	rest, err := json.Marshal(others)
	if err == nil {
		err = decodeSmall(r, rest, q)
	}
	if files != nil {
		q.Files = files
	}
	return err
}

// member is a member of a large request: either the files, or a small value.
type member struct {
	small json.RawMessage
	files map[string][]byte
}

// UnmarshalJSON implements json.Unmarshaler.
func (m *member) UnmarshalJSON(data []byte) error {
	if len(data) > largeRequest/2 {
		return json.Unmarshal(data, &m.files)
	}
	m.small = bytes.Clone(data)
	return nil
}
