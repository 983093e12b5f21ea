// SPDX-License-Identifier: MIT

package metastore

import (
	"bytes"
	"runtime/debug"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// TestSessionGrantedWhileClosing: a session whose grant crosses Close does not begin. Nobody
// would wait for its goroutines.
func TestSessionGrantedWhileClosing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		begun, granted := time.Now(), make(chan struct{})
		n := c.open(Config{ID: "late", Seeds: []string{"n1"}, Clock: func() int64 {
			if bytes.Contains(debug.Stack(), []byte("(*Node).startSession(")) {
				close(granted)
				time.Sleep(200 * time.Millisecond)
			}
			return int64(time.Since(begun)) + 1
		}})
		c.ready()
		ended := make(chan error)
		go func() {
			_, err := n.OpenSession(t.Context(), core.Info{})
			ended <- err
		}()
		<-granted
		time.Sleep(100 * time.Millisecond) // the grant is applied here
		c.stop("late")
		require.ErrorIs(t, <-ended, ErrClosed)
		require.Nil(t, n.session.Load())
	})
}
