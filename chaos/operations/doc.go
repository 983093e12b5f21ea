// SPDX-License-Identifier: MIT

// Package operations tests what operators see of a cluster of real processes: the log, the
// console's findings, and the alerts of a real Prometheus. The tests are long, and need
// TROUPE_TEST_POSTGRES and the program prometheus.
package operations
