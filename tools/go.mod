module github.com/troupe-go/troupe/tools

go 1.27.0

require (
	golang.org/x/mod v0.44.0
	golang.org/x/sync v0.25.0
)

require golang.org/x/tools v0.54.0 // indirect
