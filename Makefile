# Development commands. docs/contributing/checks.md describes them, and .ci/run is the landing check.
#
# LEVEL selects how much a target checks: quick, landing or long. Each level includes the ones before it.
# PACKAGES replaces the packages of test, race and long. TESTFLAGS is passed to go test.
SHELL       := bash
.SHELLFLAGS := -euo pipefail -c
MAKEFLAGS   += --no-print-directory
.PHONY: test race lint web generate long faults site package release

LEVEL    := quick
PACKAGES :=
ifeq ($(filter $(LEVEL),quick landing long),)
$(error LEVEL must be quick, landing or long)
endif

# With fewer garbage collections, the compiler needs 12 % less CPU time, and the linter 25 %.
export GOGC ?= 400
# This flag affects only main packages, so the targets share their compiled packages with a plain go command.
export GOFLAGS := $(shell go env GOFLAGS) -buildvcs=false
ifeq ($(LEVEL),long)
# Many long tests build programs in temporary folders. With -trimpath, those builds share their packages.
GOFLAGS += -trimpath
endif

# Packages. A new package belongs to the landing and long levels without an entry here.

SCAFFOLD := ./cmd/troupe/internal/scaffold
# The games that `troupe new` writes. Patterns with ... skip their folders.
STARTERS  = $(patsubst %/,%,$(sort $(dir $(shell find $(SCAFFOLD)/_* -name '*.go'))))
# The modules that have a workspace of their own.
SEPARATE  = $(patsubst %/go.work,%,$(shell git ls-files '*/go.work'))
# tested returns the packages that match the patterns and have tests.
tested = $(patsubst github.com/troupe-go/troupe%,.%,$(shell go list -e -f '{{if or .TestGoFiles .XTestGoFiles .Error}}{{.ImportPath}}{{end}}' $(1)))
# without removes the packages whose path has a folder of that name.
without = $(foreach package,$(2),$(if $(findstring /$(1)/,$(package)/),,$(package)))

# The public packages of five modules, and the core below them. The other modules have large dependencies of their own.
PUBLIC = $(call without,internal,$(call without,examples,$(call tested,./... ./mq/... ./gate/... ./account/... ./console/...)))
QUICK  = $(filter-out ./docs ./gate/conversations,$(PUBLIC)) ./internal/tests/clustertest ./internal/core/...
# On Windows and macOS, only these packages are tested. The workflow for those systems reads this line.
PORTABLE := . ./orm ./troupetest ./transport ./leaderboard ./matchmaking ./internal/core/mpsc ./internal/core/wheel ./gate/client ./gate/live ./gate/room ./cmd/troupe/internal/dev ./cmd/troupe/internal/scaffold/_game

# The landing check leaves out the packages whose tests mostly start processes, and the simulation of Raft.
LONG_ONLY      := ./chaos% ./examples/mmo% ./examples/room% ./examples/studio% ./internal/tests/coresim
LANDING_ANYWAY := ./chaos/compat ./chaos/mutants ./chaos/systemtest/fleet ./chaos/systemtest/launched ./examples/mmo/game
# The slowest packages start first, so that no CPU waits for them at the end.
SLOWEST        := ./orm/mysql ./orm/postgres ./mq ./gate/... ./account
LANDING         = $(LANDING_ANYWAY) $(filter-out $(LONG_ONLY),$(call tested,$(SLOWEST) work $(STARTERS)))

RACE := ./mq ./gate . ./internal/tests/clustertest ./orm ./transport ./internal/core/...
# The modules left out have no goroutines of their own, or dependencies that take minutes to build with the race detector.
RACE_LONG = $(filter-out ./cmd/troupe% ./orm/mongo% ./orm/sqlite%,$(call tested,work))

# Programs. These are targets, so they must not contain the path of the checkout, which may have spaces.

GOLANGCI   := bin/golangci-lint-2.16.0
ACTIONLINT := bin/actionlint-1.7.12
# The npm packages that tests use. The examples import the first.
NPM := clients/ts examples/mmo/web examples/room/web mq/nats/testdata/shop web
# This file marks a complete installation. An interrupted npm leaves the folder.
INSTALLED := node_modules/.installed
NPM_READY := bin/npm.installed

# Go's test cache misses the programs and servers that a test uses, so every test runs. `make lint` has go vet.
# Tests below the long level spend much of their time waiting, so two packages run per CPU.
TEST      := go test -count=1 -vet=off -p $$((2 * $$(getconf _NPROCESSORS_ONLN)))
TEST_LONG := TROUPE_TEST_LONG=1 go test -count=1 -vet=off -timeout 1h
TOOL      := go -C tools run
LINT      := GOMEMLIMIT=6GiB "$(CURDIR)/$(GOLANGCI)" run --config "$(CURDIR)/.golangci.yml"
# One cache per checkout: cached findings have absolute paths, and those of another checkout would not match the exclusions.
export GOLANGCI_LINT_CACHE ?= $(CURDIR)/tmp/lint

# each runs a command in every folder of a list, and stops at the first failure.
each = for folder in $(1); do echo "== $$folder"; (cd $$folder && $(2)) || exit 1; done
# each_game runs the generator with the flags $(1) for every go:generate line that calls it, in the files that match $(2).
each_game = go build -o bin/ ./cmd/troupe; failed=0; while IFS=: read -r file line; do \
		(cd $$(dirname $$file) && "$(CURDIR)/bin/troupe" gen $(1) $${line\#\#*troupe gen} </dev/null) || { echo "FAILED: $$file"; failed=1; }; \
	done < <(git grep --untracked -E '^//go:generate .*troupe gen' -- $(2) ':!*_test.go'); exit $$failed

# Checks.

ifeq ($(LEVEL),quick)
test:
	@$(TEST) -short $(TESTFLAGS) $(or $(PACKAGES),$(if $(filter linux,$(shell go env GOOS)),$(QUICK),$(PORTABLE)))
else ifeq ($(LEVEL),landing)
test: $(NPM_READY)
	@$(TEST) -timeout 30m $(TESTFLAGS) $(or $(PACKAGES),$(LANDING))
ifndef PACKAGES
	@$(TEST) -tags mpscmodel $(TESTFLAGS) ./internal/core/mpsc ./internal/core/sched
	@cd tools && $(TEST) $(TESTFLAGS) ./...
endif
else ifdef PACKAGES
test: $(NPM_READY)
	@$(TEST_LONG) $(TESTFLAGS) $(PACKAGES)
else
# The root module is tested outside the workspace, with the versions that its users get.
test: $(NPM_READY)
	@GOWORK=off $(TEST_LONG) $(TESTFLAGS) ./...
	@$(TEST_LONG) $(TESTFLAGS) $(filter-out $(call tested,./...),$(call tested,work $(STARTERS)))
	@$(call each,$(SEPARATE),$(TEST_LONG) $(TESTFLAGS) ./...)
	@$(TEST_LONG) -tags mpscmodel $(TESTFLAGS) ./internal/core/mpsc ./internal/core/sched
	@$(TEST_LONG) -tags troupemodel $(TESTFLAGS) ./internal/tests/sim
endif

ifeq ($(LEVEL),long)
race: $(NPM_READY)
	@go test -count=1 -vet=off -race -timeout 1h $(TESTFLAGS) $(or $(PACKAGES),$(RACE_LONG))
else
race:
	@$(TEST) -race -short -timeout 30m $(TESTFLAGS) $(or $(PACKAGES),$(RACE))
ifndef PACKAGES
	@$(TEST) -race -timeout 30m $(TESTFLAGS) ./internal/tests/sim -seeds 1
endif
endif

# staticcheck and unparam analyze all dependencies of a module. They are left out where those
# are a whole database or framework, and our own code is a few files.
LIGHTLY_LINTED := bench/peers/% observe/otel/collectortest

# golangci-lint is last, because only it can use all CPUs when the other stages of .ci/run have ended.
lint: $(ACTIONLINT) $(GOLANGCI) web/$(INSTALLED)
	@$(ACTIONLINT)
	@shellcheck .ci/*
	@npm --prefix web run --silent lint
	@$(TOOL) ./cmd/deps
	@$(TOOL) ./cmd/doccheck
	@go run ./cmd/troupe/internal/librarygen -check
	@$(call each_game,-check,'*.go' ':!bench')
	@$(LINT) $(patsubst %,%/...,$(shell sed -n 's/^[[:space:]]*\(\.[^ ]*\)$$/\1/p' go.work)) $(STARTERS)
	@cd tools && $(LINT) ./...
ifeq ($(LEVEL),long)
	@go mod verify
	@$(call each,$(SEPARATE),GOWORK=off go mod tidy -diff)
	@$(call each_game,-check,'bench/*.go')
	@$(call each,$(filter-out tools $(LIGHTLY_LINTED),$(SEPARATE)),$(LINT) ./...)
	@$(call each,$(filter $(LIGHTLY_LINTED),$(SEPARATE)),$(LINT) --disable staticcheck --disable unparam ./...)
	@CGO_ENABLED=0 GOARCH=386 go vet ./...
	@go vet -tags mpscmodel ./internal/core/mpsc
	@go vet -tags hotfix ./examples/mmo/server
	@$(TOOL) ./cmd/doccheck -vet
endif

web: $(NPM_READY)
	@$(call each,$(NPM),npm run --silent --if-present check)
ifeq ($(LEVEL),long)
	@$(call each,$(NPM),npm run --silent --if-present test)
else
	@npm --prefix clients/ts test --silent
	@npm --prefix web run --silent test:landing
endif

long:
	@$(MAKE) LEVEL=long test race $(if $(PACKAGES),,web lint)

# Real processes are killed, paused and partitioned; docs/contributing/reliability.md has the invariants.
SEEDS    := 30
FUZZTIME := 5s
IN_MEMORY := if [ -d /dev/shm ]; then export TMPDIR=/dev/shm; fi
faults: export TROUPE_TEST_LONG := 1
faults:
	@$(IN_MEMORY); go run ./chaos -duration 1m -every 500ms -pairs 0 -rate 1500 -faults kill,stop-three-ttl,isolate,lose-quorum -seed 1 -json
	@$(IN_MEMORY); go run ./chaos -duration 1m -faults all -seed 11 -json
	@$(IN_MEMORY); go run ./chaos -letters -duration 345s -rate 300 -seed 1 -ttl 5s -pairs 0 -json
	@go run ./chaos/mutants -fast
	@$(TEST_LONG) -tags troupemodel -run TestLoad ./internal/tests/sim -first 101 -seeds 100
	@$(IN_MEMORY); $(TEST_LONG) -run '^TestDrill$$' ./examples/bank ./examples/room ./examples/mmo/game ./jobs ./matchmaking -seeds $(SEEDS)
	@$(TOOL) ./cmd/fuzz -time $(FUZZTIME)

# Generated files and releases.

# With one version of each dependency, users get what the workspace has tested, and the checks compile it once.
generate: web/$(INSTALLED)
	@$(TOOL) ./cmd/deps -write-work
	@go run ./cmd/troupe/internal/librarygen
	@$(call each_game,,'*.go')
	@npm --prefix web run --silent build
	@go work sync
	@$(call each,$(dir $(shell git ls-files --cached --others --exclude-standard '*go.mod')),GOWORK=off go mod tidy)

site: tools/site/$(INSTALLED)
	@npm --prefix tools/site run --silent check
	@npm --prefix tools/site run --silent build
	@echo "To read it: npm --prefix tools/site run preview"

package: DIR ?= $(CURDIR)/bin/modules
package:
	@$(TOOL) ./cmd/deps -write-folder "$(abspath $(DIR))"

release:
	$(if $(VERSION),,$(error name the version, as in make release VERSION=v0.1.0))
	@$(TOOL) ./cmd/deps -release $(VERSION) $(if $(DRY_RUN),,-tag)

# Files that the targets need.

$(NPM_READY): $(NPM:%=%/$(INSTALLED)) clients/ts/dist/index.js
	@mkdir -p bin && touch $@

clients/ts/dist/index.js: $(wildcard clients/ts/src/*) | clients/ts/$(INSTALLED)
	@npm --prefix clients/ts run --silent build

%/$(INSTALLED): %/package.json %/package-lock.json
	@rm -f $@ && cd $* && npm ci --no-audit --no-fund --loglevel=error >/dev/null && touch $(INSTALLED)

# A linter must be built with a Go release that is at least as new as that of the code.
# Most modules on GitHub are linters that .golangci.yml does not enable, and they compile faster without optimization.
$(GOLANGCI):
	@GOBIN="$(CURDIR)/bin" go install -ldflags='-s -w' -gcflags='github.com/...=-N -l -dwarf=false' \
		$(foreach used,golangci mgechev,-gcflags='github.com/$(used)/...=-dwarf=false') \
		github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v$(lastword $(subst -, ,$@))
	@mv bin/golangci-lint $@

$(ACTIONLINT):
	@GOBIN="$(CURDIR)/bin" go install -ldflags='-s -w' github.com/rhysd/actionlint/cmd/actionlint@v$(lastword $(subst -, ,$@))
	@mv bin/actionlint $@
