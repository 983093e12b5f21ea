// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/commands"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/orm"
)

const (
	maxCommandBytes = 16 << 10
	// voterTimeout bounds a command that a voter runs.
	voterTimeout = 20 * time.Second
	// voterQuery is the admin query that passes such a command to a voter.
	voterQuery = "server.voter-command"
)

func (s *Server) commandHandler(name string) (commands.Handler, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range s.shared {
		if h, ok := v.(commands.Handler); ok && h.Name == name {
			return h, true
		}
	}
	return commands.Handler{}, false
}

// mountCommands serves the commands for a running server.
func (s *Server) mountCommands() {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) { admin.WriteJSON(w, s.status()) })
	mux.HandleFunc("GET /check-restart", func(w http.ResponseWriter, r *http.Request) { admin.WriteJSON(w, s.checkRestart(r.Context())) })
	mux.HandleFunc("POST /run", s.serveCommand)
	mux.HandleFunc("POST /backup", s.serveBackup)
	private.Of(s.desk).MountAPI(commands.API, mux)

	s.desk.Answer(restartQuery, s.answerRestartQuery)
	commands.Handle(s, "reindex", s.reindex)
	commands.Handle(s, "stub enable", s.enableStub)
	for _, name := range []string{"voters add", "voters remove", "voters replace", "upgrade hold", "upgrade confirm"} {
		commands.Handle(s, name, func(ctx context.Context, c commands.Call) (string, error) {
			return s.onVoter(ctx, commands.Request{Command: name, Args: c.Args})
		})
	}
	s.desk.Answer(voterQuery, func(ctx context.Context, q admin.Question) (any, error) {
		var r commands.Request
		if err := errors.Join(q.Read(&r), checkRequest(&r)); err != nil {
			return nil, err
		}
		return s.runAsVoter(ctx, r)
	})
}

var errNoDatabase = errors.New("this server has no database, because it has no document types")

func (s *Server) reindex(ctx context.Context, _ commands.Call) (string, error) {
	if s.db == nil {
		return "", errNoDatabase
	}
	cfg, err := s.dbConfig()
	if err != nil {
		return "", err
	}
	if !slices.ContainsFunc(cfg.Types, func(t *orm.Type) bool { return len(t.Table().Columns) > 0 }) {
		return "Nothing was changed: no document type has an indexed field.", nil
	}
	return "The indexed fields of all documents are current.", s.db.Reindex(ctx)
}

func (s *Server) enableStub(ctx context.Context, c commands.Call) (string, error) {
	node, kind := s.node.Name(), c.Args[0]
	outcome := fmt.Sprintf("%s hosts %s.", node, kind)
	hosts := func(m troupe.Member) bool { return m.Name == node && slices.Contains(m.Kinds, kind) }
	if s.cfg.Node.Cluster == nil || slices.ContainsFunc(s.node.Members(), hosts) {
		outcome = fmt.Sprintf("Nothing was changed: %s already hosts %s.", node, kind)
	}
	return outcome, s.node.Enable(ctx, kind)
}

func (s *Server) status() commands.Status {
	quorum := s.node.Quorum()
	status := commands.Status{
		Node: s.node.Name(), Standalone: s.cfg.Node.Cluster == nil, Quorum: quorum, Spare: quorum.Spare(),
		Version: s.node.ActiveVersion(), Held: s.node.UpgradeHeld(),
	}
	for _, m := range s.node.Members() {
		status.Members = append(status.Members, commands.Member{Name: m.Name, Version: m.Version})
	}
	return status
}

// checkRequest trims the arguments, and checks their number.
func checkRequest(r *commands.Request) error {
	for i, arg := range r.Args {
		r.Args[i] = typed.Trim(arg)
	}
	known := func(c commands.Command) bool { return c.Name == r.Command && c.Takes(len(r.Args)) }
	if !slices.ContainsFunc(commands.Online(), known) || slices.Contains(r.Args, "") {
		return fmt.Errorf("%w: unknown command %.64q, or a missing or extra argument", troupe.ErrBadArguments, r.Command)
	}
	return nil
}

func (s *Server) serveCommand(w http.ResponseWriter, r *http.Request) {
	var request commands.Request
	var done commands.Outcome
	err := admin.ReadJSON(r, maxCommandBytes, &request)
	if err == nil {
		err = checkRequest(&request)
	}
	if err == nil {
		act := admin.Act{Right: admin.Operate, Do: request.Command, Detail: strings.Join(request.Args, " "), Why: request.Why}
		user, _ := s.desk.Check(r, act) // Do refuses
		err = s.desk.Do(r, act, func(ctx context.Context) (_ string, err error) {
			h, ok := s.commandHandler(request.Command)
			if !ok {
				return "", fmt.Errorf("this server does not have the part %q", strings.Fields(request.Command)[0])
			}
			done.Text, err = h.Run(ctx, commands.Call{Args: request.Args, User: user, Why: request.Why})
			if err != nil {
				return "", err
			}
			return done.Text, nil
		})
	}
	if err != nil {
		admin.WriteError(w, err)
		return
	}
	admin.WriteJSON(w, done)
}

func (s *Server) serveBackup(w http.ResponseWriter, r *http.Request) {
	var request commands.Request
	begun := false
	err := admin.ReadJSON(r, maxCommandBytes, &request)
	if err == nil {
		err = s.desk.Do(r, admin.Act{Right: admin.Operate, Do: "backup", Why: request.Why}, func(context.Context) (string, error) {
			store, ok := Shared[embeddedStore](s)
			if !ok {
				return "", errors.New("this server does not use the embedded store; back up its database with that database's own tools")
			}
			begun = true
			w.Header().Set("Content-Type", "application/octet-stream")
			return "sent", commands.WriteBackup(w, store.Backup)
		})
	}
	if err != nil && !begun { // later, the missing checksum tells the client
		admin.WriteError(w, err)
	}
}

// embeddedStore is shared by a server whose store can copy itself.
type embeddedStore struct{ backuper }

type backuper interface{ Backup(io.Writer) error }

// onVoter runs a command here if this node is a voter, and otherwise on the leader or another voter.
func (s *Server) onVoter(ctx context.Context, r commands.Request) (outcome string, err error) {
	ctx, cancel := context.WithTimeout(ctx, voterTimeout)
	defer cancel()
	quorum := s.node.Quorum()
	switch cc := s.cfg.Node.Cluster; {
	case cc == nil:
		return "", errors.New("this server is a standalone node, without voters or protocol versions")
	case quorum.Spare() < 0 || quorum.Voting() == 0:
		return "", fmt.Errorf("%w: %d voters vote, and %d are needed; start the others, or see the command recover if they are lost",
			troupe.ErrNoQuorum, quorum.Voting(), max(quorum.Needed(), 1))
	case cc.Voter:
		return s.runAsVoter(ctx, r)
	}
	var voter string
	for _, v := range quorum.Voters {
		if v.State == troupe.VoterVoting && (voter == "" || v.Leader) {
			voter = v.Name
		}
	}
	if err := s.desk.AskNode(ctx, voter, voterQuery, r, &outcome); err != nil {
		return "", fmt.Errorf("on the voter %s: %w", voter, err)
	}
	return outcome, nil
}

func (s *Server) runAsVoter(ctx context.Context, r commands.Request) (outcome string, err error) {
	var change troupe.VoterChange
	version, held := s.node.ActiveVersion(), s.node.UpgradeHeld()
	switch r.Command {
	case "upgrade hold":
		err = s.node.HoldUpgrade(ctx)
		if held {
			return fmt.Sprintf("Nothing was changed: protocol version %d is already held.", version), err
		}
		return fmt.Sprintf("Protocol version %d stays active until the upgrade is confirmed.", s.node.ActiveVersion()), err
	case "upgrade confirm":
		err = s.node.ConfirmUpgrade(ctx)
		if s.node.UpgradeHeld() == held && s.node.ActiveVersion() == version {
			return fmt.Sprintf("Nothing was changed: protocol version %d is already active.", version), err
		}
		return fmt.Sprintf("Protocol version %d is active.", s.node.ActiveVersion()), err
	case "voters add":
		change.Add = r.Args[0]
		if slices.ContainsFunc(s.node.Quorum().Voters, func(v troupe.VoterStatus) bool { return v.Name == change.Add }) {
			outcome = "Nothing was changed: " + change.Add + " was already added. "
		}
	case "voters remove":
		change.Remove = r.Args[0]
	case "voters replace":
		change = troupe.VoterChange{Remove: r.Args[0], Add: r.Args[1]}
	default:
		return "", fmt.Errorf("%w: %q is not a command for a voter", troupe.ErrBadArguments, r.Command)
	}
	if err := s.node.ChangeVoters(ctx, change); err != nil {
		return "", err
	}
	if change.Remove != "" {
		outcome = change.Remove + " no longer counts toward the quorum. "
	}
	if change.Add == "" {
		return strings.TrimSpace(outcome), nil
	}
	return fmt.Sprintf("%sStart or restart %s with the usual flags. It votes as soon as it has caught up.", outcome, change.Add), nil
}
