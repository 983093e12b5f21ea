// SPDX-License-Identifier: MIT

// Package web holds the built page, so that no tool is needed to play. To build it:
// npm ci && npm run build in this directory.
package web

import (
	"embed"
	"io/fs"
	"net/http"
)

//go:embed all:dist
var dist embed.FS

// Page serves the page, which loads nothing from elsewhere and runs in no frame.
func Page() http.Handler {
	files, err := fs.Sub(dist, "dist")
	if err != nil {
		files = dist // cannot happen: the path is constant and valid
	}
	server := http.FileServerFS(files)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", "default-src 'self'; connect-src 'self' ws: wss:; frame-ancestors 'none'")
		w.Header().Set("Cache-Control", "no-cache")
		server.ServeHTTP(w, r)
	})
}
