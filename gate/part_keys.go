// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// kindKeys names the kind of keyKeeper and its document type.
const kindKeys = "gate_keys"

// The gates of a starting cluster wait keysTimeout for the keeper, which may be failing over.
const (
	keysTimeout = 30 * time.Second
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

// serverKeys returns the keys of a gate whose configuration has none.
func serverKeys(ctx context.Context, s *server.Server) (*Keys, error) {
	if keys, ok := server.Shared[*Keys](s); ok {
		return keys, nil
	}
	if s.Config().Node.Cluster == nil {
		return NewKeys(), nil
	}
	ctx, cancel := context.WithTimeout(ctx, keysTimeout)
	defer cancel()
	for {
		var data keyData
		err := s.Node().Call(ctx, troupe.Ref{Kind: kindKeys}, "Secret", &data)
		if err == nil {
			return &Keys{Active: "cluster", Secrets: map[string][]byte{"cluster": data.Secret}}, nil
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("load the token key of the cluster: %w", err)
		case <-time.After(keysRetry):
		}
	}
}
