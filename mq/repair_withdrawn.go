// SPDX-License-Identifier: MIT

// Dead letters of programs' messages that a repair withdraws, because its backup has those messages (M10). A backup
// from the time in which such a dead letter existed has neither the message nor its effect, and so needs it again.

package mq

import (
	"context"
	"fmt"

	"github.com/nats-io/nats.go"
)

// withdrawnPrefix precedes the subject of a dead letter in the history.
func (s *stream) withdrawnPrefix() string { return s.name + historySuffix + ".withdrawn." }

// withdraw discards the dead letter that an earlier repair has made of a message. The history keeps it if it is in doubt.
func (p *repair) withdraw(ctx context.Context, seq uint64) error {
	dead := p.dead[seq]
	delete(p.dead, seq)
	old, err := p.s.get(ctx, p.s.dead, dead.number)
	if old == nil {
		return err
	}
	if old.Header.Get(headerReason) == reasonSentLater {
		kept := &nats.Msg{Subject: p.s.withdrawnPrefix() + old.Subject, Data: old.Data, Header: nats.Header{
			headerWithdrawn: {fmt.Sprint(p.s.era, seq, dead.repair, p.last)}, headerFrom: {old.Header.Get(headerFrom)},
		}}
		if isJSON(old.Header) {
			kept.Header.Set(headerType, typeJSON)
		}
		request, cancel := context.WithTimeout(ctx, p.s.timeout)
		defer cancel()
		if err := p.r.inHistory(ctx, p.s, func() error { _, err := p.s.publish(request, kept); return err }); err != nil {
			return err
		}
	}
	return p.r.q.ThrowAway(ctx, dead.number)
}

// listWithdrawn stores the dead letters again that existed at the backup, and that a later repair has withdrawn.
func (p *repair) listWithdrawn(ctx context.Context) error {
	history, err := p.s.auxiliary(ctx, historySuffix, false)
	if history == nil {
		return err
	}
	prefix := p.s.withdrawnPrefix()
	for from := uint64(0); ; {
		m, err := p.s.nextIn(ctx, history, prefix+">", from)
		if m == nil {
			return err
		}
		from = m.Sequence + 1
		var era, seq, listed, withdrawn uint64
		if _, err := fmt.Sscan(m.Header.Get(headerWithdrawn), &era, &seq, &listed, &withdrawn); err != nil {
			return err
		}
		existed := era == p.s.era && !p.precedes(listed) && p.precedes(withdrawn)
		if _, isDead := p.dead[seq]; isDead || !existed {
			continue
		}
		to, method, _ := parseDead(m.Subject[len(prefix):]) // an invalid message has no receiver
		dead := deadLetter{
			to: to, method: method, args: m.Data, json: isJSON(m.Header), from: m.Header.Get(headerFrom),
			why: reasonSentLater, id: fmt.Sprint(era, "-", seq), repair: p.last,
		}
		p.dead[seq], p.examined[seq] = deadRef{}, true
		p.external++
		if err := p.write(func() error { return p.r.q.addDeadLetter(ctx, p.s, dead) }); err != nil {
			return err
		}
	}
}
