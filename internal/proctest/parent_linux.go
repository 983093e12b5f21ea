// SPDX-License-Identifier: MIT

package proctest

import (
	"cmp"
	"os/exec"
	"syscall"
)

// endWithParent covers the ends that run no cleanup, such as the timeout of go test.
func endWithParent(cmd *exec.Cmd) {
	cmd.SysProcAttr = cmp.Or(cmd.SysProcAttr, &syscall.SysProcAttr{})
	cmd.SysProcAttr.Pdeathsig = syscall.SIGKILL
}
