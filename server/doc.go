// SPDX-License-Identifier: MIT

// Package server assembles a game server: a node, its database, the admin server, and the optional
// parts that the program names. It starts them in the right order, and shuts them down gracefully.
//
//	func main() {
//		server.Main(server.Config{
//			Name:      "mygame",
//			Kinds:     []troupe.Kind{troupe.Virtual[Player]("player")},
//			Documents: []*orm.Type{orm.Document[PlayerData]("player")},
//			Parts: []server.Part{
//				gate.Part(gate.PartConfig{Authenticate: login}),
//				console.Part(console.Config{}),
//				postgres.Part(postgres.Options{}),
//			},
//		})
//	}
//
// Without flags, this is a standalone node on loopback with the embedded store. Flags make the
// same binary a cluster member; see [Config.RegisterFlags]. Each optional package provides its own
// [Part], so a program links only what it names. Tests run the same Config through
// troupetest.Config.Server. Apart from those of "troupe dev", the package reads environment variables only in [WithEnvironment].
//
// Prefer [Main], which owns the process: flags, signals and the exit status. In a program that has its own
// main loop, [Run] runs a server until its context ends. [New], [Server.Start] and [Server.Stop] are the
// single steps. [Route] adds an HTTP handler, and [Of] returns an actor's [Server].
// docs/guides/actors/server.md is the guide.
package server
