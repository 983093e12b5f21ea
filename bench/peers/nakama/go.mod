// The contender replaces these versions with those of the Nakama binary when it builds the plugin.
module github.com/troupe-go/troupe/bench/peers/nakama

go 1.27.0

require github.com/heroiclabs/nakama-common v1.44.2

require google.golang.org/protobuf v1.36.11 // indirect
