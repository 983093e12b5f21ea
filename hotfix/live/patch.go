// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

package live

/*
#include "text.h"
*/
import "C"

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"unsafe"
)

// state is what the first bytes of a function are.
type state uint8

const (
	untouched state = iota
	trapped         // a trap, and four bytes of its own
	jumping         // a jump
)

// jumpSize is that of a jump by 32 bits. Functions begin every 32 bytes, so there is room.
const (
	jumpSize  = 5
	alignment = 32
	pageSize  = 4096
	trapByte  = 0xCC // INT3
	jumpByte  = 0xE9 // JMP rel32
)

// place is a function whose first bytes may change.
type place struct {
	at    uintptr
	end   uintptr // of what HF2 is about
	own   [jumpSize]byte
	jump  [jumpSize]byte
	to    *uint64 // where the jump leads: eight aligned bytes, so one store switches it
	state state
}

var (
	places = make(map[uintptr]*place)
	routes int // in use of hotfix_routes
	ready  bool
)

// pointer makes a pointer of an address of code, which the garbage collector does not know.
func pointer(at uintptr) unsafe.Pointer { return *(*unsafe.Pointer)(unsafe.Pointer(&at)) }

func code(at uintptr, n int) []byte { return unsafe.Slice((*byte)(pointer(at)), n) }

// Check returns an error if this process cannot change its code: the system forbids it, or a debugger
// would intercept the traps. It returns ErrUnsupported for a program that cannot load plugins.
// It changes nothing.
func Check() error {
	mu.Lock()
	defer mu.Unlock()
	if C.hotfix_glibc() == 0 {
		return fmt.Errorf("%w: this program is not linked with glibc", ErrUnsupported)
	}
	if program.find(runtime.FuncForPC(probed).Name()) == 0 {
		return fmt.Errorf("%w: the dynamic loader does not find its functions, as in a statically linked program", ErrUnsupported)
	}
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return fmt.Errorf("hotfix: %w", err)
	}
	for line := range strings.Lines(string(status)) {
		if pid, ok := strings.CutPrefix(line, "TracerPid:"); ok && strings.TrimSpace(pid) != "0" {
			return fmt.Errorf("hotfix: a debugger is attached to this process (%s)", strings.TrimSpace(pid))
		}
	}
	at := probed
	if err := protect([]uintptr{at &^ (pageSize - 1)}, syscall.PROT_READ|syscall.PROT_WRITE|syscall.PROT_EXEC); err != nil {
		return fmt.Errorf("hotfix: the system forbids this process to change its code (MemoryDenyWriteExecute, SELinux): %w", err)
	}
	return protect([]uintptr{at &^ (pageSize - 1)}, syscall.PROT_READ|syscall.PROT_EXEC)
}

// probed is in a page of code that Check tries.
var probed = funcAddress(checked)

func checked() {}

func funcAddress(f func()) uintptr { return **(**uintptr)(unsafe.Pointer(&f)) }

const (
	sysMembarrier     = 324
	barrierSyncCore   = 1 << 5
	barrierRegister   = 1 << 6
	mapFixedNoReplace = 0x100000
)

// begin installs the handler of traps, once.
func begin() error {
	if ready {
		return nil
	}
	if _, _, err := syscall.RawSyscall(sysMembarrier, barrierRegister, 0, 0); err != 0 {
		return fmt.Errorf("hotfix: the membarrier system call failed: %w", err)
	}
	if err := C.hotfix_listen(); err != 0 {
		return fmt.Errorf("hotfix: %w", syscall.Errno(err))
	}
	ready = true
	return nil
}

// barrier returns when every core has taken notice of what was written (HF1).
func barrier() error {
	if _, _, err := syscall.RawSyscall(sysMembarrier, barrierSyncCore, 0, 0); err != 0 {
		return fmt.Errorf("hotfix: barrier: %w", err)
	}
	return nil
}

// protect changes what may be done with pages. The system calls are raw: see HF7.
func protect(pages []uintptr, rights uintptr) error {
	for _, page := range pages {
		if _, _, err := syscall.RawSyscall(syscall.SYS_MPROTECT, page, pageSize, rights); err != 0 {
			return err
		}
	}
	return nil
}

// write lets fn change the code of places, which is writable only meanwhile.
func write(ps []*place, fn func() error) (err error) {
	var pages []uintptr
	for _, p := range ps {
		pages = append(pages, p.at&^(pageSize-1), (p.at+jumpSize-1)&^(pageSize-1))
	}
	slices.Sort(pages)
	pages = slices.Compact(pages)
	defer func() { err = errors.Join(err, protect(pages, syscall.PROT_READ|syscall.PROT_EXEC)) }()
	if err := protect(pages, syscall.PROT_READ|syscall.PROT_WRITE|syscall.PROT_EXEC); err != nil {
		return fmt.Errorf("hotfix: code cannot be changed: %w", err)
	}
	return fn()
}

// placeAt returns the place of the function that begins at the address.
func placeAt(at uintptr) (*place, error) {
	if p := places[at]; p != nil {
		return p, nil
	}
	f := runtime.FuncForPC(at)
	if f == nil || f.Entry() != at || at%alignment != 0 {
		return nil, errors.New("no Go function begins at this address")
	}
	const most = int(C.HOTFIX_ROUTES) / 2
	if len(places) >= most {
		return nil, errors.New("too many functions were changed: restart this process")
	}
	p := &place{at: at}
	copy(p.own[:], code(at, jumpSize))
	p.end = p.danger(f)
	if err := p.connect(); err != nil {
		return nil, err
	}
	places[at] = p
	return p, nil
}

// stackChecks are how functions begin that look at their stack first: those may wait within
// calls, but do not come back to that look by themselves.
var stackChecks = [][]byte{
	{0x49, 0x3B, 0x66, 0x10}, // CMPQ SP, 16(R14)
	{0x4C, 0x8D, 0x64, 0x24}, // LEAQ -x(SP), R12, for large frames
	{0x4C, 0x8D, 0xA4, 0x24},
}

// danger returns the end of the bytes at which no goroutine may be stopped (HF2).
func (p *place) danger(f *runtime.Func) uintptr {
	for _, check := range stackChecks {
		if bytes.HasPrefix(p.own[:], check) {
			return p.at + jumpSize + 1 // profiles have the address behind an instruction
		}
	}
	end := p.at + alignment
	for {
		g := runtime.FuncForPC(end)
		if g == nil || g.Entry() != f.Entry() {
			return end
		}
		end += alignment
	}
}

// bridge is a page of jumps, and behind it one of the addresses to which they lead.
type bridge struct {
	at   uintptr
	used int
}

var bridges []*bridge

const (
	bridgeStep = 8 // of a jump, and of an address
	bridgeRoom = pageSize / bridgeStep
)

// connect gives the place a jump to code nearby that leads anywhere (HF6).
func (p *place) connect() error {
	var b *bridge
	for _, other := range bridges {
		if other.used < bridgeRoom && near(p.at, other.at) {
			b = other
		}
	}
	if b == nil {
		var err error
		if b, err = build(p.at); err != nil {
			return err
		}
		bridges = append(bridges, b)
	}
	hop := b.at + uintptr(b.used*bridgeStep)
	p.to = (*uint64)(pointer(hop + pageSize))
	b.used++
	p.jump[0] = jumpByte
	binary.LittleEndian.PutUint32(p.jump[1:], uint32(int64(hop)-int64(p.at)-jumpSize))
	return nil
}

func near(at, bridge uintptr) bool {
	const reach = 1<<31 - 2*pageSize
	d := int64(bridge) - int64(at)
	return d > -reach && d < reach
}

// build makes a bridge that a jump at the address reaches.
func build(at uintptr) (*bridge, error) {
	const step, last = 4 << 20, 1<<31 - 64<<20
	for i := uintptr(2); i*step/2 < last; i++ { // above and below, by turns
		far := i / 2 * step
		want := (at + far) &^ (pageSize - 1)
		if i%2 == 1 {
			if far >= at {
				continue
			}
			want = (at - far) &^ (pageSize - 1)
		}
		got, _, err := syscall.RawSyscall6(syscall.SYS_MMAP, want, 2*pageSize, syscall.PROT_READ|syscall.PROT_WRITE,
			syscall.MAP_PRIVATE|syscall.MAP_ANONYMOUS|mapFixedNoReplace, ^uintptr(0), 0)
		if err != 0 {
			continue
		}
		if got != want { // a kernel that does not know the flag
			_, _, _ = syscall.RawSyscall(syscall.SYS_MUNMAP, got, 2*pageSize, 0)
			continue
		}
		text := code(want, pageSize)
		for i := 0; i < pageSize; i += bridgeStep {
			copy(text[i:], []byte{0xFF, 0x25, 0, 0, 0, 0, trapByte, trapByte}) // JMP *(RIP+x)
			binary.LittleEndian.PutUint32(text[i+2:], pageSize-6)              // the same place in the next page
		}
		if err := protect([]uintptr{want}, syscall.PROT_READ|syscall.PROT_EXEC); err != nil {
			return nil, fmt.Errorf("cannot allocate executable memory: %w", err)
		}
		return &bridge{at: want}, nil
	}
	return nil, errors.New("no free address space near the code")
}

// route makes a trap at the place lead to an address.
func route(at, to uintptr) {
	table := (*[C.HOTFIX_ROUTES]struct{ at, to uintptr })(unsafe.Pointer(&C.hotfix_routes))
	for i := at >> 5 % uintptr(len(table)); ; i = (i + 1) % uintptr(len(table)) {
		r := &table[i]
		if found := atomic.LoadUintptr(&r.at); found != 0 && found != at {
			continue
		}
		atomic.StoreUintptr(&r.to, to)
		atomic.StoreUintptr(&r.at, at)
		return
	}
}

// lead makes all these functions lead to others, slowly where they did not before.
func lead(jumps map[*place]uintptr) error {
	var fresh []*place
	for p, to := range jumps {
		atomic.StoreUint64(p.to, uint64(to))
		route(p.at, to)
		if p.state == untouched {
			fresh = append(fresh, p)
		}
	}
	return trap(fresh)
}

// trap makes the first byte of places a trap, whose route is set.
func trap(ps []*place) error {
	if len(ps) == 0 {
		return nil
	}
	err := write(ps, func() error {
		for _, p := range ps {
			code(p.at, 1)[0] = trapByte
			p.state = trapped
		}
		return nil
	})
	return errors.Join(err, barrier())
}

// restore gives functions their own code back.
func restore(ps []*place) error {
	if len(ps) == 0 {
		return nil
	}
	var whole []*place
	for _, p := range ps {
		if p.state == jumping { // no goroutine can be inside a jump, which is one instruction
			whole = append(whole, p)
		}
	}
	if err := trap(whole); err != nil {
		return err
	}
	if err := rest(whole, func(p *place) []byte { return p.own[:] }); err != nil {
		return err
	}
	err := write(ps, func() error {
		for _, p := range ps {
			route(p.at, p.at) // for a thread that has met the trap, and not yet its handler
			code(p.at, 1)[0] = p.own[0]
			p.state = untouched
		}
		return nil
	})
	return errors.Join(err, barrier())
}

// rest writes the bytes that follow the traps (HF2).
func rest(ps []*place, text func(*place) []byte) error {
	if len(ps) == 0 {
		return nil
	}
	err := write(ps, func() error {
		for _, p := range ps {
			copy(code(p.at, jumpSize)[1:], text(p)[1:])
		}
		return nil
	})
	return errors.Join(err, barrier())
}

// settle replaces traps with jumps where no goroutine is inside the bytes to change. It returns the number of
// remaining traps.
func settle() (left int, err error) {
	var free []*place
	for _, p := range places {
		if p.state == trapped {
			free = append(free, p)
		}
	}
	if len(free) == 0 {
		return 0, nil
	}
	busy := inside(free)
	free = slices.DeleteFunc(free, func(p *place) bool { return busy[p] })
	if err := rest(free, func(p *place) []byte { return p.jump[:] }); err != nil || len(free) == 0 {
		return len(busy), err
	}
	err = write(free, func() error {
		for _, p := range free {
			code(p.at, 1)[0] = p.jump[0]
			p.state = jumping
		}
		return nil
	})
	return len(busy), errors.Join(err, barrier())
}

// inside reports the functions in which a goroutine is inside the bytes to change.
func inside(ps []*place) map[*place]bool {
	slices.SortFunc(ps, func(a, b *place) int {
		if a.at < b.at {
			return -1
		}
		return 1
	})
	busy := make(map[*place]bool)
	for _, goroutine := range profile() {
		for _, pc := range goroutine.Stack() {
			i, _ := slices.BinarySearchFunc(ps, pc, func(p *place, pc uintptr) int {
				if p.end < pc {
					return -1
				}
				return 1
			})
			// Who stands at the entry is reported one byte behind it, like who stands there: wait
			// for both.
			if i < len(ps) && pc > ps[i].at && pc <= ps[i].end {
				busy[ps[i]] = true
			}
		}
	}
	return busy
}

func profile() []runtime.StackRecord {
	const spare = 64
	records := make([]runtime.StackRecord, runtime.NumGoroutine()+spare)
	for {
		n, ok := runtime.GoroutineProfile(records)
		if ok {
			return records[:n]
		}
		records = make([]runtime.StackRecord, n+n/8+spare)
	}
}
