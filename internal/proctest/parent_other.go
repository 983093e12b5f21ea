// SPDX-License-Identifier: MIT

//go:build !linux

package proctest

import "os/exec"

func endWithParent(*exec.Cmd) {}
