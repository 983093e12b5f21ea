// SPDX-License-Identifier: MIT

package account

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/tokenbucket"
)

const (
	downloadBurst = 5
	downloadEvery = 10 * time.Second
	maxKeysBytes  = 1 << 20
)

// keyDownloads is the transport for a provider's keys. The library requests them for every token that no
// known key verifies. Above the allowed rate, it gets the previous result again.
type keyDownloads struct {
	keys atomic.Pointer[[]byte] // of the last successful download

	mu      sync.Mutex
	limit   tokenbucket.Bucket
	failure error     // of the last download
	begun   time.Time // of the last download
}

// RoundTrip implements http.RoundTripper.
func (k *keyDownloads) RoundTrip(r *http.Request) (*http.Response, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.limit.Allow(tokenbucket.Now(), 1, tokenbucket.Every(downloadEvery), downloadBurst) {
		k.begun = time.Now()
		k.failure = k.download(r)
	}
	if k.failure != nil {
		return nil, k.failure
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(bytes.NewReader(*k.keys.Load())), Request: r}, nil
}

func (k *keyDownloads) download(r *http.Request) error {
	response, err := (&http.Client{Timeout: providerTimeout}).Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	keys, err := io.ReadAll(io.LimitReader(response.Body, maxKeysBytes))
	if err != nil {
		return err
	}
	if !json.Valid(keys) {
		return errors.New("the keys are not JSON of up to 1 MiB")
	}
	k.keys.Store(&keys)
	return nil
}

// signingKey is a key of the last successful download.
type signingKey struct{ Kid, Issuer string }

func (k *keyDownloads) known() []signingKey {
	var set struct{ Keys []signingKey }
	if keys := k.keys.Load(); keys == nil || json.Unmarshal(*keys, &set) != nil {
		return nil
	}
	return set.Keys
}

// maySign reports whether a downloaded key is valid for a tenant. Microsoft Entra restricts some to one issuer.
func (k *keyDownloads) maySign(id, issuer, tenant string) bool {
	return slices.ContainsFunc(k.known(), func(k signingKey) bool {
		return k.Kid == id && (k.Issuer == "" || withTenant(k.Issuer, tenant) == issuer)
	})
}

// mayLackKey reports whether the provider may have published the key of a token after the last download.
// received is when the token arrived.
func (k *keyDownloads) mayLackKey(token string, received time.Time) bool {
	var header struct{ Kid string }
	encoded, _, _ := strings.Cut(token, ".")
	data, err := base64.RawURLEncoding.DecodeString(encoded)
	if err != nil || json.Unmarshal(data, &header) != nil {
		return false
	}
	isKnown := header.Kid != "" && slices.ContainsFunc(k.known(), func(k signingKey) bool { return k.Kid == header.Kid })
	k.mu.Lock()
	defer k.mu.Unlock()
	return !isKnown && k.begun.Before(received)
}
