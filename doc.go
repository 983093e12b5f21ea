// SPDX-License-Identifier: MIT

// Package troupe is an embeddable library of virtual actors for game servers. Players, guilds
// and matches are plain Go structs whose exported methods handle one message at a time. They
// are activated on demand on any node of a cluster and passivated when idle. One binary is the
// whole server.
//
// # Getting started
//
// An actor is a struct that embeds [Actor]. Its exported methods are its message handlers.
//
//	type Player struct {
//		troupe.Actor
//		gold int64
//	}
//
//	func (p *Player) Earn(ctx context.Context, gold int64) (int64, error) {
//		p.gold += gold // no lock: one message at a time
//		return p.gold, nil
//	}
//
// A [Node] hosts actors. The zero [Config] is a standalone node in memory, without a port or a
// file. With a [ClusterConfig], the same actors run on several nodes.
//
//	node, err := troupe.New(troupe.Config{})
//	err = node.Register(troupe.Virtual[Player]("player"))
//	err = node.Start(ctx)
//	defer node.Stop(ctx)
//
//	var gold int64
//	err = node.Call(ctx, troupe.ID("player", 42), "Earn", &gold, 10)
//
// Player 42 is a virtual actor: it exists for every key, and its first message activates it.
// Calls by name suit consoles, tools and tests. For game code, "troupe gen" generates typed
// references:
//
//	gold, err := PlayerOf(node, 42).Earn(ctx, 10) // a call, waits for the reply
//	err = PlayerOf(node, 42).SendEarn(10)         // one-way
//
// # Overview
//
//   - Kinds of actors: [Virtual], [Stub] (a sharded service), [Singleton], [Pool], [Local].
//   - Lifecycle: [Activator], [Deactivator], [IdleAfter], [Spawn], [Actor.Watch].
//   - Dependencies: [Provide], [Service].
//   - Errors and retries: [CallError], [UserError].
//   - Slow work and call cycles: [Go], [Actor.Do], [Reentrant].
//   - Supervision: [Supervise], [Retries].
//   - Timers: [Actor.After], [Actor.Every], [Actor.Cron].
//   - Publish/subscribe: [Subscribe], [Publish], [ActorTopic].
//   - Backpressure: [MailboxLimit], [OnFull], [ErrBusy].
//   - Distributed locks and unique IDs: [Node.AcquireLease], [Node.NewIDSource].
//   - Monitoring: [Metrics], [DeadLetter], [Node.HealthHandler].
//   - Distributed tracing: [Tracer], [WithTrace], [TraceOf].
//   - Graceful shutdown: [Node.Stop].
//
// # Rules for handlers
//
// The compiler cannot check these rules. Other documents cite them by number.
//
//   - U1: Access an actor's fields only on its turn. Use [Go] or [Actor.Do] for work in another
//     goroutine.
//   - U2: Do not modify a value that you have sent or returned. Within a node, messages are not
//     copied, so slices, maps and pointers are shared. Return a copy of state that you will
//     modify later. Between nodes, an empty slice or map arrives as nil: test its length, and
//     give the difference no meaning.
//   - U3: Pass on the handler's context, and use the actor itself as the [Caller]:
//     AccountOf(p, 7).Pay(ctx, 5). They carry the deadline, the trace and the call chain. With
//     context.Background and the node, a call cycle ends only by its timeout.
//   - U4: Do not keep a handler's context. It ends with the turn.
//   - U5: Outside of its turn, do not use an actor as the Caller, or a reference created from
//     it. Use its Node.
//   - U6: Do not block in a handler of an [Inline] kind.
//   - U7: Save state that must survive. A panic, a passivation or a stop discards the instance.
//   - U8: Make a handler idempotent if callers retry it after an unknown outcome, or if its
//     kind has [Retries].
//   - U9: Export only handlers. Register refuses a type that has an exported method with
//     another signature, such as String() string.
//   - U10: Do not send messages from OnDeactivate. When the node stops, they are refused.
//   - U11: Do not block in the Logger, Metrics or DeadLetter of [Config]. The node calls them
//     while it delivers messages. It logs and survives a panic in Metrics or DeadLetter.
//   - U12: Register the same kinds with the same options on all nodes of a cluster, and use
//     [Role] to choose the hosts. A node does not start if a kind has a different class or
//     shard count than on the other members. Arguments and results must be serializable; other
//     types work only within one node.
//
// # Support API
//
// About a fifth of the exported names serve generated code and troupe's other packages. They
// follow the same compatibility policy as the rest, and each doc comment names its audience.
// A first reading can skip them:
//
//   - Generated code: [Handle], [HandleOf], [Invoke], [Post], [Broadcast], [PostDurable],
//     [WithdrawDurable], [StepOf], [Method], [MethodInfo], [AnyMethod], [Dispatcher].
//   - The console and other operations tools: [Node.Inspect], [Inspector], [Lookout],
//     [ActorInfo], [Argument], [Busy], [Depth], [Document], [Fault], [Message], [Running], [Text].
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
//   - orm: persistence of actor state in a database.
//   - gate: the client gateway.
//   - gate/live: state synchronization to clients.
//   - mq: durable messages and reminders.
//   - flow: behavior trees.
//   - console: the web console for operators.
//   - hotfix: replacing functions in a running server.
//   - observe/prom: Prometheus metrics.
//   - observe/otel: OpenTelemetry traces.
//   - troupetest: clusters inside a test, in virtual time.
//
// # Manual
//
// The [manual] starts with a [tutorial]. [Actors] and [Code generation] cover this package.
// docs/transactions.md covers [Atomically], which changes several actors together.
// [Guarantees and compatibility] defines what a program can rely on (P1 to P7), and the
// [glossary] maps the terms to those of Orleans and Akka. examples/hello and examples/bank in
// the repository are complete programs.
//
// [manual]: https://github.com/troupe-go/troupe/blob/main/docs/README.md
// [tutorial]: https://github.com/troupe-go/troupe/blob/main/docs/tutorial.md
// [Actors]: https://github.com/troupe-go/troupe/blob/main/docs/actors.md
// [Code generation]: https://github.com/troupe-go/troupe/blob/main/docs/codegen.md
// [Guarantees and compatibility]: https://github.com/troupe-go/troupe/blob/main/docs/promises.md
// [glossary]: https://github.com/troupe-go/troupe/blob/main/docs/glossary.md
package troupe
