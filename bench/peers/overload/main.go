// SPDX-License-Identifier: MIT

// Overload floods a cluster in another process for the comparison: see cases.Overload.
package main

import "github.com/troupe-go/troupe/bench/cases"

func main() { cases.Serve(cases.Overload()) }
