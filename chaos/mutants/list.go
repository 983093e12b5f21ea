// SPDX-License-Identifier: MIT

package main

// mutant is one rule left out.
type mutant struct {
	name  string
	layer string // the layer that has to notice
	// ablation: the check switches the rule off itself and passes if it finds
	// the violation.
	ablation bool
	edits    []edit
	check    []string // arguments of go test
	// anyFailure: the check is a unit test that names no invariant.
	anyFailure bool
	fast       bool
}

// edit replaces a piece of a file that occurs exactly once.
type edit struct{ file, old, new string }

func model(test string) []string {
	return []string{"./internal/tests/model", "-run", "TestCoreMutants/^" + test + "$"}
}

// coreTest is one unit test of package core.
func coreTest(test string) []string {
	return []string{"./internal/cluster/metastore/core", "-run", "TestMutants/^" + test + "$"}
}

// simulation is the core-only one, in one goroutine: it finds the same on every
// machine.
func simulation() []string {
	return []string{"./internal/tests/coresim", "-run", "TestSeeds", "-seeds", "20", "-shrink", "0"}
}

// nodes is the simulation of whole nodes.
func nodes() []string {
	return []string{"./internal/tests/sim", "-run", "TestSeeds", "-failfast", "-shrink", "0", "-timeout", "90s", "-seeds", "40"}
}

// underLoad is the load model of that simulation.
func underLoad() []string {
	return []string{"./internal/tests/sim", "-run", "TestLoad", "-failfast", "-shrink", "0", "-timeout", "150s", "-seeds", "100"}
}

// raftNodes is the simulation of the metastore with the real raft.
func raftNodes() []string {
	return []string{"./internal/cluster/metastore", "-run", "TestSimulation", "-failfast", "-timeout", "200s", "-sim.seeds", "60"}
}

// sessions is the model of client sessions.
func sessions() []string { return sessionTest("TestModel") }

// sessionTest is one test with the checks of that model.
func sessionTest(name string) []string {
	return []string{"./gate/internal/sessionmodel", "-run", name, "-failfast", "-timeout", "200s"}
}

// topics is the simulation of actor topics.
func topics() []string {
	return []string{".", "-run", "TestActorTopicSimulation", "-failfast", "-topic.seeds", "4"}
}

// rooms is the model of package room.
func rooms() []string {
	return []string{"./gate/room/internal/roommodel", "-run", "TestModel", "-failfast", "-timeout", "200s"}
}

// stakes is the model of joins, stakes and bad deploys. Its mutants need no cluster.
func stakes() []string {
	return []string{"./gate/room/internal/roommodel", "-run", "TestStakes", "-failfast", "-timeout", "200s", "-nodes", "1"}
}

// bank is the simulation of transactions across actors.
func bank() []string {
	return []string{"./internal/tests/txtest", "-run", "TestBank/memory", "-failfast", "-timeout", "120s", "-seeds", "10"}
}

// guildBank is the simulation of batches of transactions.
func guildBank() []string {
	return []string{"./internal/tests/txtest", "-run", "TestGuildBank", "-failfast", "-timeout", "120s", "-seeds", "10"}
}

// queueState is the model of the queue's log. Its mutants break the rules L1 to L6 of package queue, in that order.
func queueState() []string {
	return []string{"./internal/queue", "-run", "TestStateModel", "-failfast", "-timeout", "200s"}
}

// listed are 17 rules without which an invariant of docs/contributing/reliability.md breaks.
var listed = []mutant{
	{name: "no-fence-on-load", layer: "L2", edits: []edit{
		{"orm/token.go", "\t}\n\treturn first\n", "\t}\n\treturn row\n"},
	}, check: nodes()},
	{name: "no-flush-seq", layer: "L2", edits: []edit{
		{"orm/token.go", "row.Seq>>loadBit == t.Seq>>loadBit && row.Seq < t.Seq", "row != t"},
	}, check: simulation(), fast: true},
	{name: "entity-epoch", layer: "L0", ablation: true, check: coreTest("entity-epoch")},
	{name: "expire-cas", layer: "L1", ablation: true, check: model("expire-cas"), fast: true},
	{name: "no-grace", layer: "L1", ablation: true, check: model("grace")},
	{name: "ack-deadline", layer: "L1", ablation: true, check: model("ack-deadline")},
	{name: "wall-clock", layer: "L0", edits: []edit{
		{"internal/cluster/metastore/clock_linux.go", "unix.ClockGettime(unix.CLOCK_BOOTTIME,", "unix.ClockGettime(unix.CLOCK_REALTIME,"},
	}, check: []string{"./internal/cluster/metastore", "-run", "TestClockCountsFromBoot"}},
	{
		name: "verify-leader-grants", layer: "L0", edits: granting("n.raft.VerifyLeader().Error() == nil"),
		check: []string{"./internal/cluster/metastore", "-run", "TestConfirmedLeaderGrantsNothing"},
	},
	{name: "state-leader-grants", layer: "L2", edits: granting("n.raft.State() == raft.Leader"), check: raftNodes(), fast: true},
	{name: "gate", layer: "L1", ablation: true, check: model("gate")},
	{name: "release-before-flush", layer: "L2", edits: []edit{
		{"cluster_handoff.go", "if err := c.runDeactivate(true); err != nil {", "if err := error(nil); err != nil {"},
	}, check: nodes()},
	{name: "transfer-same-epoch", layer: "L1", ablation: true, check: model("transfer-epoch")},
	{name: "dedupe-not-saved", layer: "L0", ablation: true, check: coreTest("dedupe-save")},
	{name: "no-sync", layer: "L0", edits: []edit{
		{"internal/cluster/metastore/store.go", "Timeout:        lockWait,", "Timeout:        lockWait,\n\t\t\tNoSync: true,"},
		{"internal/cluster/metastore/store.go", "FreelistType:   bbolt.FreelistMapType,\n\t\t},", "FreelistType:   bbolt.FreelistMapType,\n\t\t},\n\t\tNoSync: true,"},
	}, check: []string{"./internal/cluster/metastore", "-run", "TestPowerCut"}, anyFailure: true},
	{name: "continue-after-fsync-error", layer: "L0", edits: []edit{
		{"internal/cluster/metastore/store.go", "w.pace.end(begun)\n\tif err != nil {", "w.pace.end(begun)\n\tif err != nil && w.fail == nil {"},
	}, check: []string{"./internal/cluster/metastore", "-run", "TestDiskError", "-timeout", "60s"}, anyFailure: true},
	{name: "gateway-ignores-epochs", layer: "L0", edits: []edit{
		{"gate/push.go", "if !g.fences.admit(p.From, p.Fence) {", "if false {"},
		{"gate/push.go", "if p.Fence.Before(s.fence) {", "if false {"},
	}, check: []string{"./gate", "-run", "TestZombiePushesAreRefused"}, anyFailure: true},
	{name: "retry-as-new", layer: "L0", edits: []edit{
		{"gate/request.go", "return nil // sent again after a resume", "s.lastRequest = r.Seq - 1 //"},
	}, check: []string{"./gate", "-run", "TestResumeSendsWhatWasMissed"}, anyFailure: true},
}

func schedulerModel() []string {
	return []string{"./internal/core/sched", "-tags", "mpscmodel", "-run", "TestRandomOrders"}
}

// extra are further ones.
var extra = []mutant{
	{name: "sched-yield-without-helper", layer: "L1", edits: []edit{
		{"internal/core/sched/worker.go", "if w.queue.claimHelper() {", "if false {"},
	}, check: schedulerModel(), anyFailure: true},
	{name: "sched-listed-before-put", layer: "L1", edits: []edit{
		{"internal/core/sched/worker.go", "\tmayPassQueue :=", "\tlisted := time.Duration(w.listed.Load())\n\tmayPassQueue :="},
		{"internal/core/sched/worker.go", "if listed := time.Duration(w.listed.Load()); ", "if "},
	}, check: schedulerModel(), anyFailure: true},
	{name: "sched-unlisted-after-take", layer: "L1", edits: []edit{
		{"internal/core/sched/slot.go", "\t\tw.listed.Store(0)\n", "\t\tdefer w.listed.Store(0)\n"},
	}, check: schedulerModel(), anyFailure: true},
	{name: "sched-period-read-once", layer: "L1", edits: []edit{
		{"internal/core/sched/slot.go", "needed != c.period.Load()", "false"},
	}, check: schedulerModel(), anyFailure: true},
	{name: "sched-counted-read-once", layer: "L1", edits: []edit{
		{"internal/core/sched/sched.go", "if !home.counted.Load() || !home.hot.CompareAndSwap(w, nil) {", "if true {"},
	}, check: schedulerModel(), anyFailure: true},
	{name: "expire-term", layer: "L1", ablation: true, check: model("expire-term")},
	{name: "pause-detector", layer: "L0", ablation: true, check: coreTest("pause-hold")},
	{name: "model-fence", layer: "L1", ablation: true, check: []string{"./internal/tests/model", "-run", "TestFenceAblations"}},
	{name: "core-in-simulation", layer: "L2", ablation: true, check: []string{"./internal/tests/coresim", "-run", "TestCoreMutants"}},
	{name: "turn-without-lease", layer: "L0", edits: []edit{
		{"cluster_directory.go", "\tif lease == core.GateLive {\n\t\treturn true", "\tif true {\n\t\treturn true"},
	}, check: []string{".", "-run", "TestClusterNoTurnWithoutLease"}},
	{name: "drop-at-full-send-queue", layer: "L2", edits: []edit{
		{"cluster_directory.go", "case isQueueFull(err):", "case false:"},
	}, check: underLoad()},
	{name: "future-returned-after-move", layer: "L2", edits: []edit{
		{"cluster_remote.go", "case m.remote != nil && !cl.mayForward(m):", "case m.remote != nil:"},
	}, check: underLoad()},
	{name: "no-epoch-in-documents", layer: "L2", edits: []edit{
		{"node.go", "n.cluster.meta.Generation() + 1", "n.cluster.meta.Generation()"},
	}, check: nodes()},
	{name: "session-offline-not-found", layer: "L2", edits: []edit{
		{"gate/cluster.go", "\ts := g.current(player)\n\tif s == nil {", "\ts := g.current(player)\n\tif s == nil || !s.online() {"},
		{"gate/presence_push.go", "\t\tp.dropped++\n", ""},
		{"gate/presence_push.go", "\t\tp.dropped += p.waiting.ordinary()\n", ""},
	}, check: sessions()},
	{name: "session-not-replaced", layer: "L2", edits: []edit{
		{"gate/presence.go", "knowsAllSessions := p.certainty == verified && !p.awaitsSession()", "knowsAllSessions := true"},
	}, check: sessions()},
	{name: "session-restored-unverified", layer: "L2", edits: []edit{
		{"gate/presence_find.go", "if !isActor || !joined {", "if !isActor || !joined || true {"},
		{"gate/presence.go", "\t\tmissed += p.sent\n", ""},
	}, check: sessions()},
	{name: "session-held-pushes-unreported", layer: "L2", edits: []edit{
		{"gate/presence_push.go", "if joined && missed > 0 {", "if joined && false {"},
	}, check: sessions()},
	{name: "attached-writes-behind-a-gap", layer: "L2", edits: []edit{
		{"gate/attach_conn.go", "if !at.follows(c.position) {", "if false {"},
	}, check: []string{"./gate", "-run", "TestAttachedClientSeesNoGap"}},
	{name: "attached-replaced-session-acts", layer: "L2", edits: []edit{
		{"gate/attach_dispatch.go", "p.session.ID == f.Session && ", ""},
	}, check: []string{"./gate", "-run", "TestAttachedSecondLogin"}},
	{name: "session-deploy-as-departure", layer: "L2", edits: []edit{
		{"gate/session.go", "if s.isInterruptedBy(bye.Reason) {", "if false {"},
		{"gate/gate_backend.go", "return e.Reason == frame.ReasonShutdown.String()", "return false && e.Reason == frame.ReasonShutdown.String()"},
	}, check: sessions()},
	{name: "session-lost-gate-verified", layer: "L2", edits: []edit{
		{"gate/presence.go", "if e.Reason == reasonGateLost {", "if false {"},
	}, check: sessionTest("TestLoginReplacesTheSessionOfALostGate")},
	{name: "session-not-listed", layer: "L2", edits: []edit{
		{"gate/directory_home.go", "range args.Add {", "range args.Add[:0] {"},
	}, check: sessions()},
	{name: "session-one-home-suffices", layer: "L2", edits: []edit{
		{"gate/directory.go", "homeQuorum     = 2", "homeQuorum     = 1"},
	}, check: []string{"./gate", "-run", "TestDirectoryToleratesOneHome"}, anyFailure: true},
	{name: "session-not-listed-again", layer: "L2", edits: []edit{
		{"gate/directory_listing.go", "if l.ring != current.id {", "if false {"},
	}, check: []string{"./gate", "-run", "TestDirectoryFollowsTheMembers"}, anyFailure: true},
	{name: "session-no-fallback", layer: "L2", edits: []edit{
		{"gate/directory.go", "gates = append(gates, r.rings[i].nodes...)", "_ = i"},
	}, check: []string{"./gate", "-run", "TestDirectorySurvivesAllHomes"}, anyFailure: true},
	{name: "session-host-not-followed", layer: "L2", edits: []edit{
		{"gate/push_senders.go", "e.senders.setHost(node)", "_ = node"},
	}, check: sessionTest("TestCrashOfTheActorsPreviousNode")},
	{name: "session-sender-not-relayed", layer: "L2", edits: []edit{
		{"gate/push_anywhere.go", "if !args.Relay {", "if true {"},
	}, check: sessionTest("TestCrashAfterTheFirstPush")},
	{name: "session-crashed-gate-unreported", layer: "L2", edits: []edit{
		{"gate/push_leaving.go", "range messages {", "range messages[:0] {"},
	}, check: sessionTest("TestCrashOfTheGateOfAnOutdated")},
	{name: "session-list-not-kept", layer: "L2", edits: []edit{
		{"gate/gate.go", "\t\tg.handOverInterrupted(ctx)", "\t\tg.interrupted.close()"},
	}, check: sessions()},
	{name: "topic-frame-without-barrier", layer: "L2", edits: []edit{
		{"topic_fanout.go", "Class: sendqueue.Topics, Barrier: true}", "Class: sendqueue.Topics}"},
	}, check: topics(), anyFailure: true},
	{name: "topic-frame-passes-cell", layer: "L2", edits: []edit{
		{"topic_fanout.go", "\tif x == nil {\n", "\tif link := c.extra().lastLink.Load(); x == nil && c.where.Load() != whereHere {\n\t\treturn link, receiver\n\t} else if x == nil {\n"},
		{"topic_fanout.go", "\t\tif m.cell.kind.clustered {", "\t\tif m.cell.kind.clustered && m.epoch != 0 {"},
	}, check: topics(), anyFailure: true},
	{name: "room-opens-again", layer: "L2", edits: []edit{
		{"gate/room/room_open.go", "if !r.record.Data.Opened.IsZero() {", "if r.record.Data.exists() && !r.record.Data.ended() {"},
	}, check: rooms()},
	{name: "room-second-seat", layer: "L2", edits: []edit{
		{"gate/room/player_seat.go", "e.Matched && offered, isForJourney:", "e.Matched && offered, isForJourney, !e.Matched:"},
	}, check: rooms()},
	{name: "room-result-before-save", layer: "L2", edits: []edit{
		{"gate/room/room_delivery.go", "r.afterSave(ctx, deliverDue)", "deliverDue()"},
	}, check: rooms()},
	{name: "room-result-repeated", layer: "L2", edits: []edit{
		{"gate/room/player_result.go", "\t\ts.Past[s.owing(m.Pass)] = stay{Room: m.From}\n", ""},
	}, check: rooms()},
	{name: "room-keeps-erased-player", layer: "L2", edits: []edit{
		{"gate/room/player.go", "p.eraseFromRooms(ctx), ", ""},
	}, check: rooms()},
	{name: "room-outage-counts", layer: "L2", edits: []edit{
		{"gate/room/outages.go", "for _, o := range list {", "for _, o := range list[:0] {"},
	}, check: rooms()},
	{name: "room-not-woken", layer: "L2", edits: []edit{
		{"gate/room/watchdog.go", "return index.Reached(ctx, round)", "return nil"},
	}, check: rooms()},
	{name: "room-overfilled", layer: "L2", edits: []edit{
		{"gate/room/room_join.go", "case len(players) > r.unheldSeats():", "case len(players) > r.unheldSeats()+1:"},
	}, check: stakes()},
	{name: "room-reuse-drops-payout", layer: "L2", edits: []edit{
		{"gate/room/room_join.go", "r.Owed = append(r.Owed, r.Members[i])", "_ = i"},
	}, check: stakes()},
	{name: "room-purchase-for-next-player", layer: "L2", edits: []edit{
		{"gate/room/room_guard.go", "slices.ContainsFunc(d.Owed, isFormer)", "slices.ContainsFunc(d.Owed[:0], isFormer)"},
	}, check: stakes()},
	{name: "room-pot-not-returned", layer: "L2", edits: []edit{
		{"gate/room/room_results.go", "d.returnPot(seats)", "d.returnPot(nil)"},
	}, check: stakes()},
	{name: "room-settlement-repeated", layer: "L2", edits: []edit{
		{"gate/room/player_result.go", "max(list.First, s.settledFor(m.Pass)+1)", "list.First"},
	}, check: stakes()},
	{name: "room-command-for-next-player", layer: "L2", edits: []edit{
		{"gate/room/command_typed.go", "if r.isSentByOtherPlayer(seat) {", "if false {"},
	}, check: stakes()},
	{name: "room-pause-does-not-wait", layer: "L2", edits: []edit{
		{"gate/room/room_pause.go", "r.service.monitor.reached(r.pauseEnd)", "r.checks > 5"},
	}, check: stakes()},
	{name: "room-command-keeps-half", layer: "L2", edits: []edit{
		{"gate/room/command.go", "rollBack != nil && rollBack()", "rollBack != nil"},
	}, check: stakes()},
	{name: "room-command-overtaken", layer: "L2", edits: []edit{
		{"gate/request_command.go", "\t\ts.awaitCommandsLocked()\n", ""},
	}, check: []string{"./gate/room", "-run", "TestDirectCommands"}, anyFailure: true},
	{name: "tx-timeout-as-no", layer: "L2", edits: []edit{
		{"transaction_participant.go", "result.Committed, p.unresolved = p.resolve()", "result.Committed = false"},
	}, check: bank(), anyFailure: true},
	{name: "tx-read-instead-of-swap", layer: "L2", edits: []edit{
		{"orm/transaction.go", "case now == no, prepared.CanWrite(now):", "case prepared.CanWrite(now):\n\t\t\treturn false, nil\n\t\tcase now == no:"},
	}, check: bank(), anyFailure: true},
	{name: "tx-watcher-in-prepare", layer: "L2", edits: []edit{
		{"orm/transaction.go", "u.checkSize(b, len(w.Data))", "if b.watcher != nil {\n\t\t\tb.watcher.Look()\n\t\t}"},
	}, check: bank(), anyFailure: true},
	{name: "tx-batch-keeps-refused", layer: "L2", edits: []edit{
		{"transaction_batch.go", "\t\trollBack()\n", "\t\t_ = rollBack\n"},
	}, check: guildBank()},
	{name: "tx-batch-early-refusal", layer: "L2", edits: []edit{
		{"transaction_batch.go", "b.phase == phaseCommitted || f.panicked:", "b.phase == phaseCommitted || !f.result.Committed:"},
	}, check: guildBank()},
	{name: "tx-batch-doubt-as-no", layer: "L0", edits: []edit{
		{"transaction_batch.go", "b.phase == phaseInDoubt && f.result.Committed:", "false:"},
	}, check: []string{"./internal/tests/txtest", "-run", "TestBatchOfAFencedActor"}, anyFailure: true},
	{name: "history-keeps-rollback", layer: "L0", edits: []edit{
		{"orm/history_turn.go", "\t\tr.pending = slices.Delete(r.pending, was.entries, len(r.pending))\n", ""},
	}, check: []string{"./history", "-run", "TestTransactions"}},
	{name: "history-key-of-write", layer: "L0", edits: []edit{
		{"orm/history_record.go", "w.Token = token", "w.Token, w.Key = token, w.Key+token.String()"},
	}, check: []string{"./history", "-run", "TestEntryIsStoredOnce"}},
	{name: "tx-outbox-not-restored", layer: "L2", edits: []edit{
		{"orm/transaction.go", "\t\tm.box = p.outbox\n", ""},
	}, check: bank(), anyFailure: true},
	{name: "queue-frees-wrong-class", layer: "L0", edits: []edit{
		{"transport/queue.go", "q.charge(msg.class, -len(msg.b), -1)", "q.charge(sendqueue.OneWay, -len(msg.b), -1)"},
	}, check: []string{"./transport", "-run", "TestQueueModel", "-rapid.nofailfile"}, anyFailure: true},
	{name: "queue-wakes-first-cells-only", layer: "L0", edits: []edit{
		{"cluster_sendqueue.go", "return cells, true", "return cells, false"},
	}, check: []string{".", "-run", "TestEveryCellThatNeedsSpaceIsTaken"}, anyFailure: true},
	{name: "fence-caches-old-epoch", layer: "L0", edits: []edit{
		{"cluster_fence.go", "s.seen[sender], s.lastEpoch = epoch, epoch", "s.seen[sender] = epoch"},
	}, check: []string{".", "-run", "TestFenceKnowsWhoSpokeHere"}, anyFailure: true},
	{name: "fence-trusts-ended-session", layer: "L0", edits: []edit{
		{"cluster_fence.go", "session < msg.FromEpoch && cl.alive(session)", "session < msg.FromEpoch"},
	}, check: []string{".", "-run", "TestFenceRefusesOldEpochOfEndedSession"}, anyFailure: true},
	{name: "log-releases-needed-receipt", layer: "L1", edits: []edit{
		{"internal/queue/state_receipts.go", "if mayBeUnsent(sender, sent) {", "if false {"},
	}, check: queueState(), anyFailure: true},
	{name: "log-lowers-horizon", layer: "L1", edits: []edit{
		{"internal/queue/state_receipts.go", "max(s.head.Horizon, sent)", "sent"},
	}, check: queueState(), anyFailure: true},
	{name: "log-accepts-old-ticket", layer: "L1", edits: []edit{
		{"internal/queue/state_receipts.go", "uint64(r.Ticket) > s.head.Released", "r.Ticket != 0"},
	}, check: queueState(), anyFailure: true},
	{name: "log-split-restarts-numbers", layer: "L1", edits: []edit{
		{"internal/queue/state.go", "theirs.Groups = nil", "theirs.Groups, theirs.End = nil, 0"},
	}, check: queueState(), anyFailure: true},
	{name: "log-parks-out-of-order", layer: "L1", edits: []edit{
		{"internal/queue/state_journal.go", "isOldest = isOldest && hasRoom", "isOldest = hasRoom"},
	}, check: queueState(), anyFailure: true},
	{name: "log-keeps-dead-message", layer: "L1", edits: []edit{
		{"internal/queue/state_journal.go", "s.unpark([]*Message{m}); err != nil", "error(nil); err != nil"},
	}, check: queueState(), anyFailure: true},
	{name: "area-ignores-new-viewers", layer: "L0", edits: []edit{
		{"gate/room/area.go", "if !v.hidden || !slices.Equal(seenBy, v.seenBy) {", "if !v.hidden {"},
	}, check: []string{"./gate/room", "-run", "TestAreaShowsWhatIsNear"}, anyFailure: true},
	{name: "area-near-omits-rows", layer: "L0", edits: []edit{
		{"gate/room/area_near.go", "row <= index.axis(y+radius)", "row <= index.axis(y)"},
	}, check: []string{"./gate/room", "-run", "TestAreaRangeQueries"}, anyFailure: true},
	{name: "save-replaced-as-complete", layer: "L0", edits: []edit{
		{"orm/savelater.go", " && !j.replaced.Load()", ""},
	}, check: []string{"./orm", "-run", "TestReplacedStartSaveIsNotReportedAsSaved"}, anyFailure: true},
	{name: "save-split-skips-job", layer: "L0", edits: []edit{
		{"orm/commit.go", "db.commit(jobs[half:])", "db.commit(jobs[half+1:])"},
	}, check: []string{"./orm", "-run", "TestRefusedBatchSavesAllOtherOwners"}, anyFailure: true},
	{name: "save-refused-drops-fence", layer: "L0", edits: []edit{
		{"orm/bolt/save.go", "range groups {\n\t\tif out[i] != orm.Saved {", "range groups {\n\t\tif out[i] != orm.Saved && false {"},
	}, check: []string{"./orm/bolt", "-run", "TestConformance/Reorder"}, anyFailure: true},
}

// granting answers claims from the leader's own copy before they are committed,
// if the leader believes in itself.
func granting(belief string) []edit {
	return []edit{{
		"internal/cluster/metastore/node.go",
		"n.packer = newPacker(n.Format, func(entry []byte) (applied, error) { return raftApply(n.raft, entry, n.cfg.ElectionTimeout, n.ended) })",
		`n.packer = newPacker(n.Format, func(entry []byte) (applied, error) {
		cmds, err := core.DecodeEntry(entry)
		if err != nil || !(` + belief + `) {
			return raftApply(n.raft, entry, n.cfg.ElectionTimeout, n.ended)
		}
		index := n.raft.LastIndex() + 1
		early := applied{term: n.raft.CurrentTerm()}
		for _, cmd := range cmds {
			c, ok := cmd.(core.ClaimBatch)
			if !ok {
				return raftApply(n.raft, entry, n.cfg.ElectionTimeout, n.ended)
			}
			r := core.Result{Index: index, Items: make([]core.Outcome, len(c.IDs))}
			for i, id := range c.IDs {
				r.Items[i] = core.Outcome{Epoch: index, Session: c.Session}
				if o, owned := n.LookupClaim(id); owned && o.Session != c.Session {
					r.Items[i] = core.Outcome{Code: core.CodeOwned, Epoch: o.Epoch, Session: o.Session, Node: o.Node}
				} else if owned {
					r.Items[i].Epoch = o.Epoch
				}
			}
			early.results = append(early.results, r)
		}
		n.raft.Apply(entry, n.cfg.ElectionTimeout)
		return early, nil
	})`,
	}}
}
