// SPDX-License-Identifier: MIT

// Package hosts tests a cluster on separate hosts with names, firewalls and a replicated PostgreSQL.
// Each host is a network namespace. The tests take minutes, and need root, iproute2 and nftables.
// They run only with the flag -hosts:
//
//	go test -timeout 30m ./chaos/hosts -hosts
package hosts
