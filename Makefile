# Development commands; `make help` lists them. docs/contributing/checks.md describes the two tiers of checks:
# .ci/run is the landing check, and `make ci` is the full suite.
SHELL       := bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS   += --no-print-directory

# The modules of go.work, which one go command can load together, and all the others.
WORKSPACE  := $(shell sed -n 's/^\t\(\.[^ ]*\)$$/\1/p' go.work)
SEPARATE   := $(filter-out $(WORKSPACE),$(patsubst %/go.mod,%,$(sort $(shell find . -name go.mod \
	-not -path '*/node_modules/*' -not -path '*/testdata/*' -not -path './tmp/*' -not -path './bin/*'))))
# The games that `troupe new` writes, and their packages. Patterns with ... skip their folders.
TEMPLATES  := $(addprefix ./cmd/troupe/internal/scaffold/,_game _arena)
STARTER    := $(foreach t,$(TEMPLATES),$(t) $(t)/game $(t)/bots $(t)/cmd/bots)
# The npm packages that tests use. The examples import the first.
NPM        := clients/ts examples/mmo/web examples/room/web mq/testdata/shop web
# This file marks a complete installation. An interrupted npm leaves the folder.
INSTALLED  := node_modules/.installed
# The commits that count as released, the newest first.
RELEASES   := 3ea76194 c1eded0f af935beb 3cb83bd7 977a3622 47e34258 595afab b20e2b3 4f85915

FUZZTIME  ?= 5s
FUZZJOBS  ?= 2
SEEDS     ?= 30
TESTFLAGS ?=

# These are targets, so they must not contain the path of the checkout, which may have spaces.
GOLANGCI   := bin/golangci-lint-2.16.0
ACTIONLINT := bin/actionlint-1.7.12
# One cache per checkout: cached findings have absolute paths, and those of another checkout
# would not match the exclusions. tmp/cache also has the records of bin/reuse.
export GOLANGCI_LINT_CACHE := $(CURDIR)/tmp/cache/lint

# Most targets compile with Go's default flags, so they share their packages with go run and a plain go test.
# With -buildvcs, every program would change with every commit; the flag affects only main packages.
PLAIN_FLAGS := $(filter-out -buildvcs=%,$(shell go env GOFLAGS)) -buildvcs=false
export GOFLAGS := $(PLAIN_FLAGS)

# These targets run the long tests, many of which build programs in temporary folders. With -trimpath, those builds share
# their packages. Leaving out debugger tables saves 1/6 of the time; stack traces stay complete.
LONG := compat compat-all test-readme test-hotfix test-all databases model drill mono upgrade hosts proof bench-once mutants prove stress
$(LONG): export TROUPE_TEST_LONG := 1
$(LONG) race race-core: export GOFLAGS := $(PLAIN_FLAGS) -trimpath -gcflags=all=-dwarf=false

# bin/reuse skips a check that has passed with the same inputs; see docs/contributing/checks.md#reused-results.
# CHECK decides for a whole command, and TEST for each package. `make lint` runs go vet.
CHECK := "$(CURDIR)/bin/reuse" run
TEST  := "$(CURDIR)/bin/reuse" test -vet=off -timeout 30m
# Tests below the long level spend much of their time waiting, so two packages run per CPU.
TEST_MANY := $(TEST) -p $$((2 * $$(getconf _NPROCESSORS_ONLN)))
# The go command does not cache tests with flags of their own, such as -seeds. They run as one check.
GO_TEST := go test -vet=off -timeout 30m -count=1

# Compiling is half of the time of these targets. With fewer garbage collections it is 12 % faster.
test-programs static compat test-readme web race-core lint-slow compat-all vet: export GOGC ?= 400

# packages turns modules into package patterns.
packages = $(patsubst %,%/...,$(1))
# RUNNER runs the library's tests. .ci/stages sets REUSE, so only the checks trace files and reuse results.
RUNNER = go -C tools run ./cmd/test $(if $(REUSE),-with "$(CURDIR)/bin/reuse")
# each runs a command in every directory of a list, and stops at the first failure.
each = for m in $(1); do echo "== $$m"; (cd $$m && $(2)) || exit 1; done
# each_game runs a command in the folder of every go:generate line that calls the generator, with that line's flags.
each_game = failed=0; while IFS=: read -r file line; do \
		(cd $$(dirname $$file) && $(1) $${line\#\#*troupe gen} </dev/null) || { echo "FAILED: $$file"; failed=1; }; \
	done < <(git grep --untracked -E '^//go:generate .*troupe gen' -- '*.go' ':!*_test.go'); exit $$failed

.PHONY: help
help: ## list the targets
	@awk -F':.*## ' '/^[a-z0-9-]+:.*## / {printf "  %-14s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

# The landing check: .ci/run calls these targets.

landing := test test-landing test-programs static compat test-readme web race-core

.PHONY: test
test: $(if $(REUSE),bin/reuse) ## quick tests of the public packages, and of the core below them
	@$(RUNNER) -- $(TESTFLAGS)

.PHONY: test-landing
test-landing: $(if $(REUSE),bin/reuse) ## a plain go test of the library's modules, with models, simulations and several processes
	@$(RUNNER) -landing -- $(TESTFLAGS)

.PHONY: test-programs
test-programs: bin/reuse ## a plain go test of the example games, chaos and tools, except those of `make compat`
	@$(TEST_MANY) $(TESTFLAGS) ./examples/mmo/... ./examples/room/... ./examples/studio/... $$(go list -e ./chaos/... | grep -v /chaos/compat)
	@$(call each,chaos/transports tools,$(TEST_MANY) $(TESTFLAGS) ./...)

.PHONY: test-readme
test-readme: bin/reuse ## each command of the README and of docs/start/examples.md
	@$(TEST) $(TESTFLAGS) -run '^TestReadmeAndExamples$$' ./docs

.PHONY: compat
compat: api ## compatibility with the released commits: API, modules, generated code, stored data
	@$(CHECK) go -C tools run ./cmd/oldmodules -root .. $(firstword $(RELEASES))
	@$(TEST) $(TESTFLAGS) ./chaos/compat/...

# The last release has passed the comparison with the earlier ones. compat-all repeats those comparisons.
API := $(CHECK) go -C tools run ./cmd/api -root .. -except ../chaos/compat/exceptions.txt
.PHONY: api
api: bin/reuse ## compare the public API with that of the last released commit
	@$(API) -since $(firstword $(RELEASES)) -allow-unused

.PHONY: static
static: verify gen-check lint ## the checks that run no test

.PHONY: verify
verify: bin/reuse ## module files, dependency budget, documents, workspace
	@$(CHECK) go mod verify
	@$(CHECK) go -C tools run ./cmd/deps -root ..
	@$(CHECK) go -C tools run ./cmd/doccheck -root ..

# The generator reads the history of the lock files, so other commits do not concern it.
.PHONY: gen-check
gen-check: export TROUPE_GIT_HISTORY = $(shell git log --full-history --format=%H -- '*troupe.lock.json' | git hash-object --stdin)
gen-check: bin/reuse bin/troupe ## generated code is up to date and compatible with its lock
	@$(CHECK) go run ./cmd/troupe/internal/librarygen -check
	@$(call each_game,$(CHECK) "$(CURDIR)/bin/troupe" gen -check)

# staticcheck and unparam analyze all dependencies of a module. They are left out where those
# are a whole database or framework, and our own code is a few files.
LIGHT := ./bench/peers/% ./observe/otel/collectortest
# The benchmarks' peers and the OpenTelemetry Collector take minutes to compile, so only the full suite lints these modules.
SLOW  := ./bench $(LIGHT)
# Fewer garbage collections make the linter about 25 % faster.
LINT  := GOGC=400 GOMEMLIMIT=6GiB $(CHECK) "$(CURDIR)/$(GOLANGCI)" run --config "$(CURDIR)/.golangci.yml"
.PHONY: lint
lint: bin/reuse $(GOLANGCI) $(ACTIONLINT) web/$(INSTALLED) ## lint Go, TypeScript, JavaScript, shell scripts and workflows
	@$(CHECK) $(ACTIONLINT)
	@$(CHECK) shellcheck --external-sources .ci/*
	@$(CHECK) npm --prefix web run --silent lint
	@$(LINT) $(call packages,$(WORKSPACE)) $(STARTER)
	@$(call each,$(filter-out $(SLOW),$(SEPARATE)),$(LINT) ./...)

# BROWSER_TESTS prints the test scripts in web/package.json. Each is a check of its own, and two run at a time.
BROWSER_TESTS := grep -o 'test/[a-z]*\.mjs' web/package.json
.PHONY: web
web: bin/reuse node-modules ## npm packages: type checks, client tests, and each page in a browser
	@$(call each,$(NPM),$(CHECK) npm run --silent --if-present check)
	@$(call each,$(filter-out web,$(NPM)),$(CHECK) npm run --silent --if-present test)
	@cd web && $(CHECK) node build.mjs --check
	@$(BROWSER_TESTS) | (cd web && xargs -n 1 -P 2 $(CHECK) node --test --test-reporter=spec)

# Under the race detector, the other tests of these packages are too slow for the landing check. `make race` runs them.
.PHONY: race-core
race-core: bin/reuse ## quick tests of the root package, orm, gate and mq under the race detector
	@$(TEST_MANY) -short -race $(TESTFLAGS) . ./internal/tests/clustertest ./internal/overload ./internal/core/... ./mq ./gate ./orm ./orm/internal/codec

# The full suite: the landing check and the targets below.

# test-all has the landing check's tests.
ci-static  := static lint-slow compat-all vet site test-site
ci-tests   := test-all test-386 test-arm64 bench-once
ci-servers := databases upgrade web proxies mono
ci-faults  := model drill proof hosts fuzz race
ci         := $(ci-static) $(ci-tests) $(ci-servers) $(ci-faults)

.PHONY: ci ci-static ci-tests ci-servers ci-faults
ci: node-modules $(ci) ## the full suite; its four groups can also run separately
ci-static: node-modules $(ci-static)
ci-tests: node-modules $(ci-tests)
ci-servers: node-modules $(ci-servers)
ci-faults: node-modules $(ci-faults)

# For .ci/stages: print TARGETS, with each group replaced by its targets.
.PHONY: stages
stages:
	@echo $(foreach t,$(TARGETS),$(or $($(t)),$(t)))

.PHONY: test-hotfix
test-hotfix: bin/reuse ## all tests of hot fixes, which depend on internals of the Go compiler
	@$(TEST) $(TESTFLAGS) ./internal/fixbuild ./hotfix/... ./cmd/troupe/internal/fix

.PHONY: compat-all
compat-all: bin/reuse ## compare the API with all released commits, and compile their modules against the current root
	@$(API) -since $$(tr ' ' , <<<'$(RELEASES)')
	@for commit in $(RELEASES); do $(CHECK) go -C tools run ./cmd/oldmodules -root .. $$commit; done
	@$(CHECK) go -C tools run ./cmd/oldmodules -root .. -starters $(firstword $(RELEASES))

.PHONY: lint-slow
lint-slow: bin/reuse $(GOLANGCI) ## lint the modules that take minutes to compile
	@$(call each,$(filter-out $(LIGHT),$(SLOW)),$(LINT) ./...)
	@$(call each,$(filter $(LIGHT),$(SEPARATE)),$(LINT) --disable staticcheck --disable unparam ./...)

# The root module is tested outside the workspace, with the versions that its users get.
.PHONY: test-all
test-all: bin/reuse ## all tests of all modules, including the long ones
	@GOWORK=off $(TEST) $(TESTFLAGS) ./...
	@$(TEST) $(TESTFLAGS) $(call packages,$(filter-out .,$(WORKSPACE))) $(STARTER)
	@$(call each,$(SEPARATE),$(TEST) $(TESTFLAGS) ./...)

.PHONY: databases
databases: SERVERS ?= mysql-8.4 mysql-9 postgresql mongodb nats kubernetes
databases: bin/reuse ## tests on real MySQL, PostgreSQL, MongoDB, old NATS and Kubernetes (SERVERS selects)
	@for server in $(SERVERS); do TESTFLAGS="$(TESTFLAGS)" $(CHECK) .ci/databases $$server; done

# The modules left out have no goroutines of their own, or dependencies that take minutes to
# build with the race detector.
.PHONY: race
race: bin/reuse ## a plain go test of the workspace under the race detector
	@$(TEST) -race $(TESTFLAGS) $(call packages,$(filter-out ./cmd/troupe ./orm/mongo ./orm/sqlite,$(WORKSPACE)))

.PHONY: model
model: bin/reuse ## the mailbox against its reference model; simulations with connections that open at once, and under load; rooms and restores on PostgreSQL
	@$(TEST) -tags mpscmodel ./internal/core/mpsc ./internal/core/sched
	@$(TEST) -tags troupemodel ./internal/tests/sim
	@$(CHECK) $(GO_TEST) -tags troupemodel ./internal/tests/sim -run TestLoad -first 101 -seeds 100
	@cd gate/room/internal/roommodel && $(CHECK) $(GO_TEST) -overlay testdata/postgres.json -run TestPostgres -seeds 4
	@cd mq && $(CHECK) $(GO_TEST) -overlay testdata/postgres.json -run TestPostgres -model.seeds 4

.PHONY: drill
drill: bin/reuse ## the operations drill of the examples and of jobs, with SEEDS (30) seeds each
	@if [ -d /dev/shm ]; then export TMPDIR=/dev/shm; fi; \
		printf '%s\n' ./examples/bank ./examples/room ./examples/mmo/game ./jobs ./matchmaking | \
		xargs -P 2 -I PACKAGE $(CHECK) $(GO_TEST) $(TESTFLAGS) -run '^TestDrill$$' PACKAGE -seeds $(SEEDS)

.PHONY: proxies
proxies: bin/reuse web/$(INSTALLED) ## two games in a browser behind nginx, HAProxy and Traefik, which `.ci/run proxies` installs
	@$(CHECK) node web/test/proxies.mjs

.PHONY: mono
mono: bin/reuse ## the C# client on Mono, also after code stripping; `.ci/run mono` installs Mono
	@TROUPE_TEST_MONO=$(CURDIR)/tmp/mono $(TEST) $(TESTFLAGS) -run TestCSharpOnMono ./gate/conversations

.PHONY: site
site: bin/reuse tools/site/$(INSTALLED) ## build the manual as a static site in bin/site; a broken link fails
	@$(CHECK) npm --prefix tools/site run --silent check
	@$(CHECK) npm --prefix tools/site run --silent build
	@echo "To read it: npm --prefix tools/site run preview"

.PHONY: test-site
test-site: bin/reuse tools/site/$(INSTALLED) ## the site's link check, navigation and search, in a browser
	@$(CHECK) npm --prefix tools/site test --silent

.PHONY: fuzz
fuzz: bin/reuse ## every fuzz target for FUZZTIME (5s), and for at least 1,000 inputs
	@$(CHECK) go -C tools run ./cmd/fuzz -root .. -time $(FUZZTIME) -jobs $(FUZZJOBS)

.PHONY: vet
vet: bin/reuse ## go vet for 32 bits, code behind build tags, and the programs in the documents
	@CGO_ENABLED=0 GOARCH=386 $(CHECK) go vet ./...
	@$(CHECK) go vet -tags mpscmodel ./internal/core/mpsc
	@$(CHECK) go vet -tags hotfix ./examples/mmo/server
	@$(CHECK) go -C tools run ./cmd/doccheck -root .. -vet

# bin/reuse cannot trace 32-bit programs. These tests read only their own module, so the go command's cache is enough.
.PHONY: test-386
test-386: export CGO_ENABLED := 0
test-386: export GOARCH := 386
test-386: ## tests of the lock-free code on 386, if the kernel runs 32-bit programs
	@if (go test -vet=off -run '^$$' ./internal/core/mpsc 2>&1 || true) | grep 'exec format error'; then \
		echo "386: this machine runs 64-bit programs only, the tests are NOT run"; \
	else go test -vet=off -timeout 30m . ./internal/tests/clustertest ./internal/overload ./internal/core/mpsc/...; fi

# The emulator cannot run tests that start their own binary, such as some of gate and server.
.PHONY: test-arm64
test-arm64: bin/reuse ## tests of the core on linux/arm64, under qemu-user
	@CGO_ENABLED=0 GOARCH=arm64 $(CHECK) $(GO_TEST) -exec qemu-aarch64 $(TESTFLAGS) \
		. ./internal/core/... ./internal/shadow ./orm ./transport

.PHONY: upgrade
upgrade: FROM ?= $(firstword $(RELEASES))
upgrade: bin/reuse ## upgrade real processes from the previous release (FROM) under load, and roll them back
	@$(CHECK) $(GO_TEST) $(TESTFLAGS) ./chaos/deploys -run '^TestUpgrade$$' -release $(FROM)

.PHONY: bench-once
bench-once: bin/reuse ## run every benchmark once, without judging its result
	@$(CHECK) $(GO_TEST) -run '^$$' -bench . -benchtime 1x \
		$(patsubst %,./%,$(sort $(dir $(shell git grep -l '^func Benchmark' -- '*_test.go' ':!bench'))))
	@cd bench/peers/orm && $(CHECK) $(GO_TEST) -run '^$$' -bench . -benchtime 1x ./...
	@$(CHECK) go -C bench run ./cmd/compare -smoke

# Real processes are killed, paused and partitioned; docs/contributing/reliability.md has the invariants.
.PHONY: proof
proof: bin/reuse ## two minutes of real faults of all classes, and three mutants
	@if [ -d /dev/shm ]; then export TMPDIR=/dev/shm; fi; $(CHECK) go run ./chaos -duration 1m -every 500ms -pairs 0 -rate 1500 \
		-faults kill,stop-three-ttl,isolate,lose-quorum -seed 1 -json
	@if [ -d /dev/shm ]; then export TMPDIR=/dev/shm; fi; $(CHECK) go run ./chaos -duration 1m -faults all -seed 11 -json
	@$(CHECK) go run ./chaos/mutants -fast

.PHONY: hosts
hosts: bin/reuse ## a cluster on hosts in network namespaces: database failovers, firewalls and outdated DNS; needs root
	@$(CHECK) $(GO_TEST) $(TESTFLAGS) ./chaos/hosts -hosts

# Longer checks and measurements, run by hand.

# FLAKES passes flags, such as "-count 200 -virtual", "-landing" or "-run TestName -race".
.PHONY: flakes
flakes: ## repeat the tests of PACKAGES (those of make test) 20 times on busy cores, at 1, 2 and 8 processors, and print failure rates
	@go -C tools run ./cmd/flakes -root .. $(FLAKES) $(or $(PACKAGES),$$(go -C tools run ./cmd/test -list))

# Each example with a page has a browser test too.
.PHONY: flakes-web
flakes-web: node-modules ## the same for the browser tests
	@go -C tools run ./cmd/flakes -root .. -jobs 3 $(FLAKES) \
		$$($(BROWSER_TESTS) | sed 's|^|web/|') examples/*/web/test/browser.mjs

.PHONY: mutants
mutants: ## break one rule at a time and expect a check to fail (MUTANTS=-fast: three rules)
	@go run ./chaos/mutants $(MUTANTS)

# About an hour and a half; PROVE="-seeds 200 -runs 1 -duration 1m" is the short
# version. PROVE="-only L3" runs the real processes alone, for 26 minutes: they
# need the machine for themselves.
.PHONY: prove
prove: ## all proofs: model, simulation, real faults, mutants, with a report
	@if [ -d /dev/shm ]; then export TMPDIR=/dev/shm; fi; go run ./chaos/prove $(PROVE)

.PHONY: soak
soak: ## 500,000 logins on 20 real processes that scale, restart and crash (SOAK passes flags)
	@go run ./chaos/soak $(SOAK)

.PHONY: stress
stress: ## repeat the race tests with several values of GOMAXPROCS
	@go test -race -count 5 -cpu 1,2,4,16 -timeout 20m ./...

.PHONY: bench
bench: ## comparison with channels and other libraries, as a table
	@go -C bench run ./cmd/compare

# Maintenance and releases.

# It is not a part of `make ci`, because its result changes without a commit.
.PHONY: vuln
vuln: ## known vulnerabilities in the code that the workspace calls; needs Go's online database
	@go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 $(call packages,$(WORKSPACE)) $(STARTER)

.PHONY: fmt
fmt: $(GOLANGCI) ## format the Go code; lint checks the format
	@$(call each,$(WORKSPACE) $(SEPARATE),"$(CURDIR)/$(GOLANGCI)" fmt --config "$(CURDIR)/.golangci.yml" ./...)

.PHONY: generate
generate: bin/troupe web/$(INSTALLED) ## regenerate the code of the library and of all games, and build the embedded pages
	@go run ./cmd/troupe/internal/librarygen
	@$(call each_game,"$(CURDIR)/bin/troupe" gen)
	@npm --prefix web run --silent build

.PHONY: work
work: ## write go.work from the modules that exist
	@go -C tools run ./cmd/deps -root .. -write-work

# The nested modules require commits of the others. COMMIT is the one that has all that
# they use; it must be on main.
.PHONY: versions
versions: COMMIT ?= main
versions: ## make the modules require each other as of COMMIT (main)
	@go -C tools run ./cmd/deps -root .. -write-versions $(COMMIT)

.PHONY: package
package: DIR ?= $(CURDIR)/bin/modules
package: ## write the last commit's modules into DIR (bin/modules), for `go get` without git
	@go -C tools run ./cmd/deps -root .. -write-folder $(abspath $(DIR))

.PHONY: release-check
release-check: ## install every module and npm package as VERSION=v0.1.0, and test a game from `troupe new`
	@go -C tools run ./cmd/deps -root .. -release $(VERSION)

.PHONY: release
release: ## check VERSION=v0.1.0 as release-check does, then commit and tag it; prints how to publish
	@go -C tools run ./cmd/deps -root .. -release $(VERSION) -tag

# With one version of each dependency, users get what the workspace has tested, and CI compiles it once.
.PHONY: tidy
tidy: work ## align the dependencies of the workspace, and tidy the module files of all modules
	@go work sync
	@for m in $(WORKSPACE) $(SEPARATE); do (cd $$m && GOWORK=off go mod tidy) || exit 1; done

# Tools.

.PHONY: bin/troupe
bin/troupe:
	@go -C cmd/troupe build -o "$(CURDIR)/bin/troupe" .

# The records depend on this program, so a target's GOFLAGS must not change it.
.PHONY: bin/reuse
bin/reuse:
	@GOFLAGS='$(PLAIN_FLAGS)' go -C tools build -o "$(CURDIR)/bin/reuse" ./cmd/reuse

.PHONY: node-modules
node-modules: $(NPM:%=%/$(INSTALLED)) clients/ts/dist/index.js ## install the npm packages, and build the TypeScript client

clients/ts/dist/index.js: $(wildcard clients/ts/src/*) | clients/ts/$(INSTALLED)
	@npm --prefix clients/ts run --silent build

%/$(INSTALLED): %/package.json %/package-lock.json
	@rm -f $@ && cd $* && npm ci --no-audit --no-fund --loglevel=error >/dev/null && touch $(INSTALLED)

# A linter must be built with a Go release that is at least as new as that of the code.
$(GOLANGCI):
	@GOBIN="$(CURDIR)/bin" go install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v$(lastword $(subst -, ,$@))
	@mv bin/golangci-lint $@

$(ACTIONLINT):
	@GOBIN="$(CURDIR)/bin" go install github.com/rhysd/actionlint/cmd/actionlint@v$(lastword $(subst -, ,$@))
	@mv bin/actionlint $@
