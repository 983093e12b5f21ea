// SPDX-License-Identifier: MIT

// Package sheet is the state of the cases live/*: a character of 200 values, as a game shows
// it to its player and to others.
package sheet

import (
	"context"
	"fmt"
	"reflect"

	"github.com/troupe-go/troupe"
)

//go:generate go tool troupe gen

// Part has 25 values.
type Part struct {
	I1, I2, I3, I4, I5, I6, I7, I8, I9, I10, I11, I12 int32
	F1, F2, F3, F4, F5, F6                            float32
	B1, B2, B3, B4, B5                                bool
	S1, S2                                            string
}

// Sheet has 200 values. Half of them are for the player only.
type Sheet struct {
	A Part `live:"owner"`
	B Part `live:"owner"`
	C Part `live:"owner"`
	D Part `live:"owner"`
	E Part `live:"all"`
	F Part `live:"all"`
	G Part `live:"all"`
	H Part `live:"all"`
}

// New returns a sheet without a zero value.
func New() *Sheet {
	s := new(Sheet)
	for i, p := range []*Part{&s.A, &s.B, &s.C, &s.D, &s.E, &s.F, &s.G, &s.H} {
		fill(reflect.ValueOf(p).Elem(), i+1)
	}
	return s
}

func fill(p reflect.Value, n int) {
	for i := range p.NumField() {
		switch f := p.Field(i); f.Kind() {
		case reflect.Int32:
			f.SetInt(int64(n*100 + i*37))
		case reflect.Float32:
			f.SetFloat(float64(n) + float64(i)/8)
		case reflect.Bool:
			f.SetBool(true)
		case reflect.String:
			f.SetString(fmt.Sprintf("value %d of part %d", i, n))
		}
	}
}

// Keeper is the actor.
type Keeper struct{ troupe.Actor }

// Keep is the handler: a whole sheet in a message.
func (*Keeper) Keep(_ context.Context, s Sheet) error { return nil }

// Append is the generated codec of a whole sheet.
func Append(b []byte, s *Sheet) []byte { return keeperKeep.AppendArgs(b, &keeperKeepArgs{S: *s}) }
