// SPDX-License-Identifier: MIT

package remote

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
)

// outboxRows returns a row for each pending message of an orm.Outbox. It returns nil for other values, and for
// an outbox that the server has truncated.
func outboxRows(name string, value json.RawMessage) (rows [][]string) {
	var outbox struct {
		Due, SentAt *int64
		Out         []struct {
			Number uint64
			To     troupe.Ref
			Method string
			At     int64 // Unix microseconds
		}
	}
	if json.Unmarshal(value, &outbox) != nil || outbox.Due == nil || outbox.SentAt == nil || outbox.Out == nil {
		return nil
	}
	if len(outbox.Out) == 0 {
		return [][]string{{name, "nothing pending"}}
	}
	for _, m := range outbox.Out {
		var text string
		switch {
		case m.To.Kind == "":
			text = "event " + m.Method
		case m.Number == 0:
			text = fmt.Sprintf("reminder %s to %s", m.Method, m.To)
		default:
			text = fmt.Sprintf("message %s to %s", m.Method, m.To)
		}
		if m.At != 0 {
			text += ", " + time.UnixMicro(m.At).UTC().Format(historyTime) + " UTC"
		}
		rows = append(rows, []string{name, text})
	}
	return rows
}
