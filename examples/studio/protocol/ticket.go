// SPDX-License-Identifier: MIT

package protocol

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/troupe-go/troupe/examples/studio/pb"
)

// A Key signs login tickets. The studio's account service shares it with the gateways.
type Key string

// Ticket returns a login that is valid for a minute.
func (k Key) Ticket(player int64) *pb.Login {
	login := &pb.Login{Player: player, Expires: time.Now().Add(time.Minute).Unix()}
	login.Signature = k.sign(login)
	return login
}

// Accepts reports whether login is a valid ticket. It may be nil.
func (k Key) Accepts(login *pb.Login) bool {
	return time.Now().Unix() < login.GetExpires() && hmac.Equal(login.Signature, k.sign(login))
}

func (k Key) sign(login *pb.Login) []byte {
	mac := hmac.New(sha256.New, []byte(k))
	fmt.Fprint(mac, login.Player, " ", login.Expires)
	return mac.Sum(nil)
}
