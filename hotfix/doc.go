// SPDX-License-Identifier: MIT

// Package hotfix replaces functions of a running game (hot patching). Clients stay connected, no
// state is lost, and functions do not have to be registered in advance.
//
//	cfg.Parts = append(cfg.Parts, hotfix.Part(hotfix.Config{Keys: []ed25519.PublicKey{releaseKey}}))
//
// A game needs only [Part], [Config] and [ParseKey]. [Join] is for a program without package server.
//
// To apply a fix, run these commands in the game's repository, with the corrected source:
//
//	troupe fix build -for ./server -o wolves.fix
//	troupe fix sign wolves.fix -key release.key -why "wolves heal players"
//	troupe fix apply wolves.fix -to https://game-1:8443/admin
//
// The program must be built for linux/amd64 with cgo. A fix changes only function bodies.
// docs/reference/hot-fixes.md lists the limits and the alternatives.
//
// Nodes in one process share its code, so a fix applies to all of them together.
package hotfix
