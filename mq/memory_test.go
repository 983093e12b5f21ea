// SPDX-License-Identifier: MIT

package mq

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestDeliveryWhileMemoryIsLow has a memory that stays too full for wakeups, and has room for loads.
func TestDeliveryWhileMemoryIsLow(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	const receivers, pause = 200, 2 * time.Minute
	for name, send := range map[string]func(w *world, to string){
		"messages": func(w *world, to string) { w.send("sender", to, "1") },
		"reminders": func(w *world, to string) {
			_, err := troupe.Invoke(w.t.Context(), troupe.HandleOf(w.node, troupe.Name(w.kind, to)), ledgerSend, entry{To: to, Text: "1", Delay: pause})
			require.NoError(w.t, err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T) {
				w := newWorld(t, Config{}).start()
				w.stream()
				troupe.Provide(w.node, memlimit.NewPacer(100<<20, 65<<20))
				for i := range receivers {
					send(w, fmt.Sprint("offline", i))
				}
				if name == "reminders" {
					time.Sleep(pause)
				}
				time.Sleep(2 * time.Second)
				require.Less(t, w.node.Active(w.kind), receivers*3/4)

				w.send("online", "online", "1")
				time.Sleep(time.Second)
				require.Equal(t, []string{"1"}, w.saved()["online"], "an active actor does not wait")

				time.Sleep(time.Minute)
				saved := w.saved()
				for i := range receivers {
					require.Equal(t, []string{"1"}, saved[fmt.Sprint("offline", i)])
				}
				require.NotContains(t, w.log.String(), "failed")
			})
		})
	}
}
