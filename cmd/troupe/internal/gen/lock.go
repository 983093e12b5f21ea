// SPDX-License-Identifier: MIT

package gen

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

// lockDocuments returns the record of the document types of p. It refuses changes that may lose
// stored data, except for the types named in acceptLoss, whose earlier records it discards.
func lockDocuments(p *model.Package, old stored.Lock, acceptLoss []string) (stored.Lock, error) {
	old = maps.Clone(old)
	maps.DeleteFunc(old, func(key string, _ *stored.Entry) bool { return slices.Contains(acceptLoss, key) })
	next, refusals := old.Update(p.Documents)
	if len(refusals) == 0 {
		return next, nil
	}
	var texts []string
	keys := slices.Clone(acceptLoss)
	for _, r := range refusals {
		texts = append(texts, r.Text)
		keys = append(keys, r.Key)
	}
	return nil, fmt.Errorf("%s: this change may lose stored data, according to %s:\n\n%s\n\n"+
		"Only if no database holds such documents, for example before the first release, run instead:\n\tgo tool troupe gen -accept-loss %s %[1]s",
		p.Path, filepath.Join(p.Dir, lock.FileName), strings.Join(texts, "\n\n"), strings.Join(keys, ","))
}
