// SPDX-License-Identifier: MIT

// Package clustertest holds the black-box tests of package troupe and their fixtures.
//
// The tests use only the public API. Most of them run a cluster in virtual time; see InCluster.
// The fixtures are in non-test files because cluster_hooks_test.go in the repository root also
// uses them. Only tests may import this package: it registers the -cluster.* flags.
package clustertest
