// SPDX-License-Identifier: MIT

package systemtest

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/server"
)

func TestUnsafeDefaultsAreFindings(t *testing.T) {
	count := func(cfg account.Config, change func(*server.Config)) int {
		return strings.Count(fmt.Sprint(start(t, cfg, change).Admin().Findings()), "account-settings")
	}
	production := func(cfg *server.Config) { cfg.Proxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")} }
	send := func(context.Context, account.Account, string) error { return nil }
	require.Zero(t, count(account.Config{SendReset: send}, nil))
	require.Equal(t, 1, count(account.Config{SendReset: send}, production))
	require.Zero(t, count(account.Config{SendReset: send, SendConfirm: send}, production))
}
