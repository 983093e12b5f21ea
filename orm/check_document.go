// SPDX-License-Identifier: MIT

// Checking one document, and finding the field that causes each problem.

package orm

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/orm/internal/codec"
)

const (
	maxCheckProblems = 1000
	maxSampleKeys    = 3
)

// A problemCount counts each document once, also if many of its elements have the problem.
type problemCount struct {
	CheckProblem
	lastKey string
}

func (p *problemCount) add(key string) {
	if p.Documents > 0 && p.lastKey == key {
		return
	}
	p.Documents++
	p.lastKey = key
	if len(p.Keys) < maxSampleKeys {
		p.Keys = append(p.Keys, key)
	}
}

type problemID struct {
	field   string
	version int
	fails   bool
	// preserved separates an unknown member from other problems in the same field.
	preserved bool
}

// A documentChecker collects the problems of the documents of one type.
type documentChecker struct {
	typ      *Type
	maxBytes int
	counts   map[problemID]*problemCount
	probes   map[int]*upgradeProbe // by the version that the upgrade reads

	row    *Row // being checked
	failed bool // a failure of row is recorded
}

func newDocumentChecker(typ *Type, maxBytes int) *documentChecker {
	return &documentChecker{typ: typ, maxBytes: maxBytes, counts: make(map[problemID]*problemCount), probes: make(map[int]*upgradeProbe)}
}

func (c *documentChecker) check(row *Row) {
	c.row, c.failed = row, false
	var err error
	if row.Schema < c.typ.version {
		err = c.checkOlder()
	} else {
		err = c.checkCurrent()
	}
	if err != nil && !c.failed {
		c.record("", true, err.Error())
	}
}

func (c *documentChecker) checkCurrent() error {
	if c.row.Schema != c.typ.version || !c.inspect(c.typ.plan, c.row.Data, false) {
		if _, err := c.typ.decode(c.row.Schema, c.row.Data, c.typ.newShadow()); err != nil {
			return err
		}
	}
	size := len(c.row.Data)
	if size > c.maxBytes {
		doc := c.typ.newShadow()
		if _, err := c.typ.decode(c.row.Schema, c.row.Data, doc); err != nil {
			return err
		}
		size = c.typ.limitedSize(doc, size, c.maxBytes)
	}
	return c.checkSize(size)
}

func (c *documentChecker) checkOlder() error {
	size := 0
	err := c.typ.decodeOlder(c.row.Schema, c.row.Data, c.typ.newShadow(), func(from int, u upgrade, data []byte) ([]byte, error) {
		if u.old != nil {
			c.inspect(u.old, data, true)
		}
		result, err := u.run(bytes.Clone(data)) // the function may change its argument
		if err != nil {
			return nil, err
		}
		if c.probes[from] == nil {
			c.probes[from] = newUpgradeProbe(c.typ, from)
		}
		c.probes[from].observe(c.row.Key, data, result)
		if u.old == nil {
			c.findRoundedIntegers(data, result)
		}
		if u.old == nil && from+1 == c.typ.version {
			c.inspect(c.typ.plan, withoutUndeclaredOutbox(c.typ.plan, withoutMember(result, c.typ.outboxPath)), true)
		}
		size = len(result)
		return result, nil
	})
	return cmp.Or(err, c.checkSize(size))
}

// longInteger matches the integers that a float64 may not hold.
var longInteger = regexp.MustCompile(`\d{16,20}`)

// findRoundedIntegers records the ids that an upgrade of JSON has passed through a float64, as
// encoding/json does for a map[string]any.
func (c *documentChecker) findRoundedIntegers(data, result []byte) {
	outbox, _ := findOutbox(data)
	for _, member := range codec.Members(withoutMember(data, outbox)) {
		for _, digits := range longInteger.FindAll(member.Value, -1) {
			f, _ := strconv.ParseFloat(string(digits), 64) // 20 digits are in range
			if !bytes.Contains(result, digits) && bytes.Contains(result, strconv.AppendFloat(nil, f, 'f', -1, 64)) {
				c.record(member.Name, false, "the upgrade rounds a large integer; use orm.UpgradeFrom, or json.Decoder.UseNumber")
			}
		}
	}
}

func (c *documentChecker) checkSize(size int) error {
	if size > c.maxBytes {
		return fmt.Errorf("%w: it loads, but cannot be saved with %d bytes; Config.MaxDocBytes is %d", ErrTooLarge, size, c.maxBytes)
	}
	return nil
}

// inspect reports whether a struct loads all of data exactly. If not, it records the fields at fault.
// strict is true within upgrades, where an unknown member is a failure.
func (c *documentChecker) inspect(p *shadow.Plan, data []byte, strict bool) bool {
	if fits, rounded := c.typ.codec.Fits(data, p); fits && !rounded {
		return true
	}
	if codec.Members(data) != nil { // otherwise the whole document is invalid
		c.inspectValue(p, bytes.TrimSpace(data), valuePlace{strict: strict})
	}
	return false
}

// valuePlace is the position of a value in its document.
type valuePlace struct {
	path           string
	strict, secret bool
}

func (c *documentChecker) inspectValue(p *shadow.Plan, value []byte, at valuePlace) {
	switch first := value[0]; {
	case p.Form == shadow.FormPointer && first != 'n':
		c.inspectValue(p.Elem, value, at)
	case p.Form == shadow.FormStruct && first == '{':
		c.inspectStruct(p, value, at)
	case p.Form == shadow.FormMap && first == '{', p.Form == shadow.FormSlice && first == '[',
		p.Form == shadow.FormArray && first == '[' && len(codec.Split(value)) == p.Len:
		inner := at
		inner.path += "[]"
		for _, elem := range codec.Split(value) {
			if p.Key != nil && p.Key.Form != shadow.FormString {
				c.inspectKey(p.Key, elem.Name, at)
			}
			c.inspectValue(p.Elem, elem.Value, inner)
		}
	default:
		if fits, rounded := c.typ.codec.Fits(value, p); !fits {
			c.record(at.path, true, fmt.Sprintf("%s does not fit into %s", at.describe(value), p.Type))
		} else if rounded {
			c.record(at.path, false, fmt.Sprintf("%s is rounded in a %s", at.describe(value), p.Type))
		}
	}
}

func (c *documentChecker) inspectKey(p *shadow.Plan, key string, at valuePlace) {
	if !codec.KeyFits(key, p) {
		c.record(at.path, true, fmt.Sprintf("a map key does not fit into %s", p.Type))
	}
}

func (c *documentChecker) inspectStruct(p *shadow.Plan, value []byte, at valuePlace) {
	for _, member := range codec.Split(value) {
		inner := at
		inner.path = strings.TrimPrefix(at.path+"."+member.Name, ".")
		i, known := p.ByName[member.Name]
		switch {
		case known:
			inner.secret = at.secret || p.Fields[i].Secret
			c.inspectValue(p.Fields[i].Plan, member.Value, inner)
		case slices.Contains(p.Removed, member.Name):
		case at.strict:
			c.record(inner.path, true, fmt.Sprintf("%s has no such field, so the upgrade fails; add the field, or declare it with removed=", p.Type))
		case !isZeroJSON(member.Value):
			if _, outbox := findOutbox(member.Value); hasPendingWork(outbox) {
				c.record(inner.path, false, fmt.Sprintf(
					"%s has no Outbox, so this build would not send the pending messages and reminders; wait for their delivery, or keep the field", p.Type))
				continue
			}
			c.add(CheckProblem{
				Field: inner.path, Preserved: true,
				Cause: fmt.Sprintf("%s has no such field; declare a rename with was=, or a removal with removed=", p.Type),
			})
		}
	}
}

// hasPendingWork reports whether an encoded Outbox needs a build that knows it. An idle Outbox has only offsets
// and receipts, which a build without the field preserves like any unknown member.
func hasPendingWork(outbox []byte) bool {
	return slices.ContainsFunc(codec.Members(outbox), func(member codec.Part) bool {
		return (member.Name == "Due" || member.Name == "Out") && !isZeroJSON(member.Value)
	})
}

// describe returns a description of a value for a report. It omits players' texts and secrets.
func (at valuePlace) describe(value []byte) string {
	switch {
	case value[0] == '"':
		return "a string"
	case value[0] == '{':
		return "a struct or map"
	case value[0] == '[':
		return fmt.Sprintf("a list of %d", len(codec.Split(value)))
	case at.secret:
		return "the value"
	}
	return string(value)
}

func (c *documentChecker) record(field string, fails bool, cause string) {
	c.add(CheckProblem{Field: field, Fails: fails, Cause: cause})
}

func (c *documentChecker) add(p CheckProblem) {
	c.failed = c.failed || p.Fails
	id := problemID{field: p.Field, fails: p.Fails, preserved: p.Preserved}
	if p.Field == "" {
		id.version = c.row.Schema // a missing upgrade and a newer version have different remedies
	}
	if c.counts[id] == nil && len(c.counts) >= maxCheckProblems {
		id = problemID{field: "(other fields)", fails: p.Fails, preserved: p.Preserved}
	}
	if c.counts[id] == nil {
		p.Field = id.field
		c.counts[id] = &problemCount{CheckProblem: p}
	}
	c.counts[id].add(c.row.Key)
}

func (c *documentChecker) problems() (all []CheckProblem) {
	for _, count := range c.counts {
		all = append(all, count.CheckProblem)
	}
	for _, probe := range c.probes {
		all = append(all, probe.problems()...)
	}
	slices.SortFunc(all, func(a, b CheckProblem) int {
		return cmp.Or(cmp.Compare(a.Field, b.Field), cmp.Compare(a.Cause, b.Cause))
	})
	return all
}

// isZeroJSON reports whether a stored value of an unknown type is empty. A list or an object with elements is not,
// because even its length or its keys may matter.
func isZeroJSON(value []byte) bool {
	switch string(value) {
	case "0", "false", "null", `""`, "[]", "{}", `"0001-01-01T00:00:00Z"`:
		return true
	}
	return false
}
