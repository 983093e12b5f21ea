// SPDX-License-Identifier: MIT

package schema

import (
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/ormtag"
)

// Cause is the kind of change behind a Loss.
type Cause int

// Each cause names the values that a build would no longer read.
const (
	LostField     Cause = iota + 1 // the values of Field, in the documents of Version
	LostType                       // all documents
	LostKind                       // the documents of Kind, which the build lacks
	MovedType                      // the documents of Kind, which no longer holds the type
	ChangedShards                  // the documents of the former shards of Kind
)

// Loss describes stored values that a build would replace with zeros.
type Loss struct {
	Cause Cause
	// Types has the document types with the values. It has one element, except for LostKind and ChangedShards.
	Types   []string
	Version int
	Field   Field
	// Kind is the stored name of a kind.
	Kind string
	// Shards is the recorded count, and NewShards that of the build. Both are 0 unless the kind is a stub.
	Shards, NewShards int
	// Successors has the new names that may have replaced the lost one.
	Successors []string
}

// retiredName returns the entry of orm.Config.Retired that accepts the loss. Games have these texts in their source.
func (l Loss) retiredName() string {
	switch l.Cause {
	case LostType:
		return "type " + l.Types[0]
	case LostKind:
		return "kind " + l.Kind
	case MovedType:
		return "type " + l.Types[0] + " of " + l.Kind
	default:
		return fmt.Sprintf("%d shards of %s", l.Shards, l.Kind)
	}
}

// String returns the lost name and its remedies.
func (l Loss) String() string {
	retire := fmt.Sprintf("add %q to orm.Config.Retired", l.retiredName())
	switch {
	case l.Cause == LostField && l.Field.Name == elements:
		return fmt.Sprintf("the field %s.%s was a map or a list, and is now a struct. Restore its type, or raise the version and add an upgrade",
			l.Types[0], strings.TrimSuffix(l.Field.Path, elements))
	case l.Cause == LostField:
		return fmt.Sprintf("the field %s.%s is missing (new: %s). If you renamed it, tag the new field `orm:%q`. If you removed it, add %s to its struct. "+
			"If you moved it, restore it, or raise the version and add an upgrade",
			l.Types[0], l.Field.Path, l.successors(), "was="+l.Field.Name, ormtag.RemovedField(l.Field.Name))
	case l.Cause == LostType:
		return fmt.Sprintf("the document type %q is missing (new: %s). If you renamed it, restore its name in orm.Document. If this program does not need those documents, %s",
			l.Types[0], l.successors(), retire)
	case l.Cause == LostKind && slices.Contains(l.Successors, l.Kind):
		return fmt.Sprintf("the kind %q no longer reads its documents, because orm.Config.FormerKinds maps it to another name. Remove that entry. If the documents are not needed, %s",
			l.Kind, retire)
	case l.Cause == LostKind:
		return fmt.Sprintf("the kind %q is missing (new: %s). If you renamed it, add {%q: %q} to orm.Config.FormerKinds. If its documents do not belong to a new kind, %s",
			l.Kind, l.successors(), l.Successors[0], l.Kind, retire)
	case l.Cause == MovedType:
		return fmt.Sprintf("the kind %q no longer has its document %q (new: %s). Restore that orm.Doc field until its values have been moved. If they are not needed, %s",
			l.Kind, l.Types[0], l.successors(), retire)
	case l.Shards == 0:
		return fmt.Sprintf("the kind %q has become a stub, whose shards would not find the documents of its actors. Restore the kind. If those documents are not needed, %s", l.Kind, retire)
	default:
		return fmt.Sprintf("the stub %q has documents for %d shards, and this build has %d, so keys would reach the wrong documents. Restore troupe.Shards(%[2]d). "+
			"If the game does not depend on the shard of a key, %[4]s", l.Kind, l.Shards, l.NewShards, retire)
	}
}

// maxShownSuccessors keeps a message short if a build adds many names.
const maxShownSuccessors = 5

func (l Loss) successors() string {
	if len(l.Successors) > maxShownSuccessors {
		return strings.Join(l.Successors[:maxShownSuccessors], ", ") + ", ..."
	}
	return strings.Join(l.Successors, ", ")
}
