// SPDX-License-Identifier: MIT

// Package wechattest imitates WeChat's code2Session on loopback. As in the real service, a code works once,
// errors have HTTP status 200, a success has no errcode, and the JSON is labeled as text/plain.
package wechattest

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
)

// The credentials that the server accepts, and the session key that it returns.
const (
	AppID      = "wx-test-app"
	Secret     = "test-app-secret"
	SessionKey = "dGVzdC1zZXNzaW9uLWtleQ=="
)

// Server is the imitation. Its methods are safe for concurrent use.
type Server struct {
	URL string

	mu     sync.Mutex
	logins map[string]login // by code
}

type login struct {
	openID  string
	errCode int
	errMsg  string
}

// Start runs a server until the test ends.
func Start(t testing.TB) *Server {
	s := &Server{logins: map[string]login{}}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /sns/jscode2session", s.code2Session)
	listener := httptest.NewServer(mux)
	t.Cleanup(listener.Close)
	s.URL = listener.URL
	return s
}

// Login returns a new code of a user, as wx.login does.
func (s *Server) Login(openID string) string { return s.add(login{openID: openID}) }

// FailingLogin returns a code for which the server responds with an error, such as 45011.
func (s *Server) FailingLogin(errCode int, errMsg string) string {
	return s.add(login{errCode: errCode, errMsg: errMsg})
}

func (s *Server) add(l login) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	code := rand.Text()
	s.logins[code] = l
	return code
}

func (s *Server) code2Session(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w.Header().Set("Content-Type", "text/plain")
	fail := func(errCode int, errMsg string) {
		fmt.Fprintf(w, `{"errcode":%d,"errmsg":%q}`, errCode, errMsg+", rid: "+rand.Text())
	}
	code := r.FormValue("js_code")
	l, known := s.logins[code]
	switch {
	case r.FormValue("appid") != AppID:
		fail(40013, "invalid appid")
	case r.FormValue("secret") != Secret:
		fail(40125, "invalid appsecret")
	case r.FormValue("grant_type") != "authorization_code":
		fail(40002, "invalid grant_type")
	case !known:
		fail(40029, "invalid code")
	case l.errCode != 0:
		fail(l.errCode, l.errMsg)
	default:
		s.logins[code] = login{errCode: 40163, errMsg: "code been used"}
		fmt.Fprintf(w, `{"session_key":%q,"openid":%q}`, SessionKey, l.openID)
	}
}
