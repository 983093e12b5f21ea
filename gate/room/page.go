// SPDX-License-Identifier: MIT

// The admin page. It reads only the database, so only an abort activates a room.

package room

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"reflect"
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
	players map[string]reflect.Type // the document of each kind that embeds Player
}

func mountPage(desk *admin.Desk, svc *service) {
	p := &adminPage{desk: desk, service: svc, players: map[string]reflect.Type{}}
	for _, kind := range desk.Node().Kinds() {
		actor, ok := reflect.New(kind.Type.Elem()).Interface().(embedder)
		if ok && !actor.embeddedType().isRoom {
			p.players[kind.Name] = actor.embeddedType().data
		}
	}
	files, _ := fs.Sub(pageFiles, "page") // the folder is embedded
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	mux.Handle("POST /list", servingJSON(p.list)) // a POST keeps names out of the logs of proxies
	mux.Handle("GET /show", servingJSON(p.show))
	mux.Handle("POST /abort", servingJSON(p.abort))
	desk.Mount(pageName, mux)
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
	if p.players[ref.Kind] != nil {
		ref, err = p.roomOf(ctx, ref)
	}
	if err != nil || !p.service.rooms[ref.Kind] || !p.mayRead(r, ref) {
		return nil, err
	}
	var d record
	_, err = p.service.db.Read(ctx, ref, &d)
	if err != nil || !d.exists() {
		return nil, err
	}
	return describeRoom(ref, &d), nil
}

// mayRead asks admin.Config.Allow, which can limit a user to some actors.
func (p *adminPage) mayRead(r *http.Request, room troupe.Ref) bool {
	_, denied := p.desk.Check(r, admin.Act{Right: admin.Read, Ref: room})
	return denied == nil
}

// roomOf returns the room in a player's saved document, or the zero Ref.
func (p *adminPage) roomOf(ctx context.Context, player troupe.Ref) (troupe.Ref, error) {
	data := reflect.New(p.players[player.Kind]).Elem()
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
	var body struct{ Ref, Why string }
	err := admin.ReadJSON(r, 16<<10, &body)
	if err != nil {
		return nil, err
	}
	ref, err := admin.ParseRef(body.Ref)
	if err != nil {
		return nil, err
	}
	act := admin.Act{Right: admin.Change, Support: true, Do: "call", Ref: ref, Method: "AbortRoom", Why: body.Why}
	return struct{}{}, p.desk.Do(r, act, func(ctx context.Context) (string, error) {
		if !p.service.rooms[ref.Kind] {
			return "", fmt.Errorf("%w: %q is not a kind of room", troupe.ErrBadArguments, ref.Kind)
		}
		ctx, cancel := context.WithTimeout(ctx, pageTimeout)
		defer cancel()
		return "", p.desk.Node().Call(ctx, ref, act.Method, nil)
	})
}
