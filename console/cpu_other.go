// SPDX-License-Identifier: MIT

//go:build !unix

package console

import "time"

func processorTime() (time.Duration, bool) { return 0, false }
