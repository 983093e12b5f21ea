// SPDX-License-Identifier: MIT

package gate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/userfile"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// kindKeys names the kind of keyKeeper and its document type. Package server knows the table by this name.
const kindKeys = "gate_keys"

// storedKey is the ID of the keeper's secret.
const storedKey = "cluster"

const (
	maxKeysFile = 64 << 10
	// keysTimeout is how long a starting gate tolerates any error of the keeper, which may be failing over.
	keysTimeout = 30 * time.Second
	keysAttempt = 10 * time.Second
	keysRetry   = 100 * time.Millisecond
)

type keyData struct {
	Secret []byte `troupe:",secret"`
}

// keyKeeper holds the secret that the gates of a cluster sign tokens with.
type keyKeeper struct {
	troupe.Actor
	doc orm.Doc[keyData]
}

// OnActivate loads the secret.
func (k *keyKeeper) OnActivate(ctx context.Context) error { return k.doc.Load(ctx, k) }

// Secret returns the secret, which the first call creates. No caller gets it before it is saved.
func (k *keyKeeper) Secret(ctx context.Context) (keyData, error) {
	if len(k.doc.Data.Secret) == 0 {
		keys := NewKeys()
		k.doc.Data.Secret = keys.Secrets[keys.Active]
	}
	if err := k.doc.Save(ctx); err != nil {
		return keyData{}, err
	}
	return k.doc.Data, nil
}

// readKeys reads the file of PartConfig.TokenKeys. The secret of storedKey is nil until completeKeys.
// The errors quote nothing from the file, because a secret may be in the wrong column.
func readKeys(file string) (*Keys, error) {
	text, err := userfile.ReadText(file, maxKeysFile)
	if err != nil {
		return nil, err
	}
	keys := &Keys{Secrets: make(map[string][]byte)}
	for i, line := range strings.Split(string(text), "\n") {
		f := strings.Fields(line)
		if len(f) == 0 || strings.HasPrefix(f[0], "#") {
			continue
		}
		switch _, duplicate := keys.Secrets[f[0]]; {
		case duplicate:
			return nil, fmt.Errorf("%s:%d: an earlier line has the same ID", file, i+1)
		case len(f) == 1 && f[0] == storedKey:
			keys.Secrets[storedKey] = nil
		case len(f) == 2 && f[0] != storedKey && validKeyID(f[0]) && len(f[1]) >= minSecretBytes:
			keys.Secrets[f[0]] = []byte(f[1])
		default:
			return nil, fmt.Errorf("%s:%d: want an ID of up to 16 letters and digits and a secret of at least %d characters, or only the word %s",
				file, i+1, minSecretBytes, storedKey)
		}
		keys.Active = cmp.Or(keys.Active, f[0])
	}
	if keys.Active == "" {
		return nil, fmt.Errorf("%s has no key; add a line ID SECRET", file)
	}
	return keys, nil
}

// completeKeys returns the keys of a gate without Config.Keys. keys is the result of readKeys, or nil.
func completeKeys(ctx context.Context, s *server.Server, keys *Keys) (*Keys, error) {
	if keys == nil {
		return serverKeys(ctx, s)
	}
	if _, named := keys.Secrets[storedKey]; named {
		stored, err := serverKeys(ctx, s)
		if err != nil {
			return nil, err
		}
		keys.Secrets[storedKey] = stored.Secrets[stored.Active]
	}
	return keys, nil
}

// serverKeys returns the keys that the server has without any configuration. It waits for as long as
// the keeper is only unavailable: the node already hosts actors and may vote, so its exit would
// make the outage worse.
func serverKeys(ctx context.Context, s *server.Server) (*Keys, error) {
	if keys, ok := server.Shared[*Keys](s); ok {
		return keys, nil
	}
	if s.Config().Node.Cluster == nil && !hasSuccessors(s) {
		return NewKeys(), nil
	}
	for due := time.Now().Add(keysTimeout); ; {
		var data keyData
		attempt, cancel := context.WithTimeout(ctx, keysAttempt)
		err := s.Node().Call(attempt, troupe.Ref{Kind: kindKeys}, "Secret", &data)
		if cancel(); err == nil {
			return &Keys{Active: storedKey, Secrets: map[string][]byte{storedKey: data.Secret}}, nil
		}
		if err = fmt.Errorf("load the token key from the database: %w", err); time.Now().After(due) {
			if !unavailable(err) {
				return nil, err
			}
			s.Node().Logger().Warn("gate: waiting for the token key, the node is not ready; check the quorum, the database and the other nodes", "err", err)
			due = time.Now().Add(keysTimeout)
		}
		select {
		case <-ctx.Done():
			return nil, errors.Join(ctx.Err(), err)
		case <-s.Done():
			return nil, errors.Join(s.Err(), err)
		case <-time.After(keysRetry):
		}
	}
}

// hasSuccessors reports whether s is a standalone server whose database another process can take over. The
// successor must accept the tokens that clients already have.
func hasSuccessors(s *server.Server) bool {
	return s.Config().Node.Cluster == nil && s.DB() != nil && identity.Of(s.DB()).Shared()
}

// unavailable reports whether a call has failed because of an outage or an overload.
func unavailable(err error) bool {
	causes := []error{context.DeadlineExceeded, troupe.ErrNoHost, troupe.ErrNoQuorum, troupe.ErrUnreachable, troupe.ErrLeaseLost}
	return slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
}
