// SPDX-License-Identifier: MIT

// The numbers of methods, which released clients send. They survive merges and renamed kinds.

package lock

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// Number gives every method of p its number: the one in f, else the one in the package's generated Go file,
// else the one that f has lost, else the next free one in order of the source. Carriers keep their fixed numbers.
// It moves the entries of renamed kinds to their new names.
//
// It fails if a number has two owners, as after a merge, unless renumber names the methods that give it
// up, such as "player.Burn".
func (f *File) Number(p *model.Package, generated string, lost Losses, renumber []string) error {
	f.followRenames(p.Kinds)
	inGenerated := generatedNumbers(generated)
	var errs []error
	for _, k := range p.Kinds {
		if f.Kinds[k.Name] == nil {
			f.Kinds[k.Name] = &Kind{Methods: make(map[string]*Method)}
		}
		kind := f.Kinds[k.Name]
		kind.lost = lost.methods(cmp.Or(kind.former, k.Name))
		for _, m := range k.Methods {
			if n := inGenerated[model.Lower(k.Type)+m.Name]; n > 0 && kind.Methods[m.Name] == nil {
				kind.Methods[m.Name] = newMethod(n)
			}
		}
		kind.restoreLost(k)
		errs = append(errs, kind.resolveConflicts(k.Name, renumber))
		next := kind.nextNumber()
		for _, m := range k.Methods {
			if m.Carrier {
				continue
			}
			if known, ok := kind.Methods[m.Name]; ok {
				m.Number = known.Number
				continue
			}
			m.Number = next
			next++
		}
	}
	return errors.Join(errs...)
}

// restoreLost gives the methods of now that have returned their former numbers, unless these are taken.
func (k *Kind) restoreLost(now *model.Kind) {
	for _, number := range slices.Backward(slices.Sorted(maps.Keys(k.lost))) {
		name := k.lost[number]
		hasReturned := k.Methods[name] == nil && slices.ContainsFunc(now.Methods, func(m *model.Method) bool { return m.Name == name })
		if hasReturned && len(k.owners(number)) == 0 && !slices.Contains(k.Retired, number) {
			k.Methods[name] = newMethod(number)
		}
	}
}

// Contested returns the names for -renumber that resolve all conflicts after a failed call of Number.
func (f *File) Contested() (names []string) {
	for kind, k := range f.Kinds {
		for name, m := range k.Methods {
			if k.owners(m.Number)[0] != name || slices.Contains(k.Retired, m.Number) {
				names = append(names, kind+"."+name)
			}
		}
	}
	slices.Sort(names)
	return names
}

func newMethod(number int32) *Method {
	return &Method{Number: number, Args: new(Message), Reply: new(Message)}
}

func (k *Kind) nextNumber() int32 {
	next := int32(1)
	for _, m := range k.Methods {
		if !model.IsCarrierNumber(m.Number) {
			next = max(next, m.Number+1)
		}
	}
	for _, n := range k.Retired {
		next = max(next, n+1)
	}
	for n := range k.lost {
		next = max(next, n+1)
	}
	return next
}

// owners returns the methods that have a number, in the order of their names.
func (k *Kind) owners(number int32) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(k.Methods)), func(name string) bool { return k.Methods[name].Number != number })
}

func (k *Kind) isContested(number int32) bool {
	return len(k.owners(number)) > 1 || slices.Contains(k.Retired, number)
}

// resolveConflicts gives new numbers to the contested methods in renumber, and fails for the other ones.
func (k *Kind) resolveConflicts(kind string, renumber []string) error {
	names := slices.Sorted(maps.Keys(k.Methods))
	for _, name := range names {
		m := k.Methods[name]
		hasOtherOwner := k.isContested(m.Number) || cmp.Or(k.lost[m.Number], name) != name
		if hasOtherOwner && slices.Contains(renumber, kind+"."+name) {
			m.Number = k.nextNumber()
		}
	}
	var errs []error
	for _, name := range names {
		number := k.Methods[name].Number
		if owners := k.owners(number); owners[0] == name && k.isContested(number) {
			errs = append(errs, k.conflict(kind, number, owners))
		}
	}
	return errors.Join(errs...)
}

func (k *Kind) conflict(kind string, number int32, owners []string) error {
	except := func(released string) string {
		var others []string
		for _, name := range owners {
			if name != released {
				others = append(others, kind+"."+name)
			}
		}
		return strings.Join(others, ",")
	}
	if slices.Contains(k.Retired, number) {
		return fmt.Errorf("kind %q: number %d of %s also belonged to a removed method, as happens in a merge.\n"+
			"\tIf the removed method was released, generate again with: -renumber %s\n"+
			"\tOtherwise delete %[2]d from the kind's list \"retired\" in %[5]s", kind, number, strings.Join(owners, " and "), except(""), FileName)
	}
	text := fmt.Sprintf("kind %q: %s have the same number %d, as happens in a merge. Released clients and nodes call a method by its number, so the released method must keep it.",
		kind, strings.Join(owners, " and "), number)
	for _, name := range owners {
		text += fmt.Sprintf("\n\tIf %s is released, generate again with: -renumber %s", name, except(name))
	}
	return errors.New(text)
}

// followRenames moves the entry of each renamed kind to the kind's new name. A kind with a new name continues
// the entry of its Go type, or else the entry of the vanished kind with which it shares most methods.
func (f *File) followRenames(kinds []*model.Kind) {
	current := make(map[string]*model.Kind)
	for _, k := range kinds {
		current[k.Name] = k
	}
	added := slices.DeleteFunc(slices.Clone(kinds), func(k *model.Kind) bool { return f.Kinds[k.Name] != nil })
	for _, byType := range []bool{true, false} {
		for _, name := range slices.Sorted(maps.Keys(f.Kinds)) {
			old := f.Kinds[name]
			candidates := slices.DeleteFunc(slices.Clone(added), func(k *model.Kind) bool {
				if byType {
					return k.Type != old.Type || current[name] != nil && old.shared(current[name]) >= old.shared(k)
				}
				return current[name] != nil || old.shared(k) == 0
			})
			if len(candidates) == 0 || old.former != "" {
				continue
			}
			next := slices.MaxFunc(candidates, func(a, b *model.Kind) int { return old.shared(a) - old.shared(b) })
			added = slices.DeleteFunc(added, func(k *model.Kind) bool { return k == next })
			old.former = name
			delete(f.Kinds, name)
			f.Kinds[next.Name] = old
		}
	}
}

// shared counts the methods of now that k has too.
func (k *Kind) shared(now *model.Kind) (count int) {
	for _, m := range now.Methods {
		if k.Methods[m.Name] != nil {
			count++
		}
	}
	return count
}

var (
	// generatedMethod matches the variable and the number of a method in a generated Go file.
	generatedMethod = regexp.MustCompile(`(?m)^var (\S+) = (?:\S+\.InheritedMethod\{|.*\n.*\n\s*Name:.*\n\s*)Number: +(\d+),`)
	// mergeConflict matches our lines and their lines, without those of the common ancestor.
	mergeConflict = regexp.MustCompile(`(?ms)^<{7}[^\n]*\n(.*?)(?:^\|{7}.*?)?^={7}\r?\n(.*?)^>{7}[^\n]*\n`)
)

// generatedNumbers returns the numbers in a generated Go file by the names of their variables. It reads both
// sides of merge conflicts, so it knows the methods whose side of the lock file was discarded.
func generatedNumbers(source string) map[string]int32 {
	numbers := make(map[string]int32)
	for _, side := range []string{"$2", "$1"} {
		for _, match := range generatedMethod.FindAllStringSubmatch(mergeConflict.ReplaceAllString(source, side), -1) {
			if n, err := strconv.ParseInt(match[2], 10, 32); err == nil {
				numbers[match[1]] = int32(n)
			}
		}
	}
	return numbers
}
