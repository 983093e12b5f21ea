// SPDX-License-Identifier: MIT

// Package admin is the admin server of a cluster. It gives the admin pages and CLI commands of
// all packages one HTTP address, one permission check and one audit log.
//
// A game uses this package to decide who may do what, and to add pages of its own:
//
//	cfg.Admin = admin.Config{Label: "production", Allow: login} // cfg is a server.Config
//	s.Admin().Mount("gifts", page)                              // in the Setup of a server.Part
//
// [Config] sets the permission check, for which [Token] is ready-made. The [Desk] is a node's admin
// server. Mount the same pages on every node, because pages query all nodes. [Desk.Report] adds the
// game's own problems to the console.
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
// runs the action. Only users with the permission [Operate] can POST to a page, unless it is [Guarded].
// Fields with the tag `troupe:",secret"` must never be shown; the pages of
// the library omit them.
//
// A page gets data from other nodes by queries. Each node registers a query handler with
// [Desk.Answer]. [Desk.Ask], [Desk.AskNode] and [Desk.AskAll] send a query and collect the
// responses.
//
// # Without package server
//
// Prefer package server, which creates and serves the Desk. Otherwise call [Join] on every node before
// Node.Start. On the nodes that operators connect to, add the Desk to an HTTP server, under any path.
// [Desk.ServeUnix] adds a socket for the CLI.
//
//	mux.Handle("/admin/", http.StripPrefix("/admin", desk))
package admin
