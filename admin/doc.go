// SPDX-License-Identifier: MIT

// Package admin is the admin server of a cluster. It gives the admin pages and CLI commands of
// all packages one HTTP address, one permission check and one audit log.
//
//	desk, err := admin.Join(node, admin.Config{Label: "production", Allow: login})
//	desk.Mount("queue", mq.Handler(queue))
//	err = node.Start(ctx)
//
// Call [Join] and mount the same pages on every node, because pages query all nodes. On the
// nodes that operators connect to, also add the [Desk] to an HTTP server, under any path. A
// Unix socket for the CLI is optional:
//
//	mux.Handle("/admin/", http.StripPrefix("/admin", desk))
//	err = desk.ServeUnix("/run/game/admin.sock")
//
// Without Config.Allow, HTTP requests from the local machine have the permission [Look], and
// all other HTTP requests are refused. Requests through a proxy do not count as local.
//
// # Writing a page
//
// A page is an http.Handler that uses relative URLs. Before a page receives a request, the
// admin server checks the permission Look and refuses cross-origin requests and form posts. A
// page that shows personal data calls [Desk.Check] with the permission [Read]. A page makes
// every change through [Desk.Do], which checks the permission, writes the audit log and then
// runs the action. Fields with the tag `troupe:",secret"` must never be shown; the pages of
// the library omit them.
//
// A page gets data from other nodes by queries. Each node registers a query handler with
// [Desk.Answer]. [Desk.Ask], [Desk.AskNode] and [Desk.AskAll] send a query and collect the
// responses.
package admin
