// SPDX-License-Identifier: MIT

package orm

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe"
)

// keyOf returns the document key of the actor ref. The key uses the former name
// of a renamed kind or node.
func (db *DB) keyOf(ref troupe.Ref) (string, error) {
	if db == nil { // typeOf reports the missing DB
		return Key(ref)
	}
	if was, ok := db.cfg.FormerKinds[ref.Kind]; ok {
		ref.Kind = was
	} else if now, taken := formerOf(db.cfg.FormerKinds, ref.Kind); taken {
		return "", fmt.Errorf("%w: documents stored under the name %q belong to kind %q, see Config.FormerKinds: map the kind %q to another name",
			ErrConfig, ref.Kind, now, ref.Kind)
	}
	if was, ok := db.cfg.FormerNodes[ref.Node]; ok {
		ref.Node = was
	} else if now, taken := formerOf(db.cfg.FormerNodes, ref.Node); taken {
		return "", fmt.Errorf("%w: documents stored under the name %q belong to node %q, see Config.FormerNodes: map the node %q to another name",
			ErrConfig, ref.Node, now, ref.Node)
	}
	return Key(ref)
}

// KindNames returns the current and the former name of a kind that is given by either, according to
// Config.FormerKinds. The two are equal if the kind was not renamed, or if another kind now has
// its former name.
//
// Used by packages mq and troupetest for durable messages; applications do not need it.
func (db *DB) KindNames(kind string) (current, former string) {
	if was, ok := db.cfg.FormerKinds[kind]; ok {
		if _, reused := db.cfg.FormerKinds[was]; reused {
			return kind, kind
		}
		return kind, was
	}
	if now, ok := formerOf(db.cfg.FormerKinds, kind); ok {
		return now, kind
	}
	return kind, kind
}

// formerOf returns the current name whose former name is was.
func formerOf(former map[string]string, was string) (now string, ok bool) {
	for now, name := range former {
		if name == was {
			return now, true
		}
	}
	return "", false
}

// checkFormer refuses an empty former name, and two current names with the same
// former name.
func checkFormer(field string, former map[string]string) error {
	seen := make(map[string]bool, len(former))
	for now, was := range former {
		if was == "" || seen[was] {
			return fmt.Errorf("%w: Config.%s maps %q to %q: want one former name for each", ErrConfig, field, now, was)
		}
		seen[was] = true
	}
	return nil
}

// liveKinds returns the names of the kinds that some node has.
func liveKinds(node *troupe.Node) map[string]bool {
	live := make(map[string]bool)
	for _, k := range node.Kinds() {
		live[k.Name] = true
	}
	for _, m := range node.Members() {
		for _, name := range m.Kinds {
			live[name] = true
		}
	}
	return live
}

// isActorKey reports whether id has the form of the part that Key appends after
// the slash.
func isActorKey(id string) bool {
	_, err := strconv.ParseInt(id, 10, 64)
	return err == nil || strings.HasPrefix(id, "@")
}

// checkShared refuses an actor whose key is also a valid key of another kind.
// For example, "player@n1/7" is both player 7 on node n1, and actor 7 of a kind
// named "player@n1". The actor of the kind with the longer name may still load.
func (db *DB) checkShared(owner Owner, key string) error {
	ref := owner.Ref()
	hosted, ok := owner.(interface{ Node() *troupe.Node })
	mayCollide := ref.Node != "" || strings.Contains(ref.Name, "/")
	if !ok || !mayCollide {
		return nil
	}
	for kind := range liveKinds(hosted.Node()) {
		name := kind
		if was, ok := db.cfg.FormerKinds[kind]; ok {
			name = was
		}
		id, ok := strings.CutPrefix(key, name+"/")
		if ok && kind != ref.Kind && isActorKey(id) {
			return fmt.Errorf("%w: the document key of %v collides with %s of the kind %q: choose another key, or use LoadKey",
				ErrKey, ref, strings.TrimPrefix(id, "@"), kind)
		}
	}
	return nil
}
