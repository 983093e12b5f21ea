// SPDX-License-Identifier: MIT

// How nodes tell a command that a deploy has broken from one that a client provokes to panic.
//
// Each node lists the players for whom a command has panicked, until it succeeds for them. While a node has such players,
// it sends a few to the watchdog each second, and gets the verdict on those of the whole cluster.
//
// A player whose room continues after the panic is a victim. The watchdog stores the victims without a time limit, because
// neither a success of the command nor a new build shows that a rare move works.

package room

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

// A command is broken if it has panicked for playersWithoutSuccess, with no success on their nodes since.
// It is also broken if it has panicked for playersDespiteSuccess.
const (
	playersWithoutSuccess = 2
	playersDespiteSuccess = 5
)

// A verdict says for which failures a command counts as broken.
type verdict int

const (
	brokenIfRecent verdict = 1
	broken         verdict = 2
)

type commandVerdict struct {
	Command commandID
	Verdict verdict
}

// judge returns the commands that are broken.
func judge(failures []commandFailure) (verdicts []commandVerdict) {
	byCommand := map[commandID][]commandFailure{}
	for _, f := range failures {
		byCommand[f.Command] = append(byCommand[f.Command], f)
	}
	for command, list := range byCommand {
		if countPlayers(list) >= playersDespiteSuccess {
			verdicts = append(verdicts, commandVerdict{Command: command, Verdict: broken})
			continue
		}
		recent := slices.DeleteFunc(list, func(f commandFailure) bool { return !f.Recent })
		if countPlayers(recent) >= playersWithoutSuccess {
			verdicts = append(verdicts, commandVerdict{Command: command, Verdict: brokenIfRecent})
		}
	}
	return verdicts
}

func countPlayers(failures []commandFailure) int {
	players := map[troupe.Ref]bool{}
	for _, f := range failures {
		players[f.Player] = true
	}
	return len(players)
}

// A victim is a player who may have lost a stake to a command.
type victim struct {
	Command commandID
	Player  troupe.Ref
}

// victims has the first victims of each command. A panic for any other player then makes that command broken.
type victims []victim

func (list *victims) add(f commandFailure) {
	next, count := victim{Command: f.Command, Player: f.Player}, 0
	for _, old := range *list {
		if old.Command == next.Command {
			count++
		}
	}
	if count < playersDespiteSuccess-1 && !slices.Contains(*list, next) {
		*list = append(*list, next)
	}
}

func (list *victims) failures() (failures []commandFailure) {
	for _, v := range *list {
		failures = append(failures, commandFailure{Command: v.Command, Player: v.Player, Victim: true})
	}
	return failures
}

const opJudge operation = "judge"

// judgeRequest has the sample of one node. The watchdog replies with a judgeReply.
type judgeRequest struct {
	Node     string
	Failures []commandFailure
}

func (judgeRequest) operation() operation { return opJudge }

type judgeReply struct {
	Verdicts []commandVerdict
}

// sampleLifetime is how long the watchdog uses a sample that its node has not replaced.
const sampleLifetime = 5 * maintainEvery

// clusterFailures has the last sample of each node.
type clusterFailures map[string]nodeSample

type nodeSample struct {
	failures []commandFailure
	at       time.Time
}

func (w *watchdog) judge(_ context.Context, m judgeRequest) (judgeReply, error) {
	stored := &w.doc.Data.Victims
	for _, f := range m.Failures {
		if f.Victim {
			stored.add(f)
		}
	}
	w.failures[m.Node] = nodeSample{failures: m.Failures, at: time.Now()}
	return judgeReply{Verdicts: judge(append(w.failures.current(), stored.failures()...))}, nil
}

// current expires samples, and returns the failures of the others.
func (c clusterFailures) current() (all []commandFailure) {
	for node, sample := range c {
		if time.Since(sample.at) > sampleLifetime {
			delete(c, node)
		} else {
			all = append(all, sample.failures...)
		}
	}
	return all
}

// judgeCommands renews the verdicts once a second, from the first panic until ctx ends.
func (s *service) judgeCommands(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-s.faulty.firstPanic:
	}
	ticker := time.NewTicker(maintainEvery)
	defer ticker.Stop()
	var cluster []commandVerdict
	var judged time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		asked, sample := time.Now(), s.faulty.sample()
		verdicts, err := s.askForVerdicts(ctx, sample)
		if err == nil { // the watchdog can fail, or have a release without verdicts
			cluster, judged = verdicts, asked
		}
		s.faulty.setVerdicts(append(judge(sample), cluster...), judged)
	}
}

func (s *service) askForVerdicts(ctx context.Context, sample []commandFailure) ([]commandVerdict, error) {
	if len(sample) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, maintainEvery)
	defer cancel()
	reply, err := call[judgeReply](ctx, s.node.WhileDraining(), troupe.ID(watchdogKind, 0), judgeRequest{Node: s.node.Name(), Failures: sample})
	return reply.Verdicts, err
}
