// SPDX-License-Identifier: MIT

package admin_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/server"
)

// gifts is the game's own admin page. Desk.Do checks the permission, and writes the audit log.
func gifts(desk *admin.Desk) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /send", func(w http.ResponseWriter, r *http.Request) {
		var gift struct{ Why string }
		if err := admin.ReadJSON(r, 1024, &gift); err != nil {
			admin.WriteError(w, err)
			return
		}
		act := admin.Act{Right: admin.Change, Do: "send gift", Why: gift.Why}
		err := desk.Do(r, act, func(context.Context) (outcome string, err error) {
			return "100 gold", nil // a game calls its actors here
		})
		if err != nil {
			admin.WriteError(w, err)
		}
	})
	return admin.Guarded{Handler: mux} // the action needs less than Operate
}

// Two operators use a page of the game. Only one of them has the permission.
func Example() {
	ctx := context.Background()
	ann := admin.Holder{User: "ann", Token: "the secret token of ann", Most: admin.Change}
	bob := admin.Holder{User: "bob", Token: "the secret token of bob", Most: admin.Look}
	s, err := server.New(ctx, server.Config{ // a game calls server.Main instead
		HTTP: server.Off, AdminHTTP: "127.0.0.1:0",
		Admin: admin.Config{
			Allow: admin.Token(ann, bob),
			Audit: func(_ context.Context, e admin.Entry) error { // by default, entries are logged
				if e.Done {
					fmt.Printf("audit: %s, %s, %s, %s\n", e.User, e.Do, e.Why, e.Outcome)
				}
				return nil
			},
		},
		Parts: []server.Part{{Name: "gifts", Setup: func(_ context.Context, s *server.Server) error {
			s.Admin().Mount("gifts", gifts(s.Admin()))
			return nil
		}}},
	})
	panicOn(err)
	panicOn(s.Start(ctx))
	defer func() { panicOn(s.Stop(ctx)) }()

	for _, operator := range []admin.Holder{ann, bob} {
		request, err := http.NewRequest("POST", s.AdminURL()+"/admin/gifts/send", strings.NewReader(`{"Why": "outage"}`))
		panicOn(err)
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set("Authorization", "Bearer "+operator.Token)
		response, err := http.DefaultClient.Do(request)
		panicOn(err)
		panicOn(response.Body.Close())
		fmt.Println(operator.User, response.Status)
	}
	// Output:
	// audit: ann, send gift, outage, 100 gold
	// ann 200 OK
	// bob 403 Forbidden
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
