// SPDX-License-Identifier: MIT

package metastore

import (
	"fmt"
	"io"

	"github.com/hashicorp/raft"
)

// look hands the requests of other voters on to raft, except those that it would
// answer with a panic of the whole process: raft decodes the configurations in
// snapshots and entries on its main loop and takes for granted that they are well
// formed. It is no protection against a voter that lies in good form.
func (t *netTransport) look() {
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
			case t.seen <- rpc:
			case <-t.closed:
				return // the transport answers for us
			}
		case <-t.closed:
			return
		}
	}
}

// refuse answers once it has read the snapshot behind the request, if there is one:
// its sender does not listen before. It ends with the connection at the latest.
func refuse(rpc raft.RPC, refusal any, reason error) {
	if rpc.Reader != nil {
		_, _ = io.Copy(io.Discard, rpc.Reader)
	}
	rpc.Respond(refusal, reason)
}

// Consumer implements raft.Transport.
func (t *netTransport) Consumer() <-chan raft.RPC { return t.seen }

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

// decodes reports whether raft can read a configuration.
func decodes(configuration []byte) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("metastore: malformed configuration: %v", v)
		}
	}()
	raft.DecodeConfiguration(configuration)
	return nil
}
