// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"math"
)

func (s colyseusServer) openArena(ctx context.Context, at site, room int, views *[arenaSeats]view) (steerers [arenaSeats]steerer, err error) {
	for seat := range arenaSeats {
		guest, _, err := s.signIn(ctx, at, new(device))
		if err != nil {
			return steerers, err
		}
		p := guest.(*colyseusPlayer)
		mirror := &sceneMirror{objects: map[int]sceneObject{0: {kind: stateObject}}}
		err = p.switchTo(ctx, "arena", room, func(patch *reader) {
			mirror.apply(patch)
			views[seat].set(mirror.scene)
		})
		if err != nil {
			return steerers, err
		}
		steerers[seat] = func(direction position) error { return p.sendPosition("steer", direction) }
	}
	return steerers, nil
}

// The kinds of object in the schema of ../colyseus/arena.mjs.
const (
	stateObject = iota + 1
	runnerList
	coinList
	runnerObject
	coinObject
)

type sceneObject struct {
	kind  int
	index int // in its list
}

// sceneMirror decodes that schema, whose lists only grow.
type sceneMirror struct {
	scene   scene
	objects map[int]sceneObject // by reference
}

func (m *sceneMirror) apply(r *reader) {
	object := m.objects[0]
	for len(r.rest) > 0 {
		op := r.byte()
		field := int(op & schemaFieldMask)
		if op == schemaSwitchObject {
			object = m.objects[r.index()]
			continue
		}
		switch object.kind {
		case stateObject:
			m.applyState(field, r)
		case runnerList:
			m.addElement(runnerObject, r)
		case coinList:
			m.addElement(coinObject, r)
		case runnerObject:
			m.applyRunner(object.index, field, r.uint16())
		case coinObject:
			m.scene.coins[object.index].set(field, float32(r.uint16()))
		default:
			panic("a patch of Colyseus names an unknown object")
		}
	}
}

func (m *sceneMirror) applyState(field int, r *reader) {
	const secondsField, runnersField = 0, 1
	switch field {
	case secondsField:
		m.scene.seconds = r.uint16()
	case runnersField:
		m.objects[r.index()] = sceneObject{kind: runnerList}
	default:
		m.objects[r.index()] = sceneObject{kind: coinList}
	}
}

func (m *sceneMirror) addElement(kind int, r *reader) {
	index := r.index()
	m.objects[r.index()] = sceneObject{kind: kind, index: index}
}

func (m *sceneMirror) applyRunner(seat, field, value int) {
	const coinsField = 2
	if field == coinsField {
		m.scene.scores[seat] = value
		return
	}
	m.scene.runners[seat].set(field, float32(value)*arenaSize/math.MaxUint16)
}

// set changes x for axis 0, and y for axis 1.
func (p *position) set(axis int, value float32) {
	if axis == 0 {
		p.x = value
	} else {
		p.y = value
	}
}
