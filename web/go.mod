module github.com/troupe-go/troupe/web

go 1.27.0
