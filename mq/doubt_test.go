// SPDX-License-Identifier: MIT

package mq

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

// newOldSender starts a world that has processed one message, which its sender still has.
func newOldSender(t *testing.T, partitions int) (*world, *outboxOfOld) {
	w := newWorld(t, Config{}).start().raise(partitions)
	time.Sleep(5 * time.Second)
	old := (&outboxOfOld{w: w}).add("b", "processed")
	old.carryAll()
	time.Sleep(500 * time.Millisecond) // shorter than the interval of the reader's saves
	require.Equal(t, []string{"processed"}, w.saved()["b"])
	return w, old
}

func (w *world) startWithoutFiles() {
	require.NoError(w.t, os.RemoveAll(w.cfg.DataDir))
	w.start().stream()
	time.Sleep(time.Second)
}

// withoutLostList drops the dead letters that only report the loss of the files.
func withoutLostList(dead []DeadLetter) []DeadLetter {
	return slices.DeleteFunc(dead, func(d DeadLetter) bool { return strings.HasPrefix(d.Reason, "lost:") })
}

// requireInDoubt sends the outbox again, and requires that only its first message is a dead letter.
func (o *outboxOfOld) requireInDoubt(want ...string) DeadLetter {
	t := o.w.t
	t.Helper()
	time.Sleep(5 * time.Second)
	o.carryAll()
	time.Sleep(5 * time.Second)
	require.Equal(t, want, o.w.saved()["b"])
	dead := withoutLostList(o.w.dead())
	require.Len(t, dead, 1)
	require.Contains(t, dead[0].Reason, "in doubt")
	require.Equal(t, o.messages[0].Args, dead[0].Args)
	require.Contains(t, fmt.Sprint(errorlog.Of(o.w.node.Logger()).Entries()), "mq: messages are in doubt")
	return dead[0]
}

// TestCrashWithLostFiles: a message that its sender repeats to a new stream is not processed again (M16).
func TestCrashWithLostFiles(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, partitions := range []int{1, 4} {
		t.Run(fmt.Sprint(partitions), func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T) {
				w, old := newOldSender(t, partitions)
				w.crash()
				w.startWithoutFiles()
				w.stop() // the successor does not see the loss itself
				w.start().stream()
				dead := old.add("b", "new").requireInDoubt("processed", "new")

				require.NoError(t, w.queue.SendAgain(t.Context(), dead.Number))
				time.Sleep(5 * time.Second)
				require.Equal(t, []string{"processed", "new", "processed"}, w.saved()["b"], "the operator decides")
			})
		})
	}
}

// TestDoubtBehindFailingMessage: a reader also recognizes the message when it loads it for a delayed receiver.
func TestDoubtBehindFailingMessage(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w, old := newOldSender(t, 1)
		w.crash()
		w.startWithoutFiles()
		w.faults.Store("b: first", handlerFails)
		w.send("a", "b", "first")
		time.Sleep(time.Second)
		old.add("b", "new").carryAll()
		time.Sleep(time.Second)
		w.faults.Clear()
		time.Sleep(time.Minute)
		old.requireInDoubt("processed", "first", "new")
	})
}

// TestCrashWithOldCopy: the same holds if the files are replaced by a backup.
func TestCrashWithOldCopy(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, Config{}).start()
		w.send("a", "c", "")
		time.Sleep(5 * time.Second)
		w.stop()
		backup := filepath.Join(t.TempDir(), "backup")
		require.NoError(t, os.CopyFS(backup, os.DirFS(w.cfg.DataDir)))
		w.start().stream()
		time.Sleep(5 * time.Second)
		old := (&outboxOfOld{w: w}).add("b", "processed")
		old.carryAll()
		time.Sleep(5 * time.Second)
		w.crash()
		require.NoError(t, os.RemoveAll(w.cfg.DataDir))
		require.NoError(t, os.Rename(backup, w.cfg.DataDir))
		w.start().stream()
		time.Sleep(time.Second)
		old.add("b", "new").requireInDoubt("processed", "new")
	})
}

// TestRaiseAfterLostFiles: the message is in doubt although its partition has lost nothing.
func TestRaiseAfterLostFiles(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w, old := newOldSender(t, 1)
		w.crash()
		w.startWithoutFiles()
		w.raise(2)
		old.add("b", "new").requireInDoubt("processed", "new")
	})
}

// TestStoppedReaderLimitsDoubt: a message that was sent after the reader had stopped cannot have been processed.
func TestStoppedReaderLimitsDoubt(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w, old := newOldSender(t, 1)
		w.stop()
		old.add("b", "waited")
		w.startWithoutFiles()
		old.requireInDoubt("processed", "waited")
	})
}

// TestReaderResumesAfterStop: the record of a stop does not hide a message that the next reader delivers just
// before it crashes.
func TestReaderResumesAfterStop(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w, _ := newOldSender(t, 1)
		w.stop()
		w.start().stream()
		time.Sleep(5 * time.Second)
		w.send("a", "b", "last")
		time.Sleep(100 * time.Millisecond) // the sender can be saved from FlushEvery/2 on, which is 500 ms
		box, _ := w.outbox("a")
		require.Len(t, box.Out, 1, "the sender has not saved that the message is stored")
		require.Equal(t, []string{"processed", "last"}, w.saved()["b"])
		w.crash()
		w.startWithoutFiles()
		time.Sleep(10 * time.Second)
		require.Equal(t, []string{"processed", "last"}, w.saved()["b"])
		require.Len(t, withoutLostList(w.dead()), 1)
	})
}

// TestOutageCausesNoDoubt: messages that have waited for servers that return empty are delivered, also if the
// node has crashed during the outage.
func TestOutageCausesNoDoubt(t *testing.T) {
	t.Parallel()
	port := freePorts(t, 1)[0]
	startEmpty := func() *server.Server {
		s, err := startServer(&server.Options{Host: "127.0.0.1", Port: port, StoreDir: t.TempDir()}, &Config{MaxBytes: 1 << 30, SyncLater: true}, slog.Default())
		require.NoError(t, err)
		t.Cleanup(func() { stopServer(s) })
		return s
	}
	s := startEmpty()
	p := newPlace(t, Config{Servers: []string{s.ClientURL()}, requestTimeout: apiTime})
	defer p.stop()
	p.write(1, 2, "a")
	p.want(2, "a")
	stopServer(s)
	p.write(1, 2, "b")
	require.True(t, assertSoon(func() bool {
		readers, err := orm.Find[ReaderData](t.Context(), p.db)
		require.NoError(t, err)
		return slices.ContainsFunc(readers.Items, func(row orm.Found[ReaderData]) bool { return row.Key == mainStream.pauseKey() && row.Data.Read > 0 })
	}))
	p.write(1, 2, "c")
	p.crash()
	p.start()
	startEmpty()
	p.want(2, "a", "b", "c")
	dead, err := p.queue.DeadLetters(t.Context(), 0, 10)
	require.NoError(t, err)
	require.Empty(t, withoutLostList(dead))
}

// twoBackups is a stopped world with two backups of its database. Only in tuesday, b has processed
// the message "2", which its sender still has.
type twoBackups struct {
	*restorable
	monday, tuesday func()
	// oldFiles is a copy of the queue's files from before both backups.
	oldFiles string
}

func newTwoBackups(t *testing.T, partitions int) twoBackups {
	w := twoBackups{restorable: newRestorable(t, Config{}, true), oldFiles: t.TempDir()}
	w.raise(partitions).send("earlier", "b", "0")
	time.Sleep(10 * time.Second)
	w.stop()
	require.NoError(t, os.CopyFS(w.oldFiles, os.DirFS(w.cfg.DataDir)))
	w.open()
	w.send("a", "b", "1")
	time.Sleep(10 * time.Second)
	w.stop()
	w.open()
	time.Sleep(10 * time.Second)
	w.monday = w.backUp() // the reader is paused
	w.send("a", "b", "2")
	time.Sleep(100 * time.Millisecond)
	box, _ := w.outbox("a")
	require.Len(t, box.Out, 1, "the sender has not saved that the message is stored")
	require.Equal(t, []string{"0", "1", "2"}, w.saved()["b"])
	w.tuesday = w.backUp()
	w.stop()
	return w
}

// TestDoubtAfterWrongBackup: a new era gets its doubt from the wrong backup, and the right one has delivered more.
func TestDoubtAfterWrongBackup(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, files := range []string{"no", "old"} {
		for _, partitions := range []int{1, 2} {
			t.Run(fmt.Sprint(files, " files/", partitions), func(t *testing.T) {
				inVirtualTime(t, func(t *testing.T) {
					w := newTwoBackups(t, partitions)
					w.cfg.DataDir = t.TempDir()
					if files == "old" {
						w.cfg.DataDir = w.oldFiles
					}
					w.monday()
					time.Sleep(10 * time.Second)
					w.tuesday()
					time.Sleep(10 * time.Second)
					w.send("a", "b", "3")
					require.Equal(t, []string{"0", "1", "2", "3"}, w.settle("b"))
					dead := withoutLostList(w.dead())
					require.Len(t, dead, 1)
					require.Contains(t, dead[0].Reason, "in doubt")
				})
			})
		}
	}
}

// TestRevivedMessageStaysInDoubt: the wrong backup removes a message before the reader has dead-lettered it.
func TestRevivedMessageStaysInDoubt(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inVirtualTime(t, func(t *testing.T) {
		w := newTwoBackups(t, 1)
		w.cfg.DataDir = t.TempDir()
		w.tuesday()
		time.Sleep(time.Millisecond) // a message from the moment of the start is in doubt too
		w.faults.Store("b: failing", handlerFails)
		w.send("other", "b", "failing")
		time.Sleep(10 * time.Second) // the sender repeats "2", which waits behind the failing message
		require.Empty(t, withoutLostList(w.dead()))
		for range 2 {
			w.monday()
			time.Sleep(10 * time.Second)
			require.NotContains(t, w.reasons(), reasonLostFiles, "a retry would deliver a message that this backup has not sent")
			w.tuesday()
			time.Sleep(10 * time.Second)
			require.Contains(t, w.reasons(), reasonLostFiles)
		}
		require.Equal(t, []string{"0", "1", "2"}, w.settle("b"))
	})
}
