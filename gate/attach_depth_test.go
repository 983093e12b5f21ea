// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"encoding/json"
	"encoding/xml"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/timestamppb"
)

func routeFor[T any]() *routeInfo {
	return &HandleRoute(1, func(int, context.Context, *T) (*T, error) { return nil, nil }).routes[0].routeInfo
}

func TestRequestDepthIsLimitedWithEveryCodec(t *testing.T) {
	type (
		folder   struct{ C []folder }
		chain    struct{ C *chain }
		index    struct{ C map[string]*index }
		embedded struct{ chain }
		lists    []lists
		objects  map[string]objects
	)
	ownXML := Codec{Marshal: xml.Marshal, Unmarshal: xml.Unmarshal}
	for name, c := range map[string]struct {
		route             *routeInfo
		codec             Codec
		open, core, close string
		most              int // repetitions of open and close
	}{
		"list of structs":   {routeFor[folder](), JSON, `{"C":[`, "{}", "]}", 62},
		"pointer":           {routeFor[chain](), JSON, `{"C":`, "null", "}", 63},
		"map of structs":    {routeFor[index](), JSON, `{"C":{"k":`, "{}", "}}", 31},
		"embedded struct":   {routeFor[embedded](), JSON, `{"C":`, "null", "}", 62},
		"only lists":        {routeFor[lists](), JSON, "[", "null", "]", 63},
		"only maps":         {routeFor[objects](), JSON, `{"k":`, "null", "}", 63},
		"lists in any":      {routeFor[any](), JSON, "[", "1", "]", 63},
		"objects in any":    {routeFor[map[string]any](), JSON, `{"k":`, `"[[{{"`, "}", 63},
		"protobuf messages": {routeFor[structpb.Value](), JSON, "[", "1", "]", 31},
		"a game's codec":    {routeFor[chain](), ownXML, "<C>", "", "</C>", 63},
	} {
		for _, count := range []int{c.most, c.most + 1, 1200} {
			_, err := c.route.decode(c.codec, []byte(strings.Repeat(c.open, count)+c.core+strings.Repeat(c.close, count)))
			if count == c.most {
				require.NoError(t, err, name)
			} else {
				require.ErrorIs(t, err, errRequestDepth, "%s, %d times", name, count)
			}
		}
	}
}

func TestRequestWithACycleIsRefused(t *testing.T) {
	aliases := Codec{Unmarshal: func(_ []byte, request any) error {
		*request.(*any) = request
		return nil
	}}
	_, err := routeFor[any]().decode(aliases, nil)
	require.ErrorIs(t, err, errRequestDepth)
}

func TestFlatRequestIsNotMeasured(t *testing.T) {
	type item struct{ ID, Count int }
	type flat struct {
		Give, Take []item
		At         time.Time
		Sent       *timestamppb.Timestamp
		Settings   json.RawMessage
	}
	require.False(t, hasAnyDepth(reflect.TypeFor[flat](), make(map[reflect.Type]bool)))
}
