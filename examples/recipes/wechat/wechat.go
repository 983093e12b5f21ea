// SPDX-License-Identifier: MIT

// Package wechat checks the codes of wx.login with WeChat's code2Session, for the login of a mini game.
// It has the code of docs/guides/players/wechat.md, and is meant to be copied, not imported.
package wechat

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

const (
	timeout          = 5 * time.Second
	maxCodeBytes     = 256
	maxResponseBytes = 16 << 10
)

// App is a mini game or a mini program. Its methods are safe for concurrent use.
type App struct {
	// ID and Secret are the AppID and the AppSecret. Spaces and quotes around them are ignored.
	ID, Secret string
	// Refused is the error that Check wraps for a bad code. With package account, it must be account.ErrTicket.
	Refused error
	// URL defaults to https://api.weixin.qq.com.
	URL string
}

// Validate reports a missing setting. It sends no request.
func (a App) Validate() error {
	switch {
	case trim(a.ID) == "":
		return errors.New("the AppID is not set")
	case trim(a.Secret) == "":
		return errors.New("the AppSecret is not set")
	case a.Refused == nil:
		return errors.New("set App.Refused to account.ErrTicket")
	}
	return nil
}

// Check returns the openid of the user who got the code from wx.login. It is an account.TicketFunc.
// It waits at most 5 s, and does not retry, because a code works only once.
// Its errors contain neither the secret, nor the code, nor any text of the response.
// Package account adds the provider's name to them.
func (a App) Check(ctx context.Context, code string) (string, error) {
	if err := a.Validate(); err != nil {
		return "", err
	}
	if code == "" || len(code) > maxCodeBytes {
		return "", fmt.Errorf("the code has %d bytes: %w", len(code), a.Refused)
	}
	s, err := a.code2Session(ctx, code)
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err // the URL contains the secret
	}
	switch {
	case err != nil:
		return "", fmt.Errorf("code2Session: %w", err)
	case s.ErrCode != 0:
		return "", fmt.Errorf("errcode %d: %w", s.ErrCode, a.explain(s.ErrCode))
	case s.OpenID == "":
		return "", errors.New("the response has no openid")
	}
	return s.OpenID, nil
}

// session is the response of code2Session. It omits session_key, which is a secret that a login does not need.
type session struct {
	OpenID  string `json:"openid"`
	ErrCode int    `json:"errcode"`
}

func (a App) code2Session(ctx context.Context, code string) (session, error) {
	query := url.Values{
		"appid":      {trim(a.ID)},
		"secret":     {trim(a.Secret)},
		"js_code":    {code},
		"grant_type": {"authorization_code"},
	}
	address := cmp.Or(a.URL, "https://api.weixin.qq.com") + "/sns/jscode2session?" + query.Encode()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return session{}, err
	}
	// An http.Client would follow a redirect, and pass the secret on in the header Referer.
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil {
		return session{}, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return session{}, fmt.Errorf("HTTP status %d", response.StatusCode)
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes))
	if err != nil {
		return session{}, err
	}
	// WeChat labels its JSON as text/plain, so the content type is not checked.
	var s session
	if json.Unmarshal(body, &s) != nil { // that error can quote the body
		return session{}, errors.New("the response is not the JSON of code2Session")
	}
	return s, nil
}

// explain wraps Refused only if the code is at fault. Refusals count toward the limit of the player's IP
// address, so an outage or a wrong setting must not be a refusal.
func (a App) explain(errCode int) error {
	switch errCode {
	case 40029:
		return fmt.Errorf("the code is invalid, expired or for another AppID: %w", a.Refused)
	case 40163:
		return fmt.Errorf("the code has been used: %w", a.Refused)
	case 40226:
		return fmt.Errorf("WeChat blocks this user's login: %w", a.Refused)
	case -1:
		return errors.New("WeChat is busy")
	case 45011:
		return errors.New("too many requests in this minute")
	case 40013:
		return errors.New("the AppID is wrong")
	case 40125:
		return errors.New("the AppSecret is wrong")
	default:
		return errors.New("see WeChat's list of return codes")
	}
}

func trim(setting string) string { return strings.Trim(setting, " \t\r\n\"'") }
