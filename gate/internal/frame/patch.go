// SPDX-License-Identifier: MIT

// A Patch is a small volatile push without the bytes that equal those of its base, which is the previous such push
// on its connection. Both are the event and the data of a Push.

package frame

// maxPatched is the size of the largest push that can be a Patch or a base.
const maxPatched = 255

// A Patcher writes the volatile pushes of one connection. The zero value is ready to use.
type Patcher struct{ base []byte }

// Append appends a Patch or a Push, whichever is shorter. It keeps body, which must not change.
func (p *Patcher) Append(b, body []byte) []byte {
	if len(body) > maxPatched {
		return AppendSequenced(b, KindPush, 0, body)
	}
	start, base := len(b), p.base
	p.base = body
	b = append(Begin(b, KindPatch), byte(len(body)))
	first, mask := len(b), 0
	for i, c := range body {
		if i%8 == 0 {
			mask = len(b)
			b = append(b, 0)
		}
		if i >= len(base) || base[i] != c {
			b[mask] |= 1 << (i % 8)
			b = append(b, c)
		}
	}
	if len(b)-first >= len(body) {
		return AppendSequenced(b[:start], KindPush, 0, body)
	}
	return End(b, start)
}

// An Expander reads the frames of one connection. The zero value is ready to use.
type Expander struct{ base, push []byte }

// Expand turns a Patch into its Push, which is valid until the next call. It returns other frames of Reader.Next unchanged.
func (e *Expander) Expand(payload []byte) (expanded []byte, err error) {
	if len(payload) < 2 {
		return payload, nil
	}
	if Kind(payload[0]) == KindPatch {
		payload, err = e.apply(int(payload[1]), payload[2:])
		if err != nil {
			return nil, err
		}
	}
	isVolatile := Kind(payload[0]) == KindPush && payload[1] == 0
	if isVolatile && len(payload)-2 <= maxPatched {
		e.base = append(e.base[:0], payload[2:]...)
	}
	return payload, nil
}

func (e *Expander) apply(size int, groups []byte) ([]byte, error) {
	e.push = append(e.push[:0], byte(KindPush), 0)
	var mask byte
	for i := range size {
		if i%8 == 0 {
			if len(groups) == 0 {
				return nil, ErrMalformed
			}
			mask, groups = groups[0], groups[1:]
		}
		switch differs := mask&1 != 0; {
		case differs && len(groups) > 0:
			e.push, groups = append(e.push, groups[0]), groups[1:]
		case !differs && i < len(e.base):
			e.push = append(e.push, e.base[i])
		default:
			return nil, ErrMalformed
		}
		mask >>= 1
	}
	if len(groups) > 0 || mask != 0 {
		return nil, ErrMalformed
	}
	return e.push, nil
}
