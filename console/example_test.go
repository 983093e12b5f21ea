// SPDX-License-Identifier: MIT

package console_test

import (
	"context"
	"fmt"
	"net/http"

	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/server"
)

// The part serves the console on the admin address. By default, only the local machine has access.
func Example() {
	ctx := context.Background()
	s, err := server.New(ctx, server.Config{ // a game calls server.Main instead
		Name: "mygame", HTTP: server.Off, AdminHTTP: "127.0.0.1:0",
		Parts: []server.Part{console.Part(console.Config{})},
	})
	panicOn(err)
	panicOn(s.Start(ctx))
	defer func() { panicOn(s.Stop(ctx)) }()

	page, err := http.Get(s.AdminURL() + "/admin/") // open this address in a browser
	panicOn(err)
	defer page.Body.Close()
	fmt.Println(page.Status, page.Header.Get("Content-Type"))
	// Output: 200 OK text/html; charset=utf-8
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
