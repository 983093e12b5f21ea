// SPDX-License-Identifier: MIT

package mq_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/troupe-go/troupe/examples/recipes"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/server"
)

// A player mails gold to another player. Durable handlers need generated code, so the actors are
// those of examples/recipes. Its WriteMail deducts the gold, and sends it in the same save with
//
//	PlayerOf(p, to).DurableReceiveMail(mail)
func Example() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	s, stop := startExample(ctx, server.Config{
		Kinds:     recipes.Kinds(),
		Documents: recipes.Documents(),
		Parts:     []server.Part{mq.Part(mq.Config{})},
	})
	defer stop()

	const ann, bob = 1, 2
	gold := recipes.Goods{Item: "gold", Count: 100}
	sender := recipes.PlayerOf(s.Node(), ann)
	panicOn(recipes.PlayerOf(s.Node(), bob).Create(ctx))
	panicOn(sender.Grant(ctx, gold))
	panicOn(sender.WriteMail(ctx, bob, "Happy birthday", gold))

	// The message is saved. It would now arrive even after a crash.
	for range time.Tick(20 * time.Millisecond) {
		mails, err := recipes.InboxOf(s.Node(), bob).List(ctx)
		panicOn(err)
		if mail, ok := mails[1]; ok {
			fmt.Printf("%s: %d %s\n", mail.Text, mail.Attachment.Count, mail.Attachment.Item)
			break
		}
	}
	// Output: Happy birthday: 100 gold
}

// startExample starts a server in a temporary directory. A game calls server.Main instead.
func startExample(ctx context.Context, cfg server.Config) (s *server.Server, stop func()) {
	dir, err := os.MkdirTemp("", "example")
	panicOn(err)
	cfg.DataDir = dir
	cfg.HTTP, cfg.AdminHTTP = "off", "off"
	s, err = server.New(ctx, cfg)
	panicOn(err)
	panicOn(s.Start(ctx))
	return s, func() { panicOn(errors.Join(s.Stop(ctx), os.RemoveAll(dir))) }
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
