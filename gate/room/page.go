// SPDX-License-Identifier: MIT

// The admin page. It reads only the database, so only an abort, a deletion or a removal activates a room.

package room

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"reflect"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/orm"
)

//go:embed page
var pageFiles embed.FS

const (
	// pageName has a prefix, because a game can have its own page "rooms".
	pageName    = "troupe-rooms"
	pageTimeout = 10 * time.Second
)

// adminPage serves web/rooms.
type adminPage struct {
	desk    *admin.Desk
	service *service
}

func mountPage(desk *admin.Desk, svc *service) {
	p := &adminPage{desk: desk, service: svc}
	files, _ := fs.Sub(pageFiles, "page") // the folder is embedded
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	mux.Handle("POST /list", servingJSON(p.list)) // a POST keeps names out of the logs of proxies
	mux.Handle("GET /show", servingJSON(p.show))
	mux.Handle("POST /abort", servingJSON(p.abort))
	mux.Handle("POST /delete", servingJSON(p.delete))
	mux.Handle("POST /remove", servingJSON(p.remove))
	mux.Handle("GET /house", servingJSON(p.house))
	desk.Mount(pageName, admin.Guarded{Handler: mux})
}

func servingJSON(serve func(*http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		response, err := serve(r)
		if err != nil {
			admin.WriteError(w, err)
			return
		}
		admin.WriteJSON(w, response)
	}
}

// show serves the room ?ref=, or the room that the player ?ref= plays in or watches. Otherwise it serves null.
func (p *adminPage) show(r *http.Request) (any, error) {
	ref, err := admin.ParseRef(r.URL.Query().Get("ref"))
	if err != nil {
		return nil, err
	}
	_, err = p.desk.Check(r, admin.Act{Right: admin.Read, Ref: ref})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), pageTimeout)
	defer cancel()
	if p.service.players[ref.Kind] != nil {
		ref, err = p.roomOf(ctx, ref)
	}
	if err != nil || !p.mayBeRoom(ref) || !p.mayRead(r, ref) {
		return nil, err
	}
	var d record
	_, err = p.service.db.Read(ctx, ref, &d)
	if err != nil || !d.exists() {
		return nil, err
	}
	return p.describe(ref, &d), nil
}

// mayBeRoom reports whether a kind embeds Room, or is unknown to this node.
func (p *adminPage) mayBeRoom(ref troupe.Ref) bool {
	isKnown := slices.ContainsFunc(p.desk.Node().Kinds(), func(kind troupe.KindInfo) bool { return kind.Name == ref.Kind })
	return p.service.rooms[ref.Kind] || !isKnown && isKey(ref.Name)
}

// mayRead asks admin.Config.Allow, which can limit a user to some actors.
func (p *adminPage) mayRead(r *http.Request, room troupe.Ref) bool {
	_, denied := p.desk.Check(r, admin.Act{Right: admin.Read, Ref: room})
	return denied == nil
}

// roomOf returns the room in a player's saved document, or the zero Ref.
func (p *adminPage) roomOf(ctx context.Context, player troupe.Ref) (troupe.Ref, error) {
	data := reflect.New(p.service.players[player.Kind]).Elem()
	found, err := p.service.db.Read(ctx, player, data.Addr().Interface())
	if errors.Is(err, orm.ErrData) || errors.Is(err, orm.ErrUpgrade) { // their details can quote a secret field
		err = errors.New("the player's room is unknown, because the player's document cannot be decoded")
	}
	if !found {
		return troupe.Ref{}, err
	}
	field, err := data.FieldByIndexErr(p.service.fields[data.Type()])
	if err != nil {
		return troupe.Ref{}, err
	}
	state, _ := field.Interface().(State) // addKind has checked the type
	return state.Stored.Room, nil
}

// abort has the same permission and audit entry as a call of AbortRoom in the console.
func (p *adminPage) abort(r *http.Request) (any, error) {
	return p.callRoom(r, admin.Act{Right: admin.Change, Support: true, Do: "call", Method: "AbortRoom"})
}

// delete has the same permission and audit entry as a call of DeleteRoom in the console.
func (p *adminPage) delete(r *http.Request) (any, error) {
	return p.callRoom(r, admin.Act{Right: admin.Change, Do: "call", Method: "DeleteRoom"})
}

// callRoom calls act.Method of the room that the request names.
func (p *adminPage) callRoom(r *http.Request, act admin.Act) (any, error) {
	var body struct{ Ref, Why string }
	err := admin.ReadJSON(r, 16<<10, &body)
	if err != nil {
		return nil, err
	}
	ref, err := admin.ParseRef(body.Ref)
	if err != nil {
		return nil, err
	}
	act.Ref, act.Why = ref, body.Why
	var result struct {
		Unchanged string `json:"unchanged,omitempty"`
	}
	err = p.desk.Do(r, act, func(ctx context.Context) (string, error) {
		if !p.mayBeRoom(ref) {
			return "", fmt.Errorf("%w: %q is not a kind of room", troupe.ErrBadArguments, ref.Kind)
		}
		ctx, cancel := context.WithTimeout(ctx, pageTimeout)
		defer cancel()
		var d record
		_, unreadable := p.service.db.Read(ctx, ref, &d) // such a room may need the abort
		if unreadable == nil && d.exists() && d.ended() && !d.isPaused() {
			result.Unchanged = "the room has already ended"
		}
		return result.Unchanged, p.desk.Node().Call(ctx, p.service.addressOf(ref), act.Method, nil)
	})
	return result, err
}

// remove has the same permission and audit entry as a call of the player's Leave. It fails if the player has changed rooms.
func (p *adminPage) remove(r *http.Request) (any, error) {
	var body struct{ Ref, Player, Why string }
	err := admin.ReadJSON(r, 16<<10, &body)
	if err != nil {
		return nil, err
	}
	room, errRoom := admin.ParseRef(body.Ref)
	player, errPlayer := admin.ParseRef(body.Player)
	err = errors.Join(errRoom, errPlayer)
	if err != nil {
		return nil, err
	}
	act := admin.Act{Right: admin.Change, Support: true, Do: "call", Ref: player, Method: "Leave", Why: body.Why}
	return struct{}{}, p.desk.Do(r, act, func(ctx context.Context) (string, error) {
		ctx, cancel := context.WithTimeout(ctx, pageTimeout)
		defer cancel()
		if p.service.players[player.Kind] == nil {
			return "", fmt.Errorf("%w: %q is not a kind of player", troupe.ErrBadArguments, player.Kind)
		}
		present, err := p.roomOf(ctx, player) // a call would create a player that does not exist
		if err != nil {
			return "", err
		}
		if present != room {
			return "", fmt.Errorf("%v is not in %v: %w", player, room, ErrNoSeat)
		}
		_, err = call[noReply](ctx, p.desk.Node(), player, dismissRequest{From: room})
		return "", err
	})
}

// shownAccount has its amounts as strings, because they can exceed the integers of JavaScript.
type shownAccount struct {
	Kind string `json:"kind"`
	Mode string `json:"mode"`
	shownSums
}

type shownSums struct {
	Won  int64 `json:"won,string"`
	Paid int64 `json:"paid,string"`
}

// house serves the books.
func (p *adminPage) house(r *http.Request) (any, error) {
	_, err := p.desk.Check(r, admin.Act{Right: admin.Read})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), pageTimeout)
	defer cancel()
	list, err := p.service.readBooks(ctx)
	shown := []shownAccount{}
	for _, a := range list {
		shown = append(shown, shownAccount{Kind: a.Kind, Mode: a.Mode, shownSums: shownSums(a.Sums)})
	}
	return shown, err
}
