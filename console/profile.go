// SPDX-License-Identifier: MIT

package console

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"runtime/pprof"
	"strconv"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

// The duration of a CPU profile, in seconds.
const (
	profileUsual = 10
	profileMost  = 30
)

// profileWish is a request for a profile of a node.
type profileWish struct {
	Type    string // "cpu", or a name that runtime/pprof knows
	Seconds int    // of "cpu"
}

// profile serves a profile of a node for `go tool pprof`: ?type=heap, ?seconds=30.
func (c *console) profile(r *http.Request) (any, error) {
	node := r.PathValue("node")
	wish := profileWish{Type: r.URL.Query().Get("type"), Seconds: profileUsual}
	if wish.Type == "" {
		wish.Type = "cpu"
	}
	if text := r.URL.Query().Get("seconds"); text != "" {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > profileMost {
			return nil, fmt.Errorf("%w: seconds=%s: want 1 to %d", troupe.ErrBadArguments, text, profileMost)
		}
		wish.Seconds = n
	}
	var profile []byte
	act := admin.Act{Right: admin.Operate, Do: "profile", Detail: node, Why: diagnosisReason(r)}
	err := c.desk.Do(r, act, func(ctx context.Context) (string, error) {
		ctx, cancel := context.WithTimeout(ctx, time.Duration(wish.Seconds)*time.Second+callPatience)
		defer cancel()
		err := c.desk.AskNode(ctx, node, askProfile, wish, &profile)
		return fmt.Sprintf("%s, %d bytes", wish.Type, len(profile)), err
	})
	return profile, err
}

func answerProfile(ctx context.Context, q admin.Question) (any, error) {
	var wish profileWish
	if err := q.Read(&wish); err != nil {
		return nil, err
	}
	var b bytes.Buffer
	if wish.Type != "cpu" {
		p := pprof.Lookup(wish.Type)
		if p == nil {
			return nil, fmt.Errorf("%w: unknown profile %q: want cpu, heap or goroutine", troupe.ErrBadArguments, wish.Type)
		}
		err := p.WriteTo(&b, 0)
		return b.Bytes(), err
	}
	if err := pprof.StartCPUProfile(&b); err != nil { // another CPU profile is running
		return nil, err
	}
	pause(ctx, time.Duration(wish.Seconds)*time.Second, nil)
	pprof.StopCPUProfile()
	return b.Bytes(), nil
}
