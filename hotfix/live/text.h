// SPDX-License-Identifier: MIT

#include <stdint.h>

// hotfix_route says where a trap leads. A thread that has met the trap while it was taken away
// runs the same bytes again: then to is at.
struct hotfix_route {
	uintptr_t at, to;
};

enum { HOTFIX_ROUTES = 1 << 14 };

// hotfix_routes is a hash table that only grows. Go writes it.
extern struct hotfix_route hotfix_routes[HOTFIX_ROUTES];
extern uint64_t hotfix_traps;

int hotfix_glibc(void);
int hotfix_listen(void);
void *hotfix_module(const char *file);
uintptr_t hotfix_base(void *module);
uintptr_t hotfix_find(void *module, const char *name);
