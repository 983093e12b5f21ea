// SPDX-License-Identifier: MIT

// Package account is an optional part of a server that logs players in: as guests, with a password,
// with an OpenID Connect ID token, or with the ticket of any other platform.
//
//	cfg.Parts = append(cfg.Parts,
//		gate.Part(gate.PartConfig{}),
//		account.Part(account.Config{}))
//
// [Part] supplies the gateway's Authenticate, and serves the actions of clients under /account/. It
// also bans, exports and erases accounts. The player's kind needs a handler that deletes its documents:
//
//	func (p *Player) Erase(ctx context.Context) error { return p.doc.Delete(ctx) }
//
// [Config] chooses the ways to log in; see [OIDC] and [TicketFunc]. The game's own code
// finds, bans and imports accounts through [Accounts]. docs/guides/players/accounts.md is the guide.
package account
