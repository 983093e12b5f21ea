// SPDX-License-Identifier: MIT

// Checks of encoded values. An encoder cannot fail: it writes invalid text or too many levels in a form that
// decoders refuse (package wire). A sender that gets no reply therefore decodes the value once itself.

package troupe

import (
	"fmt"
	"reflect"

	"github.com/troupe-go/troupe/internal/wire"
)

// checkArgs fails with ErrEncoding if the receiver would refuse the encoded arguments.
func checkArgs(m erased, args []byte) error {
	e, err := m.decodeArgs(args)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrEncoding, err)
	}
	m.drop(e)
	return nil
}

// checkValue is checkArgs for the message of a topic.
func checkValue(codec *wire.Codec, value []byte) error {
	if err := codec.Parse(value, reflect.New(codec.Type()).Elem()); err != nil {
		return fmt.Errorf("%w: %w", ErrEncoding, err)
	}
	return nil
}
