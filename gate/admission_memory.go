// SPDX-License-Identifier: MIT

// The gate's part in keeping a server within its memory limit.

package gate

import (
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
)

// memoryFull reports whether the node of from has no memory for new logins.
func memoryFull(from troupe.Caller) bool {
	memory, limited := troupe.Service[memlimit.Admission](from)
	return limited && memory.Full()
}

// localSessions implements memlimit.Sessions and memlimit.SessionCounter without adding methods to Cluster.
type localSessions Cluster

func (s *localSessions) HasSession(player troupe.Ref) bool {
	g := (*Cluster)(s).local()
	return g != nil && g.current(player) != nil
}

func (s *localSessions) CountSessions() int {
	g := (*Cluster)(s).local()
	if g == nil {
		return 0
	}
	return g.Sessions()
}
