// SPDX-License-Identifier: MIT

package metastore

import (
	"fmt"
	"io"

	"github.com/hashicorp/raft"
)

// filterRequests passes the requests of other voters to Raft, except those that would make it panic. Raft
// decodes the configurations in snapshots and entries on its main loop, and assumes that they are
// well formed. This check does not protect against a malicious voter that sends well-formed
// requests.
func (t *netTransport) filterRequests() {
	for {
		select {
		case rpc := <-t.NetworkTransport.Consumer():
			refusal, err := wellFormed(rpc.Command)
			if req, ok := rpc.Command.(*raft.AppendEntriesRequest); ok && err == nil {
				refusal, err = &raft.AppendEntriesResponse{}, t.splice.prepare(req)
			}
			if err != nil {
				go refuse(rpc, refusal, err)
				continue
			}
			select {
			case t.checked <- rpc:
			case <-t.closed:
				return // the closed transport fails the request
			}
		case <-t.closed:
			return
		}
	}
}

// refuse responds to rpc with an error. It first drains the snapshot that follows the request, if
// any, because the sender reads no response until it has sent everything. It returns at the latest
// when the connection closes.
func refuse(rpc raft.RPC, refusal any, reason error) {
	if rpc.Reader != nil {
		_, _ = io.Copy(io.Discard, rpc.Reader)
	}
	rpc.Respond(refusal, reason)
}

// Consumer implements raft.Transport.
func (t *netTransport) Consumer() <-chan raft.RPC { return t.checked }

// Close implements raft.WithClose.
func (t *netTransport) Close() error {
	t.end()
	return t.NetworkTransport.Close()
}

// wellFormed returns the response to a request that raft must not see, and why.
func wellFormed(command any) (refusal any, err error) {
	switch c := command.(type) {
	case *raft.InstallSnapshotRequest:
		return &raft.InstallSnapshotResponse{}, decodes(c.Configuration)
	case *raft.AppendEntriesRequest:
		for _, e := range c.Entries {
			switch e.Type {
			case raft.LogCommand, raft.LogNoop, raft.LogBarrier:
			case raft.LogConfiguration:
				err = decodes(e.Data)
			default:
				err = fmt.Errorf("metastore: entry %d has the unknown type %d", e.Index, e.Type)
			}
			if err != nil {
				return &raft.AppendEntriesResponse{}, err
			}
		}
	}
	return nil, nil
}

// decodes returns an error if Raft cannot decode configuration.
func decodes(configuration []byte) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("metastore: malformed configuration: %v", v)
		}
	}()
	raft.DecodeConfiguration(configuration)
	return nil
}
