// SPDX-License-Identifier: MIT

package editor_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"

	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/flow/editor"
	"github.com/troupe-go/troupe/server"
)

// The editor shows the charts of flow.Part, and saves changes to their Dir.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	panicOn(err)
	defer os.RemoveAll(dir)
	charts := flow.Config{Dir: filepath.Join(dir, "charts")} // a game adds its Palettes and Files
	s, err := server.New(ctx, server.Config{                 // a game calls server.Main instead
		DataDir: dir, HTTP: server.Off, AdminHTTP: "127.0.0.1:0",
		Parts: []server.Part{flow.Part(charts), editor.Part()},
	})
	panicOn(err)
	panicOn(s.Start(ctx))
	defer func() { panicOn(s.Stop(ctx)) }()

	page, err := http.Get(s.AdminURL() + "/admin/charts/") // open this address in a browser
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
