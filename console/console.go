// SPDX-License-Identifier: MIT

// Package console is the web console for monitoring and administering a cluster. It shows the
// current problems with their remedies, the nodes, the busiest actors, the state of any actor
// and recent errors. Operators can also call handlers, edit documents, move actors and drain
// nodes. Each action is recorded in the audit log with a reason.
//
//	cfg.Parts = append(cfg.Parts, console.Part(console.Config{}))
//
// A game needs only [Part], which serves the console at /admin/ on the server's admin address, and
// [Config]. [Handler] is for a program without package server. Most other types are the data of the pages.
//
// Each node samples its actors continuously while the console is open, and otherwise for 1 s
// in every 15. See docs/reference/console.md for the screens and the CLI.
package console

import (
	"context"
	"embed"
	"io/fs"
	"net/http"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/audit"
	"github.com/troupe-go/troupe/internal/typed"
)

// Config configures the console of a node.
type Config struct {
	// Name is the name of the game, shown on the page.
	Name string
	// Players returns the number of players connected to this node. If it is nil, the page shows
	// no player count.
	Players func() int
	// Find returns the actors that match a search text, such as a player's display name. It is
	// called only for users with the permission admin.Read, and the first 20 results are shown.
	// If it is nil, the search finds only references such as player/42.
	Find func(ctx context.Context, text string) ([]Found, error)
	// Names returns the display names of actors, which the pages show next to their references. It omits
	// actors without a name. It gets up to 100 actors of any kind, and only for users with admin.Read.
	Names func(ctx context.Context, actors []troupe.Ref) (map[troupe.Ref]string, error)
	// Workers returns the actors that do the work of an actor, such as the lines of a zone, and nothing for other
	// actors. The actor's page lists them, and a move of the actor moves them too.
	Workers func(ctx context.Context, actor troupe.Ref) ([]troupe.Ref, error)
	// PlayerKind is the kind of the players. Only they are offered a ban, and a search for a number finds
	// them. It defaults to "player" if that kind exists. Otherwise all virtual actors count as players.
	PlayerKind string
	// Drain starts a graceful shutdown of this node. The default sends SIGTERM to this process.
	Drain func() error
	// Block bans a player and ends the player's session. The game implements it, because the game
	// owns the accounts. It is called on the node that serves the page. If it is nil, the page has
	// no Ban button.
	Block func(ctx context.Context, player troupe.Ref, why string) error
	// Build is the version of the program. It defaults to the commit in Go's build information.
	Build string

	directory  directory // nil without package account
	blockIsBan bool      // Block is the ban of package account
}

// Found is a search result of Config.Find: an actor and its display name.
type Found struct {
	Ref  troupe.Ref
	Name string
}

// page is built in web/console.
//
//go:embed page
var page embed.FS

// console is the handler of one node.
type console struct {
	desk    *admin.Desk
	node    *troupe.Node
	cfg     Config
	watcher *watcher
	letters *letters
	ways    ways
	audit   *audit.Log
}

// The questions that nodes ask each other.
const (
	askPicture = "console.node"
	askActor   = "console.actor"
	askFaults  = "console.faults"
	askStack   = "console.stack"
	askLeave   = "console.leave"
	askEdit    = "console.edit"
	askField   = "console.field"
	askProfile = "console.profile"
	askDrain   = "console.drain"
	askHeard   = "console.heard"
	askMove    = "console.move"
	askCalls   = "console.calls"
	askUnsaved = "console.unsaved"
	askWhole   = "console.whole"
	askAudit   = "console.audit"
	askEvents  = "console.events"
)

// Handler returns the console page and its JSON API. Call it on every node, before Node.Start,
// and mount the result on desk. It also registers the handlers for the queries that the
// consoles of other nodes send.
func Handler(desk *admin.Desk, cfg Config) http.Handler {
	if cfg.Drain == nil {
		cfg.Drain = func() error { return signalSelf() }
	}
	c := &console{desk: desk, node: desk.Node(), cfg: cfg, watcher: newWatcher(desk, cfg), letters: newLetters(desk.Node())}
	c.audit = audit.NewLog(c.node)
	go c.audit.Run(c.node.Inspect().Context())
	troupe.Provide[audit.Recorder](c.node, c.audit)
	troupe.Provide[typed.Spellings](c.node, spellings)
	desk.Answer(askAudit, c.answerAudit)
	desk.Answer(askEvents, c.watcher.events.answer)
	desk.Answer(askPicture, func(_ context.Context, q admin.Question) (any, error) {
		var history bool
		err := q.Read(&history)
		return c.watcher.picture(history), err
	})
	desk.Answer(askActor, c.answerActor)
	desk.Answer(askWhole, c.answerWhole)
	desk.Answer(askFaults, c.answerFaults)
	desk.Answer(askStack, func(_ context.Context, q admin.Question) (any, error) {
		stack := c.node.Inspect().Stack(q.Ref)
		return stack[:min(len(stack), 32<<10)], nil
	})
	desk.Answer(askLeave, func(ctx context.Context, q admin.Question) (any, error) {
		return nil, c.node.Inspect().Passivate(ctx, q.Ref)
	})
	desk.Answer(askEdit, func(ctx context.Context, q admin.Question) (any, error) {
		var e edit
		if err := q.Read(&e); err != nil {
			return nil, err
		}
		if e.Seen != nil {
			e.Old = e.Seen
		}
		kind, err := c.kind(q.Ref.Kind)
		if err == nil {
			err = checkGameField(kind.Type, e.Field)
		}
		if err != nil {
			return nil, err
		}
		return nil, c.node.Inspect().Edit(ctx, q.Ref, e.Field, e.Old, troupe.Text(e.New))
	})
	desk.Answer(askField, c.answerField)
	desk.Answer(askHeard, c.answerHeard)
	desk.Answer(askMove, func(ctx context.Context, q admin.Question) (any, error) {
		var node string
		if err := q.Read(&node); err != nil {
			return nil, err
		}
		return nil, c.node.Inspect().Move(ctx, q.Ref, node)
	})
	desk.Answer(askCalls, c.letters.answer)
	desk.Answer(askUnsaved, c.answerUnsaved)
	desk.Answer(askProfile, answerProfile)
	desk.Answer(askDrain, func(context.Context, admin.Question) (any, error) { return nil, c.cfg.Drain() })
	files, err := fs.Sub(page, "page")
	if err != nil {
		files = page // cannot happen: the path is constant and valid
	}
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	for pattern, serve := range map[string]func(r *http.Request) (any, error){
		"GET /api/cluster":           c.cluster,
		"GET /api/actor/{ref...}":    c.actor,
		"GET /api/stack/{ref...}":    c.stack,
		"GET /api/field/{ref...}":    c.field,
		"GET /api/profile/{node}":    c.profile,
		"GET /api/messages/{ref...}": c.messages,
		"GET /api/calls":             c.calls,
		"GET /api/documents":         c.documents,
		"GET /api/methods/{kind}":    c.methods,
		"GET /api/constants/{kind}":  c.constants,
		"GET /api/faults":            c.faults,
		"GET /api/find":              c.find,
		"GET /api/audit":             c.auditPage,
		"POST /api/find":             c.find,
		"POST /api/names":            c.names,
		"POST /api/call":             c.call,
		"POST /api/act":              c.act,
		"POST /api/edit":             c.edit,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			v, err := serve(r)
			if err != nil {
				admin.WriteError(w, err)
				return
			}
			if b, ok := v.([]byte); ok {
				w.Header().Set("Content-Type", "application/octet-stream")
				w.Header().Set("Content-Disposition", `attachment; filename="profile.pb.gz"`)
				_, _ = w.Write(b) // the client has gone
				return
			}
			admin.WriteJSON(w, v)
		})
	}
	return admin.Guarded{Handler: mux}
}

func signalSelf() error {
	p, err := os.FindProcess(os.Getpid())
	if err != nil {
		return err
	}
	return p.Signal(syscall.SIGTERM)
}

// cluster serves the picture of all nodes. With ?history=0 it has none of that.
func (c *console) cluster(r *http.Request) (any, error) {
	answers, err := c.desk.AskAll(r.Context(), askPicture, r.URL.Query().Get("history") != "0")
	if err != nil {
		return nil, err
	}
	out := Cluster{Name: c.cfg.Name, At: time.Now(), Silent: silences(answers), Nodes: []Node{}, Block: c.cfg.Block != nil}
	for _, a := range answers {
		var n Node
		if a.Err != nil {
			continue
		}
		if err := a.Read(&n); err != nil {
			out.Silent = append(out.Silent, Silence{Node: a.Node, Why: err.Error()})
			continue
		}
		n.Way = c.ways.add(a.Node, a.Took)
		out.Nodes = append(out.Nodes, n)
	}
	for _, m := range c.node.Members() {
		for i := range out.Silent {
			out.Silent[i].Voter = out.Silent[i].Voter || m.Voter && m.Name == out.Silent[i].Node
		}
	}
	out.Events = c.watcher.events.ofCluster(r.Context(), out.Nodes)
	out.Quorum = quorumOf(c.node.Quorum(), out.Silent)
	out.Builds = compare(out.Nodes)
	out.Findings = Findings(&out)
	return out, nil
}

// ways remembers how long the last answers of each node took.
type ways struct {
	mu   sync.Mutex
	last map[string][]time.Duration
}

// waysKept is how many answers count: one may be late for any reason.
const waysKept = 5

// add returns the median of the last answers of a node, with this one.
func (w *ways) add(node string, took time.Duration) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.last == nil {
		w.last = make(map[string][]time.Duration)
	}
	w.last[node] = last(append(w.last[node], took), waysKept)
	sorted := slices.Sorted(slices.Values(w.last[node]))
	return sorted[(len(sorted)-1)/2]
}
