// SPDX-License-Identifier: MIT

package cases

import (
	"time"

	"github.com/troupe-go/troupe/bench/compare"
)

// accountCases are about logins. peers/account has the work.
func accountCases() (all []compare.Case) {
	for _, way := range []struct {
		name, about string
		n           int
	}{
		{"token", "a device with a token", 4000},
		{"guest", "a new guest", 1000},
		{"password", "a password with the default cost", 100},
		{"oidc", "an ID token with RS256", 1000},
		{"ticket", "a ticket that the game's function accepts at once", 1000},
	} {
		all = append(all, compare.Case{
			Name: "account/" + way.name, N: way.n, SmokeN: 4, Runs: 3, MaxRounds: 3, Long: true, Timeout: 3 * time.Minute,
			Contenders: []compare.Contender{{Name: compare.Ours, Program: "account"}},
			About: "logins of 32 clients over HTTP until they have a gateway's token, each as " + way.about +
				"; the server has the embedded store, and is in the clients' process. cpu_us is the CPU time of each login",
		})
	}
	return all
}
