module github.com/troupe-go/troupe/mq/nats

go 1.27.0

require (
	github.com/nats-io/nats-server/v2 v2.15.4
	github.com/nats-io/nats.go v1.56.0
	github.com/stretchr/testify v1.12.1
	github.com/troupe-go/troupe v0.0.0-20270110062833-bde58fcd7d4c
	github.com/troupe-go/troupe/mq v0.0.0-20270110062833-bde58fcd7d4c
	github.com/troupe-go/troupe/orm/mongo v0.0.0-20270110062833-bde58fcd7d4c
	github.com/troupe-go/troupe/orm/mysql v0.0.0-20270110062833-bde58fcd7d4c
	github.com/troupe-go/troupe/orm/postgres v0.0.0-20270110062833-bde58fcd7d4c
	github.com/troupe-go/troupe/orm/sqlite v0.0.0-20270110062833-bde58fcd7d4c
)

replace (
	github.com/troupe-go/troupe => ../..
	github.com/troupe-go/troupe/mq => ..
	github.com/troupe-go/troupe/orm/mongo => ../../orm/mongo
	github.com/troupe-go/troupe/orm/mysql => ../../orm/mysql
	github.com/troupe-go/troupe/orm/postgres => ../../orm/postgres
	github.com/troupe-go/troupe/orm/sqlite => ../../orm/sqlite
)
