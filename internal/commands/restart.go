// SPDX-License-Identifier: MIT

package commands

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"time"

	"github.com/troupe-go/troupe/internal/adminclient"
	"github.com/troupe-go/troupe/internal/sleep"
)

// RestartCheck is the response to GET check-restart.
type RestartCheck struct {
	// Ready reports that the cluster has recovered from the last restart. Otherwise Text has the reasons.
	Ready bool   `json:"ready"`
	Text  string `json:"text"`
}

func checkRestart(fs *flag.FlagSet) Func {
	wait := fs.Duration("wait", 5*time.Minute, "longest `duration` to wait for the cluster; 0 checks once (default 5m)")
	return online(func(ctx context.Context, c *call) error { return awaitRecovery(ctx, c, *wait) })(fs)
}

func awaitRecovery(ctx context.Context, c *call, wait time.Duration) error {
	deadline, printed := time.Now().Add(wait), ""
	for {
		var check RestartCheck
		var network *net.OpError
		err := c.Ask(ctx, base+"/check-restart", nil, &check)
		expired := !time.Now().Before(deadline)
		switch {
		case errors.As(err, &network) && !expired: // the node may be starting
			check.Text = network.Error()
		case err != nil:
			return err
		case check.Ready:
			return c.report(check.Text)
		case expired:
			return fmt.Errorf("do not stop another node: %s", adminclient.Clean(check.Text))
		}
		if check.Text != printed && !c.json {
			printed = check.Text
			fmt.Fprintln(c.Out, "Waiting:", adminclient.Clean(printed))
		}
		if !sleep.For(ctx, time.Second) {
			return ctx.Err()
		}
	}
}
