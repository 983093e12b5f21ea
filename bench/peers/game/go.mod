module github.com/troupe-go/troupe/bench/peers/game

go 1.27.0

require (
	github.com/coder/websocket v1.8.17
	github.com/jackc/pgx/v5 v5.14.1
	github.com/troupe-go/troupe v0.0.0
	github.com/troupe-go/troupe/account v0.0.0
	github.com/troupe-go/troupe/bench v0.0.0
	github.com/troupe-go/troupe/console v0.0.0
	github.com/troupe-go/troupe/gate v0.0.0
	github.com/troupe-go/troupe/orm/postgres v0.0.0
	golang.org/x/sync v0.25.0
	golang.org/x/sys v0.51.0
	google.golang.org/protobuf v1.36.12
)

require (
	github.com/armon/go-metrics v0.4.1 // indirect
	github.com/boltdb/bolt v1.3.1 // indirect
	github.com/bwmarrin/snowflake v0.3.0 // indirect
	github.com/coreos/go-oidc/v3 v3.22.0 // indirect
	github.com/fatih/color v1.14.1 // indirect
	github.com/go-jose/go-jose/v4 v4.1.9 // indirect
	github.com/hashicorp/go-hclog v1.6.3 // indirect
	github.com/hashicorp/go-immutable-radix v1.3.1 // indirect
	github.com/hashicorp/go-metrics v0.5.4 // indirect
	github.com/hashicorp/go-msgpack/v2 v2.1.2 // indirect
	github.com/hashicorp/golang-lru v1.0.2 // indirect
	github.com/hashicorp/raft v1.7.3 // indirect
	github.com/hashicorp/raft-boltdb/v2 v2.3.1 // indirect
	github.com/jackc/pgpassfile v1.0.0 // indirect
	github.com/jackc/pgservicefile v0.0.0-20240606120523-5a60cdf6a761 // indirect
	github.com/jackc/puddle/v2 v2.2.4 // indirect
	github.com/mattn/go-colorable v0.1.13 // indirect
	github.com/mattn/go-isatty v0.0.24 // indirect
	github.com/pires/go-proxyproto v0.16.0 // indirect
	go.etcd.io/bbolt v1.5.1 // indirect
	golang.org/x/crypto v0.62.0 // indirect
	golang.org/x/oauth2 v0.38.0 // indirect
	golang.org/x/text v0.45.0 // indirect
	pgregory.net/rapid v1.3.0 // indirect
)

replace (
	github.com/troupe-go/troupe => ../../..
	github.com/troupe-go/troupe/account => ../../../account
	github.com/troupe-go/troupe/bench => ../..
	github.com/troupe-go/troupe/console => ../../../console
	github.com/troupe-go/troupe/gate => ../../../gate
	github.com/troupe-go/troupe/orm/postgres => ../../../orm/postgres
)
