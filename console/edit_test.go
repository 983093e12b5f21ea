// SPDX-License-Identifier: MIT

package console_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/matchmaking"
)

type stack struct {
	ID    string
	Count int
	Gems  []*stack
}

// packer has the same bag after each activation.
type packer struct {
	troupe.Actor
	doc struct {
		Data struct {
			Bag    []stack
			Counts []int
		}
	}
}

func (p *packer) OnActivate(context.Context) error {
	p.doc.Data.Bag = []stack{{"potion", 1, nil}, {"sword", 1, []*stack{{"ruby", 3, nil}, nil, {"opal", 3, nil}}}, {"rope", 5, nil}}
	p.doc.Data.Counts = []int{1, 1}
	return nil
}

func (*packer) Wake(context.Context) error { return nil }

func TestEditOfListElement(t *testing.T) {
	onNode(t, func(t *testing.T, s *standalone) {
		const gems = `[{"ID":"ruby","Count":3,"Gems":[]},null,{"ID":"opal","Count":3,"Gems":[]}]`
		for _, c := range []struct{ field, old, seen, refusal string }{
			{"Bag[1].Count", "1", `{"ID":"sword","Count":1,"Gems":` + gems + `}`, ""},
			{"Bag[1].Count", "1", `{"ID":"sword"}`, ""},
			{"Bag[1].Count", "1", `{"ID":"sword","Gems":[{"ID":"ruby","…":"more fields"},"… 2 more"]}`, ""},
			{"Bag[1].Count", "1", `{"ID":"potion","Count":1,"Gems":[]}`, "the list has changed"},
			{"Bag[1].Count", "2", `{"ID":"sword","Count":2}`, "the list has changed"},
			{"Bag[1].Count", "1", `{"Id":"sword"}`, "the list has changed"},
			{"Bag[1].Gems[0].Count", "3", `{"ID":"sword","Gems":` + gems + `}`, ""},
			{"Bag[1].Gems[0].Count", "3", `{"ID":"axe","Gems":` + gems + `}`, "the list has changed"},
			{"Bag[1].Gems[0].Count", "3", `{"ID":"sword","Gems":[{"ID":"jade"},"… 2 more"]}`, "the list has changed"},
			{"Bag[1].Gems[0].Count", "3", `{"ID":"sword","Gems":[{"ID":"ruby"},"… 3 more"]}`, "the list has changed"},
			{"Counts[1]", "1", `[1,1]`, ""},
			{"Counts[1]", "1", `[1,1,1]`, "the list has changed"},
			// Requests of earlier clients have only the field's value.
			{"Bag[2].Count", "5", "", ""},
			{"Counts[1]", "1", "", ""},
			{"Bag[1].Count", "1", "", "several have this value"},
			{"Bag[1].Gems[2].Count", "3", "", "several have this value"},
		} {
			synctest.Wait()
			require.Equal(t, http.StatusOK, s.call("change", "packer/1", "Wake"))
			if c.seen != "" {
				c.seen = `,"seen":` + c.seen
			}
			var response struct{ Error string }
			s.send("change", "POST", "/api/edit", fmt.Sprintf(`{"ref":"packer/1","field":%q,"old":%s,"new":"20","why":"x"%s}`, c.field, c.old, c.seen), &response)
			require.Equal(t, c.refusal == "", response.Error == "", "%v: %s", c, response.Error)
			require.Contains(t, response.Error, c.refusal, c)
		}
	}, troupe.Virtual[packer]("packer"))
}

// seeker has the library's state in a field, in a module, and embedded.
type seeker struct {
	troupe.Actor
	doc struct {
		Data struct {
			matchmaking.State
			Gold   int
			Search matchmaking.State
			Duel   struct {
				Seat   int
				Search matchmaking.State
			}
		}
	}
}

func (*seeker) Wake(context.Context) error { return nil }

func TestLibraryFieldsAreReadOnly(t *testing.T) {
	onNode(t, func(t *testing.T, s *standalone) {
		for field, isRefused := range map[string]bool{
			"Gold": false, "Duel.Seat": false,
			"Seat": true, "State.Seat": true, "Search.Seat": true, "doc.Search.Seat": true, "Duel.Search.Seat": true,
		} {
			synctest.Wait()
			require.Equal(t, http.StatusOK, s.call("change", "seeker/1", "Wake"))
			var response struct{ Error string }
			s.send("change", "POST", "/api/edit", fmt.Sprintf(`{"ref":"seeker/1","field":%q,"old":0,"new":"2","why":"x"}`, field), &response)
			if isRefused {
				require.Contains(t, response.Error, "belongs to troupe", field)
			} else {
				require.Empty(t, response.Error, field)
			}
		}
		var actor console.Actor
		s.send("change", "GET", "/api/actor/seeker/1", "", &actor)
		require.Equal(t, []string{"doc.State", "doc.Search", "doc.Duel.Search"}, actor.Library)
	}, troupe.Virtual[seeker]("seeker"))
}
