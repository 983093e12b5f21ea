// SPDX-License-Identifier: MIT

package leaderboard

import (
	"iter"
	"slices"
)

// maxBlock is about the square root of the largest lists.
const maxBlock = 1024

// sortedList is a sorted set that also finds the index of an item. It is a list of blocks, so a change moves
// at most maxBlock items, and an index is a sum over the blocks. No block is empty.
type sortedList[T any] struct {
	compare func(a, b T) int
	blocks  [][]T
	size    int
}

func newSortedList[T any](compare func(a, b T) int, sorted []T) sortedList[T] {
	l := sortedList[T]{compare: compare, size: len(sorted)}
	for block := range slices.Chunk(sorted, maxBlock) {
		l.blocks = append(l.blocks, slices.Clone(block))
	}
	return l
}

// locate returns the place at which an item is, or would be inserted.
func (l *sortedList[T]) locate(item T) (block, offset int, found bool) {
	if len(l.blocks) == 0 {
		return 0, 0, false
	}
	allButLast := l.blocks[:len(l.blocks)-1]
	block, _ = slices.BinarySearchFunc(allButLast, item, func(b []T, item T) int { return l.compare(b[len(b)-1], item) })
	offset, found = slices.BinarySearchFunc(l.blocks[block], item, l.compare)
	return block, offset, found
}

func (l *sortedList[T]) has(item T) bool {
	_, _, found := l.locate(item)
	return found
}

// at returns the place of the item with an index below size.
func (l *sortedList[T]) at(index int) (block, offset int) {
	for index >= len(l.blocks[block]) {
		index -= len(l.blocks[block])
		block++
	}
	return block, index
}

func (l *sortedList[T]) indexOf(item T) int {
	block, index, _ := l.locate(item)
	for _, b := range l.blocks[:block] {
		index += len(b)
	}
	return index
}

// from yields the items from a place on.
func (l *sortedList[T]) from(block, offset int) iter.Seq[T] {
	return func(yield func(T) bool) {
		skip := offset
		for _, b := range l.blocks[block:] {
			for _, item := range b[skip:] {
				if !yield(item) {
					return
				}
			}
			skip = 0
		}
	}
}

func (l *sortedList[T]) insert(item T) {
	l.size++
	if len(l.blocks) == 0 {
		l.blocks = [][]T{{item}}
		return
	}
	block, offset, _ := l.locate(item)
	b := slices.Insert(l.blocks[block], offset, item)
	if len(b) <= maxBlock {
		l.blocks[block] = b
		return
	}
	l.blocks = slices.Replace(l.blocks, block, block+1, slices.Clone(b[:len(b)/2]), slices.Clone(b[len(b)/2:]))
}

func (l *sortedList[T]) remove(item T) {
	block, offset, found := l.locate(item)
	if !found {
		return
	}
	l.size--
	switch b := slices.Delete(l.blocks[block], offset, offset+1); {
	case len(b) == 0:
		l.blocks = slices.Delete(l.blocks, block, block+1)
	case len(b) < cap(b)/4: // rising scores leave many blocks almost empty
		l.blocks[block] = slices.Clone(b)
	default:
		l.blocks[block] = b
	}
}
