// SPDX-License-Identifier: MIT

// Reuse runs a check only if something that it read in its last passing run has changed.
//
//	reuse test [arguments of go test]    decides for each package
//	reuse run COMMAND [ARGUMENT...]      decides for the whole command
//
// A check does not declare its inputs. Reuse traces the files that the check and all its child
// processes access, and stores their states in a record in the checkout's tmp/cache. A record also
// belongs to one configuration: the Go settings, the environment, the user and the versions of the
// database servers. Where the kernel cannot trace, reuse runs the command as it is.
//
// A check that reads git's history depends on every commit. If only a part of the history matters, its
// caller puts a digest of that part in TROUPE_GIT_HISTORY, and the files in .git are then no inputs.
//
// A traced command must not call reuse again, because Linux allows one tracer for each process.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

func main() {
	err := dispatch(os.Args[1:])
	if err == nil {
		return
	}
	// A command that has failed has printed the reason itself.
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() > 0 {
		os.Exit(exit.ExitCode())
	}
	report("%v", err)
	os.Exit(1)
}

func dispatch(args []string) error {
	if len(args) >= 2 {
		switch args[0] {
		case "run":
			return runCommand(args[1:])
		case "test":
			return runGoTest(args[1:])
		case testBinaryMode:
			return runTestBinary(args[1], args[2:])
		case traceeMode:
			return becomeTracee(args[1:])
		}
	}
	return errors.New("usage: reuse test [arguments of go test], or reuse run COMMAND [ARGUMENT...]")
}

// runCommand runs a command, unless its record is still valid.
func runCommand(command []string) error {
	c, err := findCheckout()
	if err != nil {
		return err
	}
	configuration, err := currentConfiguration()
	if err != nil {
		report("cannot reuse results: %v", err)
		return attach(command).Run()
	}
	name := c.relative(c.dir) + ": " + strings.ReplaceAll(strings.Join(command, " "), c.root+"/", "")
	file := c.recordFile(commandRecords, name)
	passed, err := c.validRecord(file)
	if err != nil {
		return err
	}
	if passed != nil && passed.Configuration == configuration {
		fmt.Println("reused:", name) // .ci/stages counts these lines
		return nil
	}
	fmt.Println("running:", name)
	_, err = c.runAndRecord(command, record{Name: name, Configuration: configuration}, file)
	return err
}

// attach returns a command with the standard streams of this process.
func attach(command []string) *exec.Cmd {
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	return cmd
}

func report(format string, args ...any) {
	fmt.Fprintf(os.Stderr, "reuse: "+format+"\n", args...)
}
