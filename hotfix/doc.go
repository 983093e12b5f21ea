// SPDX-License-Identifier: MIT

// Package hotfix corrects functions of a game while it runs: nobody is disconnected, no state is
// lost, and nothing has to be registered before.
//
//	fixes, err := hotfix.Join(node, hotfix.Config{Keys: []ed25519.PublicKey{releaseKey}}) // before node.Start
//	desk.Mount("fixes", fixes.Handler())
//
// Then, in the game's repository, with the corrected source:
//
//	troupe fix build -for ./server -o wolves.fix
//	troupe fix sign wolves.fix -key release.key -why "wolves heal players"
//	troupe fix apply wolves.fix -to https://game-1:8443/admin
//
// It works in programs for linux/amd64 that are built with cgo, and changes bodies of functions
// only. docs/hotfix.md has the limits, and what to do where it says no.
//
// Nodes of one process share its code, so they get a fix together.
package hotfix
