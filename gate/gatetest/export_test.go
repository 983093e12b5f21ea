// SPDX-License-Identifier: MIT

package gatetest

// CutConnections is Cut, except that the lanes still work.
func (l *Link) CutConnections() {
	l.c.sockets.mu.Lock()
	defer l.c.sockets.mu.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.path++
	for _, s := range l.c.sockets.clients {
		s.path = l.path
	}
}
