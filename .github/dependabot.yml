# bench is left out: its published results name the versions that were measured.
version: 2
updates:
  - package-ecosystem: gomod
    directories:
      - /
      - /account
      - /chaos
      - /chaos/transports
      - /cmd/troupe
      - /console
      - /examples/mmo
      - /examples/room
      - /examples/studio
      - /flow/editor
      - /gate
      - /hotfix
      - /mq
      - /mq/nats
      - /observe/otel
      - /observe/otel/collectortest
      - /observe/prom
      - /orm/mongo
      - /orm/mysql
      - /orm/postgres
      - /orm/sqlite
      - /table/xlsx
      - /tools
      - /web
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    commit-message:
      prefix: deps
    groups:
      go: # one pull request, so that all modules keep the same versions
        patterns: ["*"]
    ignore:
      - dependency-name: github.com/troupe-go/troupe* # tools/cmd/deps sets these
      # raft-boltdb 2.3.1 does not build with these versions. They would block the whole pull request.
      - dependency-name: github.com/hashicorp/raft
        versions: [">= 1.8.0"]
      - dependency-name: github.com/hashicorp/go-metrics
        versions: [">= 0.7.0"]
      - dependency-name: github.com/armon/go-metrics # later versions have another module path

  - package-ecosystem: npm
    directories: [/clients/ts, /examples/mmo/web, /examples/room/web, /mq/nats/testdata/shop, /tools/site, /web]
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    commit-message:
      prefix: deps
    groups:
      npm:
        patterns: ["*"]
        update-types: [minor, patch]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    commit-message:
      prefix: ci
    groups:
      actions:
        patterns: ["*"]
