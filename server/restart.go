// SPDX-License-Identifier: MIT

// The check before the next node of a rolling restart.

package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/commands"
)

const (
	restartQuery = "server.check-restart"
	// restartTimeout bounds the queries to the nodes.
	restartTimeout = 15 * time.Second
)

func (s *Server) checkRestart(ctx context.Context) commands.RestartCheck {
	if !s.ready.Load() {
		return commands.RestartCheck{Text: s.node.Name() + " is starting or stopping"}
	}
	reasons := s.checkNodes(ctx)
	quorum := s.node.Quorum()
	for _, v := range quorum.Voters {
		if v.State != troupe.VoterVoting {
			reasons = append(reasons, fmt.Sprintf("the voter %s is %s", v.Name, v.State))
		}
	}
	text := "All nodes are ready."
	switch {
	case len(reasons) > 0:
		return commands.RestartCheck{Text: strings.Join(reasons, "; ")}
	case s.cfg.Node.Cluster == nil:
		text += " This node is standalone, so its restart interrupts the game."
	case quorum.Spare() < 1:
		text += " The cluster has fewer than three voters, so the restart of a voter interrupts the game."
	default:
		text += " One node can be stopped."
	}
	return commands.RestartCheck{Ready: true, Text: text}
}

// checkNodes queries all members, because a crashed node stays a member until its lease expires.
func (s *Server) checkNodes(ctx context.Context) (reasons []string) {
	ctx, cancel := context.WithTimeout(ctx, restartTimeout)
	defer cancel()
	members := s.node.Members()
	if len(members) == 0 {
		members = []troupe.Member{{Name: s.node.Name()}}
	}
	reasons = make([]string, len(members))
	var queries sync.WaitGroup
	for i, m := range members {
		if m.Draining {
			reasons[i] = m.Name + " is stopping"
			continue
		}
		queries.Go(func() {
			err := s.desk.AskNode(ctx, m.Name, restartQuery, nil, new(any))
			// A node without an admin server has at least responded.
			if err != nil && !errors.Is(err, troupe.ErrUnknownKind) {
				reasons[i] = m.Name + ": " + err.Error()
			}
		})
	}
	queries.Wait()
	return slices.DeleteFunc(reasons, func(reason string) bool { return reason == "" })
}

func (s *Server) answerRestartQuery(ctx context.Context, _ admin.Question) (any, error) {
	health := s.node.Health()
	if health.Unable != "" {
		return nil, errors.New(health.Unable)
	}
	if !s.ready.Load() || !health.Ready {
		return nil, errors.New("the node is not ready")
	}
	return nil, nil
}
