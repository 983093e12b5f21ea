# Development commands. `make help` lists them; CI runs `make ci`, nothing else.
SHELL       := bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS   += --no-print-directory

# Every directory with a go.mod is covered without editing this file.
ALL_MODULES := $(patsubst %/,%,$(dir $(sort $(shell find . -name go.mod \
	-not -path '*/node_modules/*' -not -path '*/testdata/*' -not -path './tmp/*'))))
# tools/ is not part of the product. Not under the race detector: bench/, orm/mongo and
# orm/sqlite, whose dependencies take minutes to build with it, and programs without
# goroutines of their own.
MODULES      := $(filter-out ./tools,$(ALL_MODULES))
# Those of go.work, which one command can load together.
WORKSPACE    := $(shell sed -n 's/^\t\(\.[^ ]*\)$$/\1/p' go.work)
# What users take with `go get`. Tests start in this order: those that take longest come first.
LIBRARY      := . ./mq ./gate ./orm/sqlite ./cmd/troupe ./console ./flow/editor ./hotfix ./observe/prom ./orm/mongo ./orm/mysql ./orm/postgres
RACE_MODULES := $(filter-out ./bench ./bench/peers/% ./cmd/troupe ./orm/mongo ./orm/mongo/ferrettest ./orm/sqlite,$(MODULES))

# A first run is mostly compiling. The compiler may trade memory for time, and wastes less on one
# processor, with a package for each. Tables for a debugger would take a sixth of its time; stack
# traces do not need them. In GOFLAGS, so that the go commands which tests start share the cache.
ifeq ($(MAKELEVEL),0)
export GOFLAGS := $(shell go env GOFLAGS) -gcflags=all=-dwarf=false -ldflags=-w '-toolexec=env GOGC=400 GOMAXPROCS=1'
endif

FUZZTIME  ?= 5s
FUZZJOBS  ?= 2
# FUZZGUIDED=false: inputs at random from the seeds, without the build for coverage.
FUZZGUIDED ?= true
TESTFLAGS ?=
# The newest that conda-forge has: to build the linters takes minutes.
LINTERS   := 2.12.2
GOLANGCI  := $(CURDIR)/bin/golangci-lint-$(LINTERS)
# Of this checkout alone: the linters keep findings with absolute paths, and those of
# another checkout escape the exclusions for folders.
export GOLANGCI_LINT_CACHE := $(CURDIR)/tmp/lint-cache

# each runs a command in every module of a list, and stops at the first failure.
each = for m in $(1); do echo "== $$m: $(strip $(2))"; (cd $$m && $(2)) || exit 1; done

.PHONY: help
help: ## list the targets
	@awk -F':.*## ' '/^[a-z0-9-]+:.*## / {printf "  %-12s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

# `go vet` is left to `make lint`.
.PHONY: test
test: ## tests of the library's modules, in a few minutes; with CI=true the long ones too
ifdef CI
# The root module is tested with the versions that its users get; the workspace may raise
# them, and then most packages are compiled twice: keep the root's as high.
	@GOWORK=off go test -vet=off $(TESTFLAGS) ./...
	@go test -vet=off $(TESTFLAGS) $(patsubst %,%/...,$(filter-out .,$(LIBRARY)))
else
# Without models, simulations and tests that build programs. The others wait half of their
# time, so twice as many packages run as there are processors.
	@GOGC=400 go test -vet=off -short -p $$((2 * $$(getconf _NPROCESSORS_ONLN))) $(TESTFLAGS) \
		$$(go list $(patsubst %,%/...,$(LIBRARY)) | grep -Ev '/internal/(coresim|model|sim)$$')
endif

.PHONY: test-all
test-all: test test-tools ## tests of all modules, with those that build other frameworks
	@go test -vet=off $(TESTFLAGS) $(patsubst %,%/...,$(filter-out $(LIBRARY),$(WORKSPACE)))
	@$(call each,$(filter-out $(WORKSPACE),$(MODULES)),go test -vet=off $(TESTFLAGS) ./...)

.PHONY: test-tools
test-tools: ## tests of the programs that check the repository
	@go -C tools test -vet=off -timeout 30m $(TESTFLAGS) ./...

# Without the long simulations and loads: they take ten times as long with it. One command for
# all modules of the workspace, so that one compiles while another waits.
RACE = go test -race -vet=off -short -timeout 30m $(TESTFLAGS)
.PHONY: race
race: ## tests under the race detector
	@$(RACE) $(patsubst %,%/...,$(RACE_MODULES))

.PHONY: race-virtual
race-virtual: ## those of them that run in virtual time; race finds their results in Go's cache
	@$(RACE) ./flow ./internal/coresim ./internal/model ./internal/sim ./rollout ./troupetest

.PHONY: race-build
race-build: ## compile what race needs
	@go list -race -test -export $(patsubst %,%/...,$(RACE_MODULES)) >/dev/null

.PHONY: fuzz
fuzz: ## every fuzz target for FUZZTIME (5s)
	@go -C tools run ./cmd/fuzz -root .. -time $(FUZZTIME) -jobs $(FUZZJOBS) -guided=$(FUZZGUIDED)

.PHONY: stress
stress: ## race tests again and again with several GOMAXPROCS
	@go test -race -count 5 -cpu 1,2,4,16 -timeout 20m ./...

.PHONY: bench
bench: ## comparison with channels and other libraries, as a table
	@go -C bench run ./cmd/compare

.PHONY: bench-once
bench-once: ## every benchmark once: they must run, whatever the figures
	@go test -vet=off -run '^$$' -bench . -benchtime 1x \
		$(patsubst %,./%,$(sort $(dir $(shell git grep -l '^func Benchmark' -- '*_test.go' ':!bench/peers'))))
	@go -C bench/peers/orm test -vet=off -run '^$$' -bench . -benchtime 1x ./...
	@if [ -d bench ]; then go -C bench run ./cmd/compare -smoke; fi

.PHONY: fmt
fmt: $(GOLANGCI) ## format the code; lint checks it
	@$(call each,$(MODULES) ./tools,$(GOLANGCI) fmt --config $(CURDIR)/.golangci.yml ./...)

.PHONY: vet
vet: ## go vet for 32 bits and for the models; lint runs it for all else
	@CGO_ENABLED=0 GOARCH=386 go vet ./...
	@go vet -tags mpscmodel ./internal/mpsc

.PHONY: test-386
test-386: export CGO_ENABLED := 0
test-386: export GOARCH := 386
test-386: ## the lock-free packages' tests on 386, where the kernel runs such programs; vet has compiled them
	@if (go test -vet=off -run '^$$' ./internal/mpsc 2>&1 || true) | grep 'exec format error'; then \
		echo "386: this machine runs 64-bit programs only, the tests are NOT run"; \
	else go test -vet=off -short . ./internal/mpsc/...; fi

# Two of the linters read all that a module depends on. They are left out where that is a
# database or another framework, and our own code a page.
LIGHT := ./bench/peers/% ./orm/mongo/ferrettest
.PHONY: lint
lint: $(GOLANGCI) ## linters and format of all modules
	@failed=0; lint() { echo "== $$1: lint"; (cd $$1 && $(GOLANGCI) run --config $(CURDIR)/.golangci.yml "$${@:2}") || failed=1; }; \
	lint . $(patsubst %,%/...,$(WORKSPACE)); \
	for m in $(filter-out $(WORKSPACE) $(LIGHT),$(MODULES)) ./tools; do lint $$m ./...; done; \
	for m in $(filter $(LIGHT),$(MODULES)); do lint $$m --disable staticcheck,unparam ./...; done; exit $$failed

.PHONY: verify
verify: ## module files, dependency budget, documents, workspace
	@go mod verify
	@go -C tools run ./cmd/deps -root ..
	@go -C tools run ./cmd/doccheck -root ..

# What was released: its API here, its generated code and its data in the tests of
# internal/compat.
.PHONY: api
api: ## the public API has all that that of the first version has
	@go -C tools run ./cmd/api -root .. -since 4f85915 -except ../internal/compat/exceptions.txt

# Packages in other languages: their own tests, where there are any.
.PHONY: web
web: ## npm packages: install, type-check, test
	@for f in $$(git ls-files '*package-lock.json'); do d=$$(dirname $$f); echo "== $$d: npm"; \
		(cd $$d && { [ -d node_modules ] || npm ci --no-audit --no-fund --silent; } && \
		npm run --silent --if-present check && npm run --silent --if-present test) || exit 1; done

# Every go:generate line that calls the generator is run again, with -check.
.PHONY: gen-check
gen-check: bin/troupe ## generated code is up to date and compatible with its lock
	@failed=0; while IFS=: read -r file line; do d=$$(dirname $$file); flags=$${line##*troupe gen}; \
		echo "== $$d: troupe gen -check$$flags"; \
		(cd $$d && $(CURDIR)/bin/troupe gen -check $$flags </dev/null) || failed=1; \
	done < <(git grep -E '^//go:generate .*troupe gen' -- '*.go' ':!*_test.go'); exit $$failed

.PHONY: bin/troupe
bin/troupe:
	@go -C cmd/troupe build -o $(CURDIR)/bin/troupe .

.PHONY: model
model: ## the mailbox against its reference with tiny segments, clusters with ways that open at once
	@go test -vet=off -timeout 30m -tags mpscmodel ./internal/mpsc
	@go test -vet=off -timeout 30m -tags troupemodel ./internal/sim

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
release-check: ## `go get` of every module as VERSION=v0.1.0, in an empty module
	@go -C tools run ./cmd/deps -root .. -release $(VERSION)

.PHONY: release
release: ## check VERSION=v0.1.0 as release-check does, then commit and tag it; prints how to publish
	@go -C tools run ./cmd/deps -root .. -release $(VERSION) -tag

.PHONY: tidy
tidy: work ## tidy the module files of all modules
	@for m in $(ALL_MODULES); do (cd $$m && GOWORK=off go mod tidy) || exit 1; done

# Proofs: the layers and the invariants are in docs/reliability.md.
.PHONY: mutants
mutants: ## break one rule at a time: the checks must notice (MUTANTS=-fast: three)
	@go run ./chaos/mutants $(MUTANTS)

# Real processes that are killed, paused and cut off for a minute, and three
# mutants.
.PHONY: proof
proof: ## a minute of real faults and three mutants
	@if [ -d /dev/shm ]; then export TMPDIR=/dev/shm; fi; go run ./chaos -duration 1m -every 500ms -pairs 0 -rate 1500 \
		-faults kill,stop-three-ttl,isolate,lose-quorum -seed 1 -json
	@$(MAKE) mutants-fast

.PHONY: mutants-fast
mutants-fast: ## three mutants
	@go run ./chaos/mutants -fast

# About an hour and a half; PROVE="-seeds 200 -runs 1 -duration 1m" is the short
# version. PROVE="-only L3" runs the real processes alone, for 26 minutes: they
# need the machine for themselves.
.PHONY: prove
prove: ## all proofs: model, simulation, real faults, mutants, with a report
	@if [ -d /dev/shm ]; then export TMPDIR=/dev/shm; fi; go run ./chaos/prove $(PROVE)

.PHONY: static
static: vet verify api gen-check lint ## the checks that run no test

# Cheap checks first; the race run is last so that the log ends with its result.
.PHONY: ci
ci: static test-all model web test-386 bench-once proof fuzz race ## all that CI runs

$(GOLANGCI):
	@mkdir -p bin tmp && rm -rf tmp/lint
	@if command -v micromamba >/dev/null; then \
		micromamba create -y -q -p tmp/lint -c conda-forge golangci-lint=$(LINTERS); \
	else \
		echo "building the linters (the first time takes minutes)"; \
		GOBIN=$(CURDIR)/tmp/lint/bin go install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v$(LINTERS); \
	fi
	@mv tmp/lint/bin/golangci-lint $@
