// SPDX-License-Identifier: MIT

package cases

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"github.com/troupe-go/troupe/bench/compare"
	"golang.org/x/sys/unix"
)

// newNamespace makes a namespace and runs ip in it, once for each command.
func newNamespace(b *compare.B, commands ...string) *namespace {
	n := new(namespace)
	compare.Must(onOwnThread(func() (err error) {
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			return fmt.Errorf("make a network namespace, which needs root: %w", err)
		}
		if n.handle, err = os.Open("/proc/thread-self/ns/net"); err != nil {
			return err
		}
		if n.tun, err = openTun("tun0"); err != nil {
			return err
		}
		for _, args := range append([]string{"link set lo up", "link set tun0 up mtu 1400 txqueuelen 10000"}, commands...) {
			if out, err := exec.CommandContext(b.Context, "ip", strings.Fields(args)...).CombinedOutput(); err != nil {
				return fmt.Errorf("ip %s: %w: %s", args, err, out)
			}
		}
		return nil
	}))
	b.Cleanup(func() { _, _ = n.tun.Close(), n.handle.Close() })
	return n
}

func openTun(name string) (*os.File, error) {
	request, err := unix.NewIfreq(name)
	if err != nil {
		return nil, err
	}
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, fmt.Errorf("open /dev/net/tun: %w", err)
	}
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, request); err != nil {
		_ = unix.Close(fd)
		return nil, fmt.Errorf("make %s: %w", name, err)
	}
	return os.NewFile(uintptr(fd), name), nil
}

// do runs f in the namespace. The sockets that f opens stay there.
func (n *namespace) do(f func() error) error {
	return onOwnThread(func() error {
		if err := unix.Setns(int(n.handle.Fd()), unix.CLONE_NEWNET); err != nil {
			return err
		}
		return f()
	})
}

// onOwnThread runs f on a thread that ends with it.
func onOwnThread(f func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread()
		done <- f()
	}()
	return <-done
}
