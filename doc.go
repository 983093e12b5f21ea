// SPDX-License-Identifier: MIT

// Package troupe is an embeddable library of virtual actors for game servers. Players, guilds
// and matches are plain Go structs whose exported methods handle one message at a time. They
// are activated on demand on any node of a cluster and passivated when idle. One binary is the
// whole server.
//
// # Getting started
//
// This is a whole server, with flags, a database and graceful shutdown:
//
//	func main() {
//		server.Main(server.Config{
//			Kinds:     []troupe.Kind{troupe.Virtual[Player]("player")},
//			Documents: []*orm.Type{orm.Document[PlayerData]("player")},
//		})
//	}
//
//	// PlayerData is the state that is stored.
//	type PlayerData struct{ Gold int64 }
//
//	// Player is an actor. Its exported methods are its message handlers.
//	type Player struct {
//		troupe.Actor
//		doc orm.Doc[PlayerData]
//	}
//
//	func (p *Player) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }
//
//	func (p *Player) Earn(ctx context.Context, gold int64) (int64, error) {
//		p.doc.Data.Gold += gold // no lock: one message at a time
//		return p.doc.Data.Gold, p.doc.Save(ctx)
//	}
//
// Without flags, [github.com/troupe-go/troupe/server.Main] runs one node with an embedded
// database. "troupe new" writes such a game, together with a login, a web page and a test.
//
// A player exists for every key, and its first message activates it. "troupe gen" generates
// typed references. Their first argument is the calling actor or a [Node]:
//
//	gold, err := PlayerOf(node, 42).Earn(ctx, 10) // a call, waits for the reply
//	err = PlayerOf(node, 42).SendEarn(10)         // one-way
//
// Prefer these references, which the compiler checks. Tools and tests can also call by name:
//
//	err = node.Call(ctx, troupe.ID("player", 42), "Earn", &gold, 10)
//
// # The names that games use
//
// Most games need only these 30 names of this package:
//
//   - Declaring actors: embed [Actor], and create a [Kind] with [Virtual] (one actor per key),
//     [Stub] (a sharded service) or [Singleton].
//   - Options of a kind: [Shards], [IdleAfter], [MaxActive], [Supervise], [PlaceBy].
//   - Hosting actors: [Node]. Prefer package server, which creates it. Otherwise call [New] with a
//     [Config], whose zero value is a standalone node without a port or a file.
//   - Addresses: [ID] and [Name] return a [Ref]. A [Caller] is the sender of a message.
//   - Errors: [UserError] for the game's own, and [CallError] for the outcome of a failed call.
//   - Dependencies: [Provide], [Service].
//   - Timers, slow work and child actors: [Timer], [Go], [Spawn].
//   - Calls without blocking, and deferred replies: [Future], [WhenAll], [DeferReply].
//   - Transactions: [Atomically], [ErrConflict].
//   - Publish/subscribe: [Subscribe], [Publish], [ActorTopic].
//   - Unique IDs: [IDSource].
//
// # Further features
//
//   - Kinds that stay on one node: [Pool], [Local].
//   - Lifecycle: [Activator], [Deactivator], [Actor.Watch], [Retries], [Node.Stop].
//   - Scheduling: [Actor.After], [Actor.Every], [Actor.Cron], [Actor.Do], [Reentrant].
//   - Backpressure: [MailboxLimit], [OnFull], [ErrBusy].
//   - Clusters and distributed locks: [ClusterConfig], [Node.AcquireLease].
//   - Monitoring: [Metrics], [DeadLetter], [Node.HealthHandler].
//   - Distributed tracing: [Tracer], [WithTrace], [TraceOf].
//
// # Rules for handlers
//
// Read the [rules for handlers] (U1 to U12), which the compiler cannot check. Above all, access an
// actor's fields only on its turn, and save state that must survive. An actor with documents sends and
// receives copies. Other actors on one node share the slices, maps and pointers of their messages.
//
// # Support API
//
// About a fifth of the exported names serve generated code and troupe's other packages. They
// follow the same compatibility policy as the rest, and each doc comment names its audience.
// A first reading can skip them:
//
//   - Generated code: [Handle], [HandleOf], [Invoke], [InvokeAsync], [Post], [Broadcast],
//     [PostDurable], [WithdrawDurable], [StepOf], [RunIfStored], [RunAtomicOrDurable],
//     [Method], [MethodInfo], [AnyMethod], [Dispatcher].
//   - Tests and operations tools: [Node.Inspect], [Inspector], [Lookout],
//     [ActorInfo], [Argument], [Busy], [Document], [Fault], [Message], [Running], [Text].
//   - Durable messages in packages mq and orm: [Postbox], [WithPostbox], [Carrier], [Letter],
//     [Arrival], [Taken], [Mark], [DeliverLetters], [Hopeless].
//   - Package gate and other entry points: [Node.CallEncoded], [Node.CallEncodedHere],
//     [Node.SendEncoded], [Node.SendEncodedHere], [Node.MethodByNumber], [Node.WhileDraining],
//     [Node.SendEncodedWith], [StartSpan], [EncodeError], [DecodeError], [GateCall].
//   - Packages that attach state to actors, such as orm and flow: [Attachment], [Starter],
//     [Ender], [Saver], [Housekeep], [Actor.Attach], [Actor.Fenced], [Actor.Undisturbed].
//
// # Related packages
//
//   - server: a whole game server from a node, a database and optional parts.
//   - orm: persistence of actor state in a database.
//   - gate: the client gateway.
//   - gate/live: state synchronization to clients.
//   - gate/room: multiplayer matches.
//   - matchmaking: queues that group players into matches.
//   - leaderboard: scores, ranks and seasons.
//   - mq: durable messages and reminders.
//   - account: guests, passwords and identity providers.
//   - jobs: one change to many stored actors, exactly once.
//   - history: the record of changes to gold and items.
//   - table: game tables from spreadsheets.
//   - flow: behavior trees.
//   - rollout: versions of files on all nodes.
//   - console: the web console for operators.
//   - hotfix: replacing functions in a running server.
//   - observe/prom: Prometheus metrics.
//   - observe/otel: OpenTelemetry traces.
//   - troupetest: clusters inside a test, in virtual time.
//
// # Manual
//
// The [manual] starts with a [tutorial]. [Actors] and [Code generation] cover this package.
// docs/guides/data/transactions.md covers [Atomically], which changes several actors together.
// [Guarantees] defines what a program can rely on (P1 to P7), and the
// [glossary] maps the terms to those of Orleans and Akka. examples/hello and examples/bank in
// the repository are complete programs.
//
// [manual]: https://github.com/troupe-go/troupe/blob/main/docs/README.md
// [rules for handlers]: https://github.com/troupe-go/troupe/blob/main/docs/reference/actors.md#rules-for-handlers
// [tutorial]: https://github.com/troupe-go/troupe/blob/main/docs/start/tutorial.md
// [Actors]: https://github.com/troupe-go/troupe/blob/main/docs/guides/actors/actors.md
// [Code generation]: https://github.com/troupe-go/troupe/blob/main/docs/guides/actors/codegen.md
// [Guarantees]: https://github.com/troupe-go/troupe/blob/main/docs/reference/guarantees.md
// [glossary]: https://github.com/troupe-go/troupe/blob/main/docs/reference/glossary.md
package troupe
