// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"github.com/coder/websocket"
)

// newHTTP returns the HTTP client of one device, which shares no connection with other devices.
func newHTTP() *http.Client { return &http.Client{Transport: new(http.Transport)} }

// post sends body as JSON, and decodes the response into reply unless that is nil.
func post(ctx context.Context, web *http.Client, url, authorization string, body, reply any) error {
	data, err := json.Marshal(body)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(data))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	if authorization != "" {
		request.Header.Set("Authorization", authorization)
	}
	response, err := web.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	data, err = io.ReadAll(response.Body)
	switch {
	case err != nil:
		return err
	case response.StatusCode != http.StatusOK:
		return fmt.Errorf("%s: %.200s", response.Status, data)
	case reply == nil:
		return nil
	}
	return json.Unmarshal(data, reply)
}

// A socket is a WebSocket with one call at a time.
type socket struct {
	ws      *websocket.Conn
	replies chan reply
}

type reply struct {
	data []byte
	err  error
}

// openSocket calls receive for each message, on a goroutine that ends with the connection.
// receive passes the replies to calls on to s.replies.
func openSocket(ctx context.Context, url string, receive func(s *socket, message []byte)) (*socket, error) {
	ws, _, err := websocket.Dial(ctx, url, &websocket.DialOptions{HTTPClient: newHTTP()})
	if err != nil {
		return nil, err
	}
	s := &socket{ws: ws, replies: make(chan reply, 4)}
	go func() {
		defer close(s.replies)
		for {
			_, message, err := ws.Read(context.Background())
			if err != nil {
				s.replies <- reply{err: err}
				return
			}
			receive(s, message)
		}
	}()
	return s, nil
}

func (s *socket) send(message []byte) error {
	return s.ws.Write(context.Background(), websocket.MessageBinary, message)
}

func (s *socket) await(ctx context.Context) ([]byte, error) {
	select {
	case r, open := <-s.replies:
		if !open {
			return nil, io.ErrUnexpectedEOF
		}
		return r.data, r.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (s *socket) call(ctx context.Context, request []byte) ([]byte, error) {
	if err := s.send(request); err != nil {
		return nil, err
	}
	return s.await(ctx)
}

func (s *socket) close() { _ = s.ws.CloseNow() } // the server may have closed it first
