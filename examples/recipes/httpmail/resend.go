// SPDX-License-Identifier: MIT

package httpmail

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const (
	resendURL        = "https://api.resend.com/emails"
	timeout          = 30 * time.Second
	maxResponseBytes = 16 << 10
)

// resend is a client of Resend's API. It follows no redirect, so only url receives the key and the mail.
type resend struct {
	url, key, from string
	transport      http.RoundTripper
}

// send retries only after the rate limit. After other errors the mail may have been sent, or cannot be sent.
func (r resend) send(ctx context.Context, to, subject, text string) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	body, err := json.Marshal(map[string]any{"from": r.from, "to": []string{to}, "subject": subject, "text": text})
	if err != nil {
		return fmt.Errorf("httpmail: %w", err)
	}
	for {
		retryAfter, err := r.post(ctx, body)
		if retryAfter == 0 {
			return err
		}
		select {
		case <-time.After(retryAfter):
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", err, ctx.Err())
		}
	}
}

func (r resend) post(ctx context.Context, body []byte) (retryAfter time.Duration, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, r.url, bytes.NewReader(body))
	if err != nil {
		return 0, fmt.Errorf("httpmail: %w", err)
	}
	request.Header.Set("Authorization", "Bearer "+r.key)
	request.Header.Set("Content-Type", "application/json")
	response, err := r.transport.RoundTrip(request)
	if err != nil {
		return 0, fmt.Errorf("httpmail: %w", err)
	}
	defer response.Body.Close()

	var reply struct{ ID, Name, Message string }
	if json.NewDecoder(io.LimitReader(response.Body, maxResponseBytes)).Decode(&reply) != nil {
		return 0, fmt.Errorf("httpmail: status %d, without the service's JSON", response.StatusCode)
	}
	if response.StatusCode < 300 && reply.ID != "" {
		return 0, nil
	}
	if reply.Name == "rate_limit_exceeded" { // an exhausted quota has the same status
		seconds, _ := strconv.Atoi(response.Header.Get("Retry-After")) // 0 without the header
		retryAfter = time.Duration(max(seconds, 1)) * time.Second
	}
	return retryAfter, fmt.Errorf("httpmail: status %d: %.300s", response.StatusCode, r.redact(reply.Name+": "+reply.Message))
}

var addressOrLink = regexp.MustCompile(`\S*(@|://)\S*`)

// redact makes a text of the service safe to log.
func (r resend) redact(text string) string {
	return addressOrLink.ReplaceAllString(strings.ReplaceAll(text, r.key, "[hidden]"), "[hidden]")
}
