// SPDX-License-Identifier: MIT

package compare

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
)

// Pin keeps this process, and those that it starts from now on, to one processor, as if the
// machine had no other. That needs taskset and two processors.
func Pin(core int) (done bool) {
	if _, err := exec.LookPath("taskset"); err != nil || runtime.NumCPU() < 2 {
		return false
	}
	runtime.GOMAXPROCS(1)
	out, err := exec.Command("taskset", "-a", "-c", "-p", strconv.Itoa(core), strconv.Itoa(os.Getpid())).CombinedOutput()
	if err != nil {
		panic(fmt.Sprintf("taskset: %v: %s", err, out))
	}
	return true
}
