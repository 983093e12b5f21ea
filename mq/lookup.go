// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// lookUpEvery is how often lookUpStream repeats an unanswered request.
const lookUpEvery = 500 * time.Millisecond

// lookUpStream is js.Stream, but returns soon after an election: NATS drops the requests for a stream
// without a leader. Earlier requests stay open, because the server may only be slow.
func lookUpStream(ctx context.Context, js jetstream.JetStream, name string) (jetstream.Stream, error) {
	type response struct {
		stream jetstream.Stream
		err    error
	}
	var requests sync.WaitGroup
	defer requests.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	first := make(chan response, 1)
	for {
		requests.Go(func() {
			s, err := js.Stream(ctx, name)
			select {
			case first <- response{s, err}:
			default:
			}
		})
		select {
		case r := <-first:
			return r.stream, r.err
		case <-time.After(lookUpEvery):
		}
	}
}
