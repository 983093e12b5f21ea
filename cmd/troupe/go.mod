module github.com/troupe-go/troupe/cmd/troupe

go 1.26.0

require golang.org/x/tools v0.49.0

require (
	golang.org/x/mod v0.39.0 // indirect
	golang.org/x/sync v0.22.0 // indirect
)

require github.com/troupe-go/troupe v0.0.0-20261226120013-8f9b547711bd

replace github.com/troupe-go/troupe => ../..
