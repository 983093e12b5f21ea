// SPDX-License-Identifier: MIT

// Package admin is where people look at a running cluster and act on it: one address, one
// login and one audit for the pages and commands of all packages.
//
//	desk, err := admin.Join(node, admin.Config{Label: "production", Allow: login})
//	desk.Mount("queue", mq.Handler(queue))
//	err = node.Start(ctx)
//
// Do the same on every node: pages ask all of them. Those that serve people put the desk
// into an HTTP server besides, under any path, and may open a socket for the terminal:
//
//	mux.Handle("/admin/", http.StripPrefix("/admin", desk))
//	err = desk.ServeUnix("/run/game/admin.sock")
//
// Without Config.Allow, whoever comes from the machine itself may look, and nobody may do
// anything else.
//
// # Writing a page
//
// A page is an http.Handler whose addresses are relative. The desk has checked the right to
// look, the origin and the method before the page sees a request. What shows personal data
// asks Check for the right Read, and whatever changes something goes through Do, which asks
// for the right, writes the audit and then acts. Fields with the tag `troupe:",secret"` are
// never shown: JSON leaves them out.
//
// What happens on other nodes is asked for: each node answers by a function given to Answer,
// and Ask and AskAll collect.
package admin
