// SPDX-License-Identifier: MIT

package nats_test

import (
	"flag"
	"fmt"

	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/mq/nats"
	"github.com/troupe-go/troupe/server"
)

// The program "shop" receives the event "purchase", and sends to actors of the kind "box". The part adds the flag -nats.
func ExamplePart() {
	cfg := server.Config{Parts: []server.Part{
		mq.Part(mq.Config{}),
		nats.Part(nats.Config{Programs: map[string]nats.Program{
			"shop": {Kinds: []string{"box"}, Events: []string{"purchase"}},
		}}),
	}}
	flags := flag.NewFlagSet("mygame", flag.ContinueOnError)
	cfg.RegisterFlags(flags) // server.Main does this

	_, usage := flag.UnquoteUsage(flags.Lookup("nats"))
	fmt.Println(usage)
	// Output: URLs of the NATS servers for external programs, separated by commas
}
