// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

var (
	shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")
	machine    = regexp.MustCompile(`# on (all nodes|n\d)$`)
)

// blocks returns the shell blocks between a heading of a guide and the next heading.
func blocks(t *testing.T, guide, heading string) (list []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "docs", guide))
	require.NoError(t, err)
	_, section, ok := strings.Cut(string(text), "## "+heading+"\n")
	require.True(t, ok, "%s has no heading %q", guide, heading)
	section, _, _ = strings.Cut(section, "\n##")
	for _, m := range shellBlock.FindAllStringSubmatch(section, -1) {
		list = append(list, m[1])
	}
	require.NotEmpty(t, list, "%s has no commands under %q", guide, heading)
	return list
}

// follow types all commands under a heading, and returns their output.
func (f *fleet) follow(guide, heading string) (out string) {
	f.t.Helper()
	for _, block := range blocks(f.t, guide, heading) {
		out += f.run(block)
	}
	return out
}

// run types a block. If it has comments that name machines, each line runs by itself.
func (f *fleet) run(block string) (out string) {
	f.t.Helper()
	steps := []string{block}
	if strings.Contains(block, "# on ") {
		steps = strings.Split(strings.TrimSpace(block), "\n")
	}
	for _, step := range steps {
		text, err := f.try(step, "yes")
		f.t.Logf("%s $ %s\n%s", time.Now().Format(time.TimeOnly), step, text)
		require.NoError(f.t, err)
		out += text
	}
	return out
}

// refused types a command that must fail with this text.
func (f *fleet) refused(command, want string) {
	f.t.Helper()
	out, err := f.try(command, "yes")
	require.Error(f.t, err, out)
	require.Contains(f.t, out, want)
}

// try runs a script whose input is a real terminal, on which the operator types answer.
func (f *fleet) try(script, answer string) (string, error) {
	on := []string{f.anyRunning()}
	if m := machine.FindStringSubmatch(script); m != nil && m[1] == "all nodes" {
		on = f.Names
	} else if m != nil {
		on = m[1:]
	}
	keyboard, terminal := openTerminal(f.t)
	defer keyboard.Close()
	defer terminal.Close()
	_, err := keyboard.WriteString(answer + "\r")
	require.NoError(f.t, err)
	cmd := exec.Command("bash", "-e", "-c", script)
	cmd.Dir, cmd.Stdin, cmd.SysProcAttr = f.Dir, terminal, &syscall.SysProcAttr{Setsid: true, Setctty: true}
	cmd.Env = append(slices.Clone(f.env), "TROUPE_TO="+f.Socket(on[0]), "FLAGS="+strings.Join(f.Flags(on[0]), " "), "MACHINES="+strings.Join(on, " "))
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func openTerminal(t *testing.T) (keyboard, terminal *os.File) {
	keyboard, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	require.NoError(t, unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(keyboard.Fd()), unix.TIOCGPTN)
	require.NoError(t, err)
	terminal, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	return keyboard, terminal
}

// The fleet stands in for systemd and Kubernetes: its systemctl and kubectl forward their
// arguments to the test, which starts and stops the processes.

const managerEnv = "PROCEDURES_MANAGER"

type managerCall struct {
	Args, Machines []string
	Input          string
}

func forward(program string) (status int) {
	call := managerCall{Args: append([]string{program}, os.Args[1:]...), Machines: strings.Fields(os.Getenv("MACHINES"))}
	if os.Args[len(os.Args)-1] == "-" {
		input, _ := io.ReadAll(os.Stdin) // the test fails if something is missing
		call.Input = string(input)
	}
	body, _ := json.Marshal(call) // only strings
	r, err := http.Post(os.Getenv(managerEnv), "application/json", bytes.NewReader(body))
	if err != nil {
		fmt.Println(err)
		return 1
	}
	defer r.Body.Close()
	if _, err := io.Copy(os.Stdout, r.Body); err != nil || r.StatusCode != http.StatusOK {
		return 1
	}
	return 0
}

func (f *fleet) serveManager() (url string) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var call managerCall
		var out []byte
		err := json.NewDecoder(r.Body).Decode(&call)
		if err == nil {
			out, err = f.manage(call)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusConflict)
		}
		w.Write(out)
	}))
	f.t.Cleanup(s.Close)
	return s.URL
}

var (
	addedArgument = regexp.MustCompile(`/args/-", "value": "(.*?)"`)
	claimedVolume = regexp.MustCompile(`"claimName": "data-(.*?)"`)
)

// scale launches the pods of the StatefulSet, and stops the others.
func (f *fleet) scale(first, replicas int) (err error) {
	f.pods = f.Names[first : first+replicas]
	f.signal(syscall.SIGTERM, slices.Concat(f.Names[:first], f.Names[first+replicas:])...)
	for _, name := range f.pods {
		err = errors.Join(err, f.Launch(name))
	}
	return err
}

func (f *fleet) manage(call managerCall) (out []byte, err error) {
	line, last := strings.Join(call.Args, " "), call.Args[len(call.Args)-1]
	is := func(prefixes ...string) bool {
		return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(line, p) })
	}
	switch {
	case is("systemctl stop mygame"):
		f.signal(syscall.SIGTERM, call.Machines...)
	case is("systemctl restart mygame"):
		f.signal(syscall.SIGTERM, call.Machines...)
		fallthrough
	case is("systemctl start mygame"):
		err = f.TryUp(call.Machines...)
	case is("kubectl exec ") && call.Args[4] == "mygame":
		return f.On(call.Args[2], f.command(call.Args[5:]...)).CombinedOutput()
	case is("kubectl delete pvc data-"):
		err = os.RemoveAll(f.DataDir(strings.TrimPrefix(call.Args[3], "data-")))
	case is("kubectl delete pod "):
		f.signal(syscall.SIGTERM, last)
		if slices.Contains(f.pods, last) {
			err = f.Launch(last)
		}
	case is("kubectl scale statefulset game "):
		replicas, err := strconv.Atoi(strings.TrimPrefix(last, "--replicas="))
		return nil, errors.Join(err, f.scale(0, replicas))
	case is("kubectl patch statefulset game "):
		var patch struct {
			Spec struct {
				Replicas int
				Ordinals struct{ Start int }
			}
		}
		err = json.Unmarshal([]byte(last), &patch)
		return nil, errors.Join(err, f.scale(patch.Spec.Ordinals.Start, patch.Spec.Replicas))
	case is("kubectl get statefulset game -o jsonpath={.spec.replicas}"):
		return fmt.Append(nil, len(f.pods)), nil
	case is("kubectl wait --for=condition=Ready "):
		err = f.Ready(call.Args[5:]...)
	case is("kubectl patch --local "):
		return []byte(last), nil
	case is("kubectl create -f -"): // a pod with the volume and the arguments that the patch adds
		args := f.Flags(claimedVolume.FindStringSubmatch(call.Input)[1])
		for _, m := range addedArgument.FindAllStringSubmatch(call.Input, -1) {
			args = append(args, m[1])
		}
		cmd := f.command(args...)
		cmd.Dir = f.Dir
		return cmd.CombinedOutput()
	case is("kubectl create secret ", "kubectl apply ", "kubectl wait ", "kubectl delete node ", "kubectl get statefulset ", "kubectl logs "):
	default:
		err = fmt.Errorf("the test does not know %q", line)
	}
	return nil, err
}
