// SPDX-License-Identifier: MIT

// Package account is an optional part of a server that logs players in: as guests, with a password,
// with an OpenID Connect ID token, or with the ticket of any other platform.
//
//	Parts: []server.Part{gate.Part(gate.PartConfig{}), account.Part(account.Config{Passwords: account.StrongPasswords})}
//
// The part supplies the gateway's Authenticate, and serves the actions of clients under /account/. It
// also bans, exports and erases accounts. The player's kind needs a handler that deletes its documents:
//
//	func (p *Player) Erase(ctx context.Context) error { return p.doc.Delete(ctx) }
//
// docs/guides/players/accounts.md is the guide.
//
// # Design
//
// No actor waits for a password hash. Due deletions are found by an indexed column instead of a
// reminder, so accounts need no queue. The player's own handler deletes its documents, because only
// their owner may write them.
package account
