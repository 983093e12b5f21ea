// SPDX-License-Identifier: MIT

package frame

import "encoding/binary"

// FanOut is a decoded frame of TypeFanOut: a one-way message for several receivers. It points into the frame.
type FanOut struct {
	Count     int
	Message   Message // without the fields of Receiver
	receivers []byte
}

// Receiver has the fields of a Message that differ between the receivers of a FanOut.
type Receiver struct {
	Ref
	Epoch, Way uint64
}

// Append appends r to a list of receivers.
func (r Receiver) Append(b []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(r.Ref.Append(b), r.Epoch), r.Way)
}

func (r *Reader) receiver() Receiver {
	return Receiver{Ref: r.Ref(), Epoch: r.Uvarint(), Way: r.Uvarint()}
}

// AppendFanOutHead appends everything but the arguments. receivers is a list of count receivers.
func AppendFanOutHead(b []byte, count int, receivers []byte, m *Message) []byte {
	b = binary.AppendUvarint(append(b, TypeFanOut), uint64(count))
	return m.AppendHead(append(b, receivers...))
}

// ParseFanOut decodes such a frame behind its type byte.
func ParseFanOut(b []byte) (f FanOut, err error) {
	r := ReaderOf(b)
	count := r.Uvarint()
	f.receivers = r.Rest
	for ; uint64(f.Count) < count && !r.Bad; f.Count++ {
		r.receiver()
	}
	r.Require(r.Byte() == TypeMessage)
	if r.Bad {
		return FanOut{}, ErrMalformed
	}
	m := &f.Message
	if ParseMessage(r.Rest, m) != nil || m.Call != 0 || m.Hops != 1 || len(m.Chain) > 0 {
		return FanOut{}, ErrMalformed
	}
	return f, nil
}

// Messages yields the message of each receiver. That is valid only during the call of yield.
func (f *FanOut) Messages(yield func(*Message) bool) {
	r, m := ReaderOf(f.receivers), f.Message
	for range f.Count {
		to := r.receiver()
		m.Kind, m.ID, m.Name, m.Epoch, m.Way = to.Kind, to.ID, to.Name, to.Epoch, to.Way
		if !yield(&m) {
			return
		}
	}
}
