// SPDX-License-Identifier: MIT

package wechat

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/examples/recipes/wechat/wechattest"
)

var errRefused = errors.New("refused")

func newApp(url string) App {
	return App{ID: wechattest.AppID, Secret: wechattest.Secret, Refused: errRefused, URL: url}
}

// failure checks a code that must fail with the text want, and without revealing a secret.
func failure(t *testing.T, app App, code, want string) error {
	t.Helper()
	user, err := app.Check(t.Context(), code)
	require.Empty(t, user)
	require.ErrorContains(t, err, want)
	require.NotContains(t, err.Error(), wechattest.Secret)
	require.NotContains(t, err.Error(), wechattest.SessionKey)
	return err
}

func TestCodeWorksOnce(t *testing.T) {
	wx := wechattest.Start(t)
	app, code := newApp(wx.URL), wx.Login("openid-1")
	app.Secret = ` "` + app.Secret + "\"\r\n"
	user, err := app.Check(t.Context(), code)
	require.NoError(t, err)
	require.Equal(t, "openid-1", user)
	require.ErrorIs(t, failure(t, app, code, "40163"), errRefused)
}

// TestNewSecret deploys a corrected secret. The failed login has not used its code up.
func TestNewSecret(t *testing.T) {
	wx := wechattest.Start(t)
	old, code := newApp(wx.URL), wx.Login("openid-1")
	old.Secret = "an old secret"
	require.NotErrorIs(t, failure(t, old, code, "AppSecret is wrong"), errRefused)
	user, err := newApp(wx.URL).Check(t.Context(), code)
	require.NoError(t, err)
	require.Equal(t, "openid-1", user)
}

// TestLoginAfterALostResponse: the timeout is no refusal, and a new code finds the same user.
func TestLoginAfterALostResponse(t *testing.T) {
	wx := wechattest.Start(t)
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	lossy := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, err := newApp(wx.URL).Check(t.Context(), r.FormValue("js_code"))
		assert.NoError(t, err)
		giveUp()
		<-r.Context().Done()
	}))
	defer lossy.Close()
	code := wx.Login("openid-1")
	_, err := newApp(lossy.URL).Check(ctx, code)
	require.ErrorIs(t, err, context.Canceled)
	require.NotErrorIs(t, err, errRefused)

	require.ErrorIs(t, failure(t, newApp(wx.URL), code, "the code has been used"), errRefused)
	user, err := newApp(wx.URL).Check(t.Context(), wx.Login("openid-1"))
	require.NoError(t, err)
	require.Equal(t, "openid-1", user)
}

func TestBadCodesAreRefused(t *testing.T) {
	wx := wechattest.Start(t)
	for code, want := range map[string]string{
		"":                                     "0 bytes",
		strings.Repeat("x", 9000):              "9000 bytes",
		"unknown code":                         "40029",
		wx.Login("openid-1") + "&x=1":          "40029",
		wx.FailingLogin(40226, "code blocked"): "40226",
	} {
		require.ErrorIs(t, failure(t, newApp(wx.URL), code, want), errRefused)
	}
}

func TestOutagesAreNotRefusals(t *testing.T) {
	wx := wechattest.Start(t)
	for _, errCode := range []int{-1, 45011, 99999} {
		code := wx.FailingLogin(errCode, "a message with "+wechattest.Secret)
		require.NotErrorIs(t, failure(t, newApp(wx.URL), code, fmt.Sprint("errcode ", errCode)), errRefused)
	}
}

func TestWrongSettingsAreNamed(t *testing.T) {
	wx := wechattest.Start(t)
	for want, change := range map[string]func(*App){
		"AppID is wrong":       func(a *App) { a.ID += "x" },
		"AppSecret is wrong":   func(a *App) { a.Secret += "x" },
		"AppID is not set":     func(a *App) { a.ID = "" },
		"AppSecret is not set": func(a *App) { a.Secret = " " },
		"App.Refused":          func(a *App) { a.Refused = nil },
		"invalid port":         func(a *App) { a.URL += "x" },
	} {
		app := newApp(wx.URL)
		change(&app)
		require.NotErrorIs(t, failure(t, app, wx.Login("openid-1"), want), errRefused)
	}
}

func TestBrokenResponses(t *testing.T) {
	const start = `{"session_key":"` + wechattest.SessionKey + `"`
	for want, handler := range map[string]http.HandlerFunc{
		"status 502":   func(w http.ResponseWriter, r *http.Request) { http.Error(w, r.RequestURI, http.StatusBadGateway) },
		"status 302":   func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, r.RequestURI, http.StatusFound) },
		"not the JSON": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, start) },
		"no openid":    func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, start+"}") },
		"code2Session": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
	} {
		broken := httptest.NewServer(handler)
		t.Cleanup(broken.Close)
		require.NotErrorIs(t, failure(t, newApp(broken.URL), "code", want), errRefused)
	}
}
