// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

#define _GNU_SOURCE
#include "text.h"

#include <dlfcn.h>
#include <errno.h>
#include <link.h>
#include <signal.h>
#include <string.h>
#include <ucontext.h>

struct hotfix_route hotfix_routes[HOTFIX_ROUTES];
uint64_t hotfix_traps;

static struct sigaction others; // whoever handled traps before

// on_trap sends a thread on that has called a function whose first byte is a trap.
static void on_trap(int sig, siginfo_t *info, void *context) {
	ucontext_t *thread = context;
	greg_t *next = &thread->uc_mcontext.gregs[REG_RIP];
	uintptr_t at = *next - 1; // the trap itself has run
	for (unsigned i = (at >> 5) % HOTFIX_ROUTES;; i = (i + 1) % HOTFIX_ROUTES) {
		uintptr_t found = __atomic_load_n(&hotfix_routes[i].at, __ATOMIC_ACQUIRE);
		if (found == at) {
			*next = __atomic_load_n(&hotfix_routes[i].to, __ATOMIC_ACQUIRE);
			__atomic_fetch_add(&hotfix_traps, 1, __ATOMIC_RELAXED);
			return;
		}
		if (found == 0)
			break;
	}
	if (others.sa_flags & SA_SIGINFO) {
		others.sa_sigaction(sig, info, context);
	} else if (others.sa_handler != SIG_IGN && others.sa_handler != SIG_DFL) {
		others.sa_handler(sig);
	} else if (others.sa_handler == SIG_DFL) {
		signal(sig, SIG_DFL);
		raise(sig);
	}
}

// hotfix_listen installs the handler and returns an errno.
int hotfix_listen(void) {
	struct sigaction own;
	memset(&own, 0, sizeof own);
	own.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART;
	own.sa_sigaction = on_trap;
	sigfillset(&own.sa_mask);
	return sigaction(SIGTRAP, &own, &others) == 0 ? 0 : errno;
}

// hotfix_glibc reports whether the C library is glibc. No build constraint tells.
int hotfix_glibc(void) {
#ifdef __GLIBC__
	return 1;
#else
	return 0;
#endif
}

// hotfix_module returns a plugin that is loaded, or 0.
void *hotfix_module(const char *file) { return dlopen(file, RTLD_NOW | RTLD_NOLOAD); }

// hotfix_base returns what the dynamic loader has added to the addresses in the file of a module.
// Module 0 is the program.
uintptr_t hotfix_base(void *module) {
	struct link_map *map;
	return dlinfo(module ? module : dlopen(0, RTLD_NOW), RTLD_DI_LINKMAP, &map) == 0 ? map->l_addr : 0;
}

// hotfix_find returns a function that the module itself has, not one of those that it needs, or
// 0. Module 0 is the program.
uintptr_t hotfix_find(void *module, const char *name) {
	void *found = dlsym(module ? module : RTLD_DEFAULT, name);
	Dl_info of, program;
	if (!found || !dladdr(found, &of) || !dladdr((void *)hotfix_find, &program))
		return 0;
	uintptr_t base = (uintptr_t)program.dli_fbase;
	if (module) {
		struct link_map *map;
		if (dlinfo(module, RTLD_DI_LINKMAP, &map) != 0)
			return 0;
		base = map->l_addr;
	}
	return (uintptr_t)of.dli_fbase == base ? (uintptr_t)found : 0;
}
