// SPDX-License-Identifier: MIT

// Command bots plays against running gateways, and then audits all gold and items. It needs the servers' TICKET_KEY.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/troupe-go/troupe/examples/studio/bots"
	"github.com/troupe-go/troupe/examples/studio/protocol"
)

func main() {
	gateways := flag.String("gateways", "127.0.0.1:8700", "comma-separated `addresses` of the gateways")
	count := flag.Int("n", 20, "the number of bots")
	duration := flag.Duration("for", time.Minute, "the time to play")
	flag.Parse()
	key := protocol.Key(os.Getenv("TICKET_KEY"))
	if key == "" || *count < 1 {
		log.Fatal("set TICKET_KEY to the same secret as for the gateways, and -n to at least 1")
	}
	cfg := bots.Config{Dial: bots.TCP(strings.Split(*gateways, ",")...), Key: key, Count: *count}
	report, err := bots.Run(context.Background(), cfg, time.After(*duration))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(report)
}
