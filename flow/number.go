// SPDX-License-Identifier: MIT

package flow

import (
	"errors"
	"fmt"
	"math"
	"strconv"
)

// A number in a chart holds any int64 and any finite float64 exactly: it is the nearest float64,
// plus the whole number that is lost by rounding to it (Value.rest, which is 0 up to 2^53).

const twoTo63 = 1 << 63

func numberOf(n int64) Value {
	v := FloatOf(float64(n))
	v.rest = n - wrap(float64(n))
	return v
}

// wrap converts a whole number from -2^63 to 2^63, modulo 2^64.
func wrap(f float64) int64 {
	if f == twoTo63 {
		return math.MinInt64
	}
	return int64(f)
}

func (v Value) float() float64 { return math.Float64frombits(v.bits) }

// whole returns a number as an int64, if it is one.
func (v Value) whole() (int64, bool) {
	f := v.float()
	if f != math.Trunc(f) || math.Abs(f) > twoTo63 || f == twoTo63 && v.rest >= 0 {
		return 0, false
	}
	return wrap(f) + v.rest, true
}

var errSum = errors.New("the sum is too large to be exact")

// sum adds two numbers. Whole numbers are never rounded.
func sum(a, b Value) (Value, error) {
	x, xWhole := a.whole()
	y, yWhole := b.whole()
	if xWhole && yWhole {
		if s := x + y; (s > x) == (y > 0) {
			return numberOf(s), nil
		}
		return a, errSum
	}
	s := a.float() + b.float()
	if a.rest != 0 || b.rest != 0 || math.IsInf(s, 0) {
		return a, errSum
	}
	return FloatOf(s), nil
}

// convert converts the value of a function or variable to the parameter's type. It returns an error
// if the value is invalid for the parameter.
func (l *dynamicArg) convert(v Value) (Value, error) {
	p := l.param
	if l.from == Int && p.Type == Float {
		v = numberOf(int64(v.bits))
	}
	switch f := v.float(); {
	case l.from == Float && p.Type == Int:
		n, ok := v.whole()
		if !ok {
			return v, fmt.Errorf("%s is %s, but must be %s", p.Name, Float.text(v), Int)
		}
		v = IntOf(n)
	case p.Type != Float:
	case v.rest != 0 && !l.keeps:
		return v, fmt.Errorf("%s is %s, which a floating-point parameter would round", p.Name, Float.text(v))
	case math.IsNaN(f) && (l.keeps || l.least != nil || l.most != nil):
		return v, fmt.Errorf("%s is NaN, but must be %s", p.Name, Float)
	}
	switch {
	case l.least != nil && p.Type.compare(v, *l.least) == -1:
		return v, fmt.Errorf("%s is %s, but must be at least %s", p.Name, p.Type.text(v), p.Min)
	case l.most != nil && p.Type.compare(v, *l.most) == 1:
		return v, fmt.Errorf("%s is %s, but must be at most %s", p.Name, p.Type.text(v), p.Max)
	case l.choices != nil && !l.choices.has(p.Type, v):
		return v, fmt.Errorf("%s is %s, which is not one of the choices", p.Name, strconv.Quote(p.Type.text(v)))
	}
	if err := p.checkSize(v); err != nil {
		return v, fmt.Errorf("%s %w", p.Name, err)
	}
	return v, nil
}
