// SPDX-License-Identifier: MIT

package hotfix_test

import (
	"crypto/ed25519"
	"flag"
	"fmt"

	"github.com/troupe-go/troupe/hotfix"
	"github.com/troupe-go/troupe/server"
)

// releaseKey is a public key, as "troupe fix key" prints it. The private key stays off the servers.
const releaseKey = "flBOwkYTUhFlV4VJRLySMEBQ+3z19eoxB8AQQWEQboE="

// The server accepts the fixes that are signed with one key.
func Example() {
	key, err := hotfix.ParseKey(releaseKey)
	panicOn(err)
	server.Main(server.Config{
		Parts: []server.Part{hotfix.Part(hotfix.Config{Keys: []ed25519.PublicKey{key}})},
	})
}

// The flag -fix-key adds a key, so the program need not contain one. An incomplete key stops the start.
func ExamplePart() {
	cfg := server.Config{Parts: []server.Part{hotfix.Part(hotfix.Config{})}}
	flags := flag.NewFlagSet("mygame", flag.ContinueOnError)
	cfg.RegisterFlags(flags) // server.Main does this

	fmt.Println(flags.Set("fix-key", releaseKey))
	fmt.Println(flags.Set("fix-key", releaseKey[:20]))
	// Output:
	// <nil>
	// hotfix: bad key: want 32 bytes in base64
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
