// SPDX-License-Identifier: MIT

package hotfix

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/hotfix/live"
	"github.com/troupe-go/troupe/internal/fixfile"
	"github.com/troupe-go/troupe/rollout"
)

// The errors of this package. Apply also returns the errors of package rollout.
var (
	// ErrUnsupported means that this program cannot load hot fixes. The game can continue without
	// them.
	ErrUnsupported = live.ErrUnsupported
	// ErrConfig means that the Config is invalid.
	ErrConfig = errors.New("hotfix: bad configuration")
	// ErrFile means that a file is not a valid fix. ErrUnsigned means that it has no valid
	// signature from a trusted key.
	ErrFile     = fixfile.ErrFile
	ErrUnsigned = fixfile.ErrUnsigned
)

// Config configures Join.
type Config struct {
	// Keys are the trusted public keys. A fix must be signed with one of them. Do not store the
	// private keys on a server. Join fails if Keys is empty.
	Keys []ed25519.PublicKey
}

// ParseKey reads a public key as "troupe fix key" prints it.
func ParseKey(text string) (ed25519.PublicKey, error) { return fixfile.ParseKey(text) }

// Fixes manages the hot fixes of a node and its cluster. Any goroutine may call its methods.
type Fixes struct {
	node  *troupe.Node
	set   *rollout.Set
	cfg   Config
	heads sync.Map // fixfile.Head by version
}

// setName is that of the set of package rollout.
const setName = "fixes"

// fileName is the one file of its versions.
const fileName = "fix"

// Join enables hot fixes on a node. Call it after admin.Join and before Node.Start. If the node has
// a database with the types of rollout.Documents, the active fix is applied when Join returns.
// ErrUnsupported means that this program cannot load fixes; the caller can continue without them.
func Join(node *troupe.Node, cfg Config) (*Fixes, error) {
	if len(cfg.Keys) == 0 {
		return nil, fmt.Errorf("%w: no Keys: a fix can run arbitrary code, so it must be signed", ErrConfig)
	}
	for _, key := range cfg.Keys {
		if len(key) != ed25519.PublicKeySize {
			return nil, fmt.Errorf("%w: a key of %d bytes, want %d", ErrConfig, len(key), ed25519.PublicKeySize)
		}
	}
	forbidden := live.Check()
	if errors.Is(forbidden, ErrUnsupported) {
		return nil, forbidden
	}
	if forbidden != nil {
		node.Logger().Warn("hotfix: this node cannot apply fixes", "err", forbidden)
	}
	own, err := identify()
	if err != nil {
		return nil, fmt.Errorf("hotfix: join: %w", err)
	}
	f := &Fixes{node: node, cfg: cfg}
	f.set, err = rollout.Join(node, setName, rollout.WholeNodes(), rollout.Group(own.process),
		rollout.Prepare(func(_ context.Context, files map[string][]byte) (any, error) {
			return f.read(files[fileName], own.build)
		}),
		rollout.Switch(func(_ context.Context, v *rollout.Version) error {
			if v == nil {
				return code.use(nil, node.Logger())
			}
			return code.use(v.Value.(*fixfile.File), node.Logger())
		}),
		rollout.Blame(blame))
	if err != nil {
		return nil, err
	}
	if desk := admin.Of(node); desk != nil {
		desk.Answer(setName, func(context.Context, admin.Question) (any, error) { return code.state(), nil })
	}
	return f, nil
}

// read checks a fix, and whether it is for this program.
func (f *Fixes) read(text []byte, build string) (*fixfile.File, error) {
	file, err := fixfile.Parse(text)
	if err != nil {
		return nil, err
	}
	if err := file.Verify(f.cfg.Keys); err != nil {
		return nil, err
	}
	if file.Build != build {
		return nil, fmt.Errorf("the fix is for build %.12s (commit %.12s), this is build %.12s: %w", file.Build, file.Commit, build, rollout.ErrElsewhere)
	}
	if file.Go != runtime.Version() {
		return nil, fmt.Errorf("%w: it was built with %s, this program with %s", ErrFile, file.Go, runtime.Version())
	}
	if err := live.Check(); err != nil {
		return nil, fmt.Errorf("%w: %w", err, rollout.ErrElsewhere)
	}
	return file, nil
}

// blame reports whether a panic came from code that the fix has changed.
func blame(fault troupe.Fault, v *rollout.Version) bool {
	file, ok := v.Value.(*fixfile.File)
	if !ok || fault.Level < slog.LevelError || fault.About["stack"] == "" {
		return false
	}
	for name, why := range file.Functions {
		if !strings.HasPrefix(why, "contains ") && strings.Contains(fault.About["stack"], name+"(") {
			return true
		}
	}
	return false
}

// Apply rolls out a signed fix to all nodes that run the program it was built for. It starts with
// one canary node, and continues with the others as long as the fix does not panic. The options of
// package rollout (First, AtOnce, By) change these defaults. The fix replaces the previous one,
// because each fix contains all differences from the program. why defaults to the reason in the
// signature.
func (f *Fixes) Apply(ctx context.Context, file []byte, why string, options ...rollout.Option) error {
	parsed, err := fixfile.Parse(file)
	if err != nil {
		return err
	}
	if err := parsed.Verify(f.cfg.Keys); err != nil {
		return err
	}
	if why == "" {
		why = parsed.Why
	}
	return f.set.Apply(ctx, map[string][]byte{fileName: file}, why, options...)
}

// Undo rolls back the last fix on all nodes at once. The previous fix, if any, becomes active
// again.
func (f *Fixes) Undo(ctx context.Context, why string, options ...rollout.Option) error {
	return f.set.Undo(ctx, why, options...)
}

// Status describes the hot fixes of a cluster.
type Status struct {
	rollout.Status
	// Fixes describes the versions that Active and Trying name.
	Fixes map[string]fixfile.Head `json:"fixes"`
	// Processes holds the state of each node that responded, by node name. It requires an admin
	// server; see admin.Join.
	Processes map[string]Process `json:"processes"`
}

// Process returns the state of this process.
func (f *Fixes) Process() Process { return code.state() }

// head returns the description of a version. The file is large: it is read once.
func (f *Fixes) head(ctx context.Context, id string) (fixfile.Head, error) {
	if known, ok := f.heads.Load(id); ok {
		return known.(fixfile.Head), nil
	}
	files, err := f.set.Files(ctx, id)
	if err != nil {
		return fixfile.Head{}, err
	}
	file, err := fixfile.Parse(files[fileName])
	if err != nil {
		return fixfile.Head{}, err
	}
	f.heads.Store(id, file.Head)
	return file.Head, nil
}

// Status queries the cluster for the state of its fixes.
func (f *Fixes) Status(ctx context.Context) (Status, error) {
	s := Status{Fixes: make(map[string]fixfile.Head), Processes: make(map[string]Process)}
	var err error
	if s.Status, err = f.set.Status(ctx); err != nil {
		return s, err
	}
	for _, id := range slices.Compact([]string{s.Active, s.Trying}) {
		if id == "" {
			continue
		}
		head, err := f.head(ctx, id)
		if err != nil {
			return s, err
		}
		s.Fixes[id] = head
	}
	desk := admin.Of(f.node)
	if desk == nil {
		return s, nil
	}
	answers, err := desk.AskAll(ctx, setName, nil)
	for _, a := range answers {
		var p Process
		if a.Read(&p) == nil {
			s.Processes[a.Node] = p
		}
	}
	return s, err
}
