// SPDX-License-Identifier: MIT

package conversations

import (
	"bufio"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/conversations/internal/talk"
	"github.com/troupe-go/troupe/gate/lane"
	"github.com/troupe-go/troupe/gate/live"
)

// goPlayer plays with gate/client.
func goPlayer(t *testing.T) *player {
	t.Helper()
	return play(t, func(commands io.Reader, events io.Writer) error {
		p := &goSession{out: events, answers: make(chan answer, 10)}
		p.ctx, p.cancel = context.WithCancel(context.Background())
		defer p.all.Wait()
		defer p.cancel()
		lines := bufio.NewScanner(commands)
		for lines.Scan() {
			words := strings.Split(lines.Text(), " ")
			if err := p.obey(words[0], words[1:]); err != nil {
				return err
			}
		}
		return lines.Err()
	})
}

type answer struct {
	ticket client.Ticket
	err    error
}

type goSession struct {
	ctx     context.Context
	cancel  context.CancelFunc
	all     sync.WaitGroup
	answers chan answer
	dialed  chan struct{} // closed when session is there, or will never be
	silence time.Duration
	session *client.Client
	view    live.Mirror[talk.Sample]
	space   live.SpaceMirror[talk.Beast]

	mu  sync.Mutex
	out io.Writer
}

func (p *goSession) say(words ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, _ = fmt.Fprintln(p.out, strings.TrimSpace(fmt.Sprintln(words...)))
}

func (p *goSession) obey(command string, words []string) error {
	switch command {
	case "start":
		p.dialed = make(chan struct{})
		ms, err := strconv.Atoi(words[1])
		if err != nil {
			return err
		}
		p.all.Go(func() { p.start(words[0], time.Duration(ms)*time.Millisecond, words[2:]) })
	case "silence":
		ms, err := strconv.Atoi(words[0])
		p.silence = time.Duration(ms) * time.Millisecond
		return err
	case "mirror":
		p.reportSpace()
	case "ticket":
		p.answers <- answer{ticket: client.Ticket{Addr: words[0], Token: words[1]}}
	case "answer":
		status, err := strconv.Atoi(words[0])
		if err != nil {
			return err
		}
		body := io.NopCloser(strings.NewReader(strings.Join(words[1:], " ")))
		p.answers <- answer{err: client.CheckLogin(&http.Response{StatusCode: status, Body: body})}
	case "call", "send":
		<-p.dialed
		number, args := words[len(words)-2], words[len(words)-1]
		method, err := strconv.ParseInt(number, 10, 32)
		if err != nil {
			return err
		}
		data, err := hex.DecodeString(args)
		if err != nil {
			return err
		}
		if command == "send" {
			return p.session.Send(int32(method), data)
		}
		p.call(words[0], int32(method), data)
	case "break":
		p.session.Break()
	case "close":
		<-p.dialed
		return p.session.Close()
	default:
		return fmt.Errorf("no command %q", command)
	}
	return nil
}

func (p *goSession) start(device string, callTimeout time.Duration, gates []string) {
	defer close(p.dialed)
	hosts := make(map[string]string)
	for _, g := range gates {
		name, to, _ := strings.Cut(g, "=")
		hosts[name] = to
	}
	cfg := client.Config{
		Device: device, Name: "player", CallTimeout: callTimeout, BackoffMin: 5 * time.Millisecond, BackoffMax: 50 * time.Millisecond,
		Lane:           lane.Dial,
		SilenceTimeout: cmp.Or(p.silence, -1), // other scripts may take any time
		Login: func(ctx context.Context) (client.Ticket, error) {
			p.say("login")
			select {
			case a := <-p.answers:
				return a.ticket, a.err
			case <-ctx.Done():
				return client.Ticket{}, ctx.Err()
			}
		},
		OnPush:  p.push,
		OnState: p.state,
		Dial:    dialer(hosts),
	}
	session, err := client.Dial(p.ctx, cfg)
	if err == nil {
		p.session = session
		p.all.Go(func() {
			<-p.ctx.Done()
			_ = session.Close()
		})
	}
}

func (p *goSession) reportSpace() {
	p.space.OnEnter = func(e *live.Seen[talk.Beast]) {
		e.Tag = e.State.Name
		p.say("space enter", e.State.Name)
	}
	p.space.OnChange = func(e *live.Seen[talk.Beast]) {
		if e.Tag != e.State.Name { // a snapshot also calls OnChange for the same values
			e.Tag = e.State.Name
			p.say("space change", e.State.Name)
		}
	}
	p.space.OnLeave = func(e *live.Seen[talk.Beast]) { p.say("space leave", e.State.Name) }
}

func (p *goSession) push(push client.Push) {
	if push.Event != live.Event {
		p.say("push", push.Event, hex.EncodeToString(push.Data))
		return
	}
	before := p.view.State.Text
	_, viewErr := p.view.Take(push.Event, push.Data)
	_, spaceErr := p.space.Take(push.Event, push.Data)
	if err := errors.Join(viewErr, spaceErr); err != nil {
		p.say("view", err)
	} else if p.view.State.Text != before {
		p.say("view", p.view.State.Text)
	}
}

func (p *goSession) state(e client.Event) {
	switch e.State {
	case client.Connected:
		p.say("state connected", e.Gate)
	case client.Resumed:
		p.say("state resumed", e.Gate)
	case client.Disconnected:
		p.say("state disconnected")
	case client.Reload:
		p.say("state reload")
	case client.Lossy:
		p.say("state lossy", e.Lost)
	case client.Ended:
		p.say("state ended", e.Err)
	}
}

// call reports how the call ends.
func (p *goSession) call(id string, method int32, args []byte) {
	if err := p.session.Err(); err != nil {
		p.say("closed", id)
		return
	}
	// In order with the next command: the request has its number before Call waits.
	begun := make(chan struct{})
	p.all.Go(func() {
		close(begun)
		data, err := p.session.Call(p.ctx, method, args)
		var status *client.StatusError
		switch {
		case err == nil:
			p.say("reply", id, hex.EncodeToString(data))
		case errors.As(err, &status):
			p.say("status", id, status.Code, status.User, status.Text)
		case errors.Is(err, client.ErrClosed):
			p.say("closed", id)
		default:
			p.say("doubt", id)
		}
	})
	<-begun
}
