// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"strings"
	"time"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/queue"
)

// Status describes the pending messages of the partitions on one node. With one partition, the node that
// runs it knows all of the cluster. The queue's page adds up the nodes.
type Status struct {
	// Reader is the name of this node if it runs a partition. Otherwise all fields are zero.
	Reader string `json:"reader"`
	// Waiting is how many messages are stored and not done. Oldest is when the first of them was stored.
	// Parked is how many of them have waited so long that only the database has them.
	Waiting int       `json:"waiting"`
	Parked  int       `json:"parked"`
	Oldest  time.Time `json:"oldest,omitzero"`
	// InTrouble is the number of delayed receivers, and Troubles lists the first 100.
	InTrouble int       `json:"inTrouble"`
	Troubles  []Trouble `json:"troubles"`
}

// Trouble is a receiver whose messages are delayed because it is slow, fails or cannot be activated.
type Trouble struct {
	Actor  string    `json:"actor"`
	Since  time.Time `json:"since"`
	Reason string    `json:"reason"` // the last error; empty if it is only slow
	Tries  int       `json:"tries"`
}

// Status returns the pending messages. It does not block.
func (q *Queue) Status(context.Context) Status { return statusOf(q.broker.Status()) }

func statusOf(s queue.Status) Status {
	status := Status{Reader: strings.Join(s.Nodes, ", "), Waiting: s.Waiting, Parked: s.Parked, InTrouble: s.Delayed}
	if s.Oldest != 0 {
		status.Oldest = time.UnixMicro(s.Oldest)
	}
	for _, t := range s.Troubles {
		status.Troubles = append(status.Troubles, Trouble{admin.FormatRef(t.To), time.UnixMicro(t.Since), t.Reason, t.Tries})
	}
	return status
}

// Overview is the state of the queue, as its page shows it.
type Overview struct {
	Status
	// Ready reports that all partitions have responded. Otherwise Trouble has the cause, and the counts are lower bounds.
	Ready   bool   `json:"ready"`
	Trouble string `json:"trouble,omitempty"`
	// Dead is the number of dead letters.
	Dead uint64 `json:"dead"`
	// Partitions is the number of partitions.
	Partitions int `json:"partitions"`
}

func (q *Queue) overview(ctx context.Context) Overview {
	all := q.broker.Overview(ctx)
	o := Overview{Status: statusOf(all.Status), Ready: all.Err == nil, Dead: uint64(max(all.Dead, 0)), Partitions: all.Partitions}
	if all.Err != nil {
		o.Trouble = all.Err.Error()
	}
	return o
}
