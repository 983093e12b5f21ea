// SPDX-License-Identifier: MIT

package server

import (
	"bytes"
	"fmt"
	"io"
	"sync"
	"time"
)

// outputTimeout is how long a write to the process's output may take before lines are dropped.
const outputTimeout = time.Second

// boundedWriter keeps an output that is not read, such as a full pipe or a terminal after Ctrl-S,
// from blocking the goroutines that log. After one write has passed outputTimeout, further writes
// are dropped until it completes, and the next line reports their number.
type boundedWriter struct {
	to io.Writer

	mu      sync.Mutex
	stalled chan error // the result of the write that timed out; its goroutine ends with that write
	dropped int
}

func (w *boundedWriter) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stalled != nil && len(w.stalled) == 0 {
		w.dropped++
		return len(p), nil
	}
	text := bytes.Clone(p)
	if w.dropped > 0 {
		text = fmt.Appendf(nil, "server: %d lines were dropped, because the output was not read\n%s", w.dropped, p)
	}
	w.stalled, w.dropped = nil, 0
	result := make(chan error, 1)
	go func() {
		_, err := w.to.Write(text)
		result <- err
	}()
	timeout := time.NewTimer(outputTimeout)
	defer timeout.Stop()
	select {
	case err := <-result:
		if err != nil {
			return 0, err
		}
	case <-timeout.C:
		w.stalled = result
	}
	return len(p), nil
}
