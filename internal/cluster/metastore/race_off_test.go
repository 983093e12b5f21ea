// SPDX-License-Identifier: MIT

//go:build !race

package metastore

const raceEnabled = false
