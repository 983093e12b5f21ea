// SPDX-License-Identifier: MIT

package frame

import (
	"bytes"
	"reflect"
	"testing"
)

// FuzzMessageFrame: any bytes parse or are refused, what parses encodes to a
// frame that parses to the same, and nothing is allocated beyond the input.
func FuzzMessageFrame(f *testing.F) {
	f.Add((&Message{Kind: 7, ID: 1, Method: 3, Args: []byte("x")}).AppendHead(nil)[1:])
	f.Add((&Message{
		Kind: 7, Name: "key", Method: -3, Epoch: 9, Hops: 2, Call: 5, Budget: 100,
		From: Ref{Kind: 1, Name: "n"}, FromEpoch: 4, Chain: []Ref{{1, 2, ""}, {2, 0, "z"}},
		Trace: &Trace{Flags: 1},
	}).AppendHead(nil)[1:])
	f.Add((&Message{Kind: 7, Hops: 2, Way: 6, Via: 5, Path: "12345678", From: Ref{Kind: 1, ID: 1}, FromEpoch: 4, FromSession: 3}).AppendHead(nil)[1:])
	f.Add((&Message{Kind: 7, ID: 1, Method: 3, Client: true}).AppendHead(nil)[1:])
	f.Add((&Message{Kind: 7, Hops: 2, Call: 5, Async: true, From: Ref{Kind: 1, ID: 1}, FromSession: 3}).AppendHead(nil)[1:])
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff})
	f.Add([]byte("D00000000000000000")) // a sender without a kind, and its session
	f.Fuzz(func(t *testing.T, b []byte) {
		var m Message
		if ParseMessage(b, &m) != nil {
			return
		}
		if len(m.Chain) > MaxChain || len(m.Name) > len(b) || len(m.Args) > len(b) {
			t.Fatalf("more came out than went in: %+v", m)
		}
		var again Message
		if err := ParseMessage(append(m.AppendHead(nil)[1:], m.Args...), &again); err != nil {
			t.Fatalf("%v does not parse again: %v", m, err)
		}
		if len(m.Args) == 0 && len(again.Args) == 0 {
			m.Args, again.Args = nil, nil
		}
		if !reflect.DeepEqual(m, again) {
			t.Fatalf("%+v became %+v", m, again)
		}
	})
}

// FuzzReplyFrame is FuzzMessageFrame for replies.
func FuzzReplyFrame(f *testing.F) {
	f.Add((&Reply{Status: ReplyOK, Call: 1 << 33, Epoch: 7}).AppendHead(nil)[1:])
	f.Add(append((&Reply{Status: ReplyFailed, Call: 1}).AppendHead(nil)[1:], "text"...))
	f.Add(append((&Reply{Status: ReplyLater, Call: 1}).AppendHead(nil)[1:], 50))
	f.Fuzz(func(t *testing.T, b []byte) {
		var p Reply
		if ParseReply(b, &p) != nil {
			return
		}
		var again Reply
		if err := ParseReply(append(p.AppendHead(nil)[1:], p.Rest...), &again); err != nil {
			t.Fatal(err)
		}
		if p.Status != again.Status || p.Call != again.Call || p.Epoch != again.Epoch || !bytes.Equal(p.Rest, again.Rest) {
			t.Fatalf("%+v became %+v", p, again)
		}
	})
}

// FuzzFanOutFrame is FuzzMessageFrame for a message with several receivers.
func FuzzFanOutFrame(f *testing.F) {
	receivers := Receiver{Ref{Kind: 7, Name: "key"}, 3, 4}.Append(Receiver{Ref{Kind: 8, ID: -1}, 5, 6}.Append(nil))
	f.Add(append(AppendFanOutHead(nil, 2, receivers, &Message{Method: -1, Hops: 1})[1:], "body"...))
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1})
	messages := func(f FanOut) (all []Message) {
		for m := range f.Messages {
			all = append(all, *m)
		}
		return all
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		parsed, err := ParseFanOut(b)
		if err != nil {
			return
		}
		var receivers []byte
		for _, m := range messages(parsed) {
			receivers = Receiver{Ref{m.Kind, m.ID, m.Name}, m.Epoch, m.Way}.Append(receivers)
		}
		again, err := ParseFanOut(append(AppendFanOutHead(nil, parsed.Count, receivers, &parsed.Message)[1:], parsed.Message.Args...))
		if err != nil || !reflect.DeepEqual(messages(parsed), messages(again)) {
			t.Fatalf("%+v became %+v, %v", parsed, again, err)
		}
	})
}
