// SPDX-License-Identifier: MIT

// How nodes tell a command that a deploy has broken from one that a client provokes to panic.
//
// Each node lists the players for whom a command has panicked, until it succeeds for them. While a node has such players,
// it sends a few to the watchdog each second, and gets the verdict on those of the whole cluster.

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

func (c clusterFailures) judge(_ context.Context, m judgeRequest) (judgeReply, error) {
	c[m.Node] = nodeSample{failures: m.Failures, at: time.Now()}
	var all []commandFailure
	for node, sample := range c {
		if time.Since(sample.at) > sampleLifetime {
			delete(c, node)
		} else {
			all = append(all, sample.failures...)
		}
	}
	return judgeReply{Verdicts: judge(all)}, nil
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
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		sample := s.faulty.sample()
		cluster = s.askForVerdicts(ctx, sample, cluster)
		s.faulty.setVerdicts(append(judge(sample), cluster...))
	}
}

// askForVerdicts returns the last verdicts if the watchdog fails, or has a release without them.
func (s *service) askForVerdicts(ctx context.Context, sample []commandFailure, last []commandVerdict) []commandVerdict {
	if len(sample) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, maintainEvery)
	defer cancel()
	reply, err := call[judgeReply](ctx, s.node.WhileDraining(), troupe.ID(watchdogKind, 0), judgeRequest{Node: s.node.Name(), Failures: sample})
	if err != nil {
		return last
	}
	return reply.Verdicts
}
