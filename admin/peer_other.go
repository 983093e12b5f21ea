// SPDX-License-Identifier: MIT

//go:build !linux

package admin

import (
	"net"
	"os/user"
)

// userOf returns the user of this process, because no other user can open its socket.
func userOf(net.Conn) string {
	if u, err := user.Current(); err == nil {
		return u.Username
	}
	return "unknown"
}
