# golangci-lint v2 (`make lint`, whose version is in the Makefile).
# The list is short on purpose: each linter has found real faults in code of
# this kind. What was considered and left out is at the end, with reasons.
version: "2"

run:
  tests: true
  allow-parallel-runners: true # each checkout has its own cache

linters:
  default: none
  enable:
    - depguard
    - errcheck
    - errname
    - errorlint
    - forbidigo
    - gochecknoinits
    - govet
    - ineffassign
    - misspell
    - nolintlint
    - revive
    - staticcheck
    - unparam
    - unused
    - usetesting
  settings:
    depguard:
      rules:
        # Consensus is an implementation detail with one owner.
        raft:
          files:
            - "!**/internal/cluster/metastore/**"
            - "!**/tools/**"
          deny:
            - pkg: github.com/hashicorp/raft
              desc: only internal/cluster/metastore may import hashicorp/raft
            - pkg: github.com/hashicorp/raft-boltdb
              desc: only internal/cluster/metastore may import a raft log store
        # The archived store dies under -race (checkptr).
        boltdb:
          deny:
            - pkg: github.com/boltdb/bolt
              desc: use go.etcd.io/bbolt
        # The library logs through an injected *slog.Logger.
        log:
          files:
            - "!$test"
            - "!**/cmd/**"
            - "!**/examples/**"
          deny:
            - pkg: log$
              desc: take a *slog.Logger from Config
    errcheck:
      exclude-functions:
        # Deferred closes of things that were only read, and writes to
        # in-memory buffers, have nothing to report.
        - (io.Closer).Close
        - (net.Conn).Close
        - (net.Listener).Close
        - (*os.File).Close
        - (*database/sql.Rows).Close
        - (*database/sql.DB).Close
        - (*database/sql.Tx).Rollback
        - (*go.etcd.io/bbolt.Tx).Rollback
        - (*go.etcd.io/bbolt.DB).Close
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - os.Remove
        - os.RemoveAll
    forbidigo:
      forbid:
        - pattern: ^log\.(Fatal|Panic).*$
          msg: return an error; the library never ends its host process
        - pattern: ^os\.Exit$
          msg: return an error; the library never ends its host process
        - pattern: \.VerifyLeader$
          msg: it takes answers to requests from before the call; what grants is a committed entry
        - pattern: ^fmt\.Print.*$
          msg: the library does not write to standard output
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: context-as-argument
        - name: error-naming
        - name: receiver-naming
        - name: var-naming
          arguments:
            - [] # allowed initialisms: the defaults
            - []
            - - skip-package-name-checks: true # internal/wire and the like are good names
    staticcheck:
      checks:
        - all
        - -ST1000 # package comments: revive says the same
        - -ST1005 # error text may start with a proper name
        - -ST1020 # comment forms of exported names: revive says the same
        - -ST1021
        - -ST1022
        - -QF* # quick fixes are suggestions of style, not faults
  exclusions:
    generated: lax
    presets:
      - std-error-handling
    rules:
      # Programs may print and exit; the rule is for libraries.
      - path: (^|/)(cmd|examples|bench|tools|chaos)/
        linters: [forbidigo, gochecknoinits]
      # Methods there implement other libraries' interfaces, or are handlers,
      # which return an error whether they need it or not.
      - path: (^|/)(bench|examples)/
        linters: [unparam]
      # Exported names in programs and internal packages are not an API.
      - path: (^|/)(examples|bench|tools|chaos|internal)/
        linters: [revive]
        text: exported
      - path: _test\.go$
        linters: [errcheck, unparam, forbidigo, revive]
      # Waiting for a goroutine's end, whose error somebody else has.
      - linters: [errcheck]
        source: ^\s*<-
      # Padding and stand-ins for real structs.
      - path: _test\.go$
        linters: [unused]
        text: ^field
      # "Full: the mailbox is at its bound" reads well in a list of constants.
      - linters: [revive]
        text: comment on exported (const|var) .* should be of the form
      # Examples print: that is how their output is checked.
      - path: example.*_test\.go$
        linters: [errname]

formatters:
  enable:
    - gofumpt
  settings:
    gofumpt:
      module-path: github.com/troupe-go/troupe
  exclusions:
    generated: lax

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

# Left out:
#   gci         gofumpt already groups standard library imports first; a fixed
#               third group brought churn and found no fault.
#   godot       full stops at the end of comments do not hide bugs.
#   noctx       its findings were all in tests that talk to loopback.
#   goimports   covered by the compiler and gofumpt.
#   wrapcheck   asks for a wrap at every return; we wrap once per layer.
#   exhaustive  enums on the wire must accept unknown values.
