// SPDX-License-Identifier: MIT

// Package transport carries frames and byte streams between the nodes of one cluster. A node creates
// its transport itself, so a game imports this package only to change its settings:
//
//	cfg.Cluster.Transport = func(c transport.Config) transport.Config { // cfg is a server.Config
//		c.BatchDelay = time.Millisecond
//		return c
//	}
//
// [Config] has the limits and timeouts. [LoadCredentials] reads a node's certificate in a program without
// package server. To reach another node, prefer a call of an actor to an [Endpoint] of your own.
//
// # Links and lanes
//
// A node has one Endpoint. A link to another node has three lanes. Each lane is one
// bidirectional connection, opened on first use. Send puts a frame into the lane's bounded
// queue and never blocks. Frames that are queued during a write are batched into the next
// write. A frame with Meta.Now on an idle connection is written immediately by its sender. The
// receiver handles many frames per read, and batches its responses into one write.
//
// A connection costs two goroutines and about 70 KiB. With TLS, it keeps about 100 KiB more once it has
// received a burst. An endpoint has two more goroutines, and keeps up to 8 MiB of buffers while large frames pass.
//
// # Ordering
//
// Frames with the same link, lane and key arrive in the order in which they were accepted, or
// not at all. A frame above 32 KiB is split into chunks that are interleaved with other frames.
// Only frames with the same key wait for it, so a large message delays only its own pair of
// actors.
//
// # Frame loss
//
// A frame that Send refused was not sent. A frame that HandleDrop receives was not delivered.
// Any other frame was written to a connection, and was delivered unless that connection went
// down. In that case the outcome is unknown, and a PeerEvent reports the disconnect.
//
// # Authentication
//
// Connections use mutual TLS 1.3 with certificates from the cluster's own CA. A certificate
// names the cluster, the node and its roles; see IdentityURI and package certs. Both ends check
// roles per service; see Config.Services. Plaintext requires Config.Dev and a loopback address.
// Before it accepts a peer, the endpoint reads at most 4 KiB in addition to TLS, within
// Config.HandshakeTimeout.
package transport
