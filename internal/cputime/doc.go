// SPDX-License-Identifier: MIT

// Package cputime reads the CPU time of the process, and how often a quota has stopped it.
package cputime
