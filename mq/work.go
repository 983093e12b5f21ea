// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/userjson"
)

// Work joins a consumer group: it calls do for events of that name, from any actor. Each event is
// handled at least once by some node of the group, in any order, at most 16 at a time on a node. An
// event comes again after an error, a crash or 30 s. After Config.Tries errors it becomes a dead letter.
//
// The group gets all events that are published after its first call of Work, also if the queue is not
// available yet. name and group consist of a-z, A-Z, 0-9, '-' and '_'; name has at most
// troupe.MaxEventName bytes. Members of the event's JSON that T lacks are ignored.
//
// Work returns at once, and fails with ErrConfig only. The work ends with Stop.
func Work[T any](q *Queue, group, name string, do func(ctx context.Context, event T) error) error {
	if q == nil {
		return errNilQueue
	}
	return q.broker.Work(group, name, func(ctx context.Context, m *queue.Message) error {
		var event T
		if err := userjson.UnmarshalSeparately(m.Args, m.Proto, &event); err != nil {
			return withoutSecrets(err, reflect.TypeFor[T]())
		}
		return do(ctx, event)
	})
}

// withoutSecrets replaces the error of decoding an event that has secret fields. The error can quote a
// value, and goes to the log and to the dead letter.
func withoutSecrets(err error, event reflect.Type) error {
	var mismatch *json.UnmarshalTypeError
	switch {
	case !show.HasSecrets(event):
		return err
	case errors.As(err, &mismatch):
		member, _, _ := strings.Cut(mismatch.Field, ".") // since Go 1.27, the rest has the keys of secret maps
		return fmt.Errorf("a value in the event's member %q does not fit the type %v", member, mismatch.Type)
	}
	return fmt.Errorf("the event is not valid JSON for the type %v", event)
}

// RemoveGroup deletes a consumer group's subscription to an event, with the events that it has not
// handled. Call it when no node calls Work for them any more; otherwise those events become dead
// letters after Config.KeepEvents. It does nothing if there is no such subscription, and blocks.
func (q *Queue) RemoveGroup(ctx context.Context, group, event string) error {
	_, err := q.broker.RemoveGroup(ctx, group, event)
	return err
}
