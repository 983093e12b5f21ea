// SPDX-License-Identifier: MIT

// The numbers and flags that nodes of different versions agree on. None may change or be reused.
//
// A feature has three ways to coexist with nodes of the previous minor release:
//
//   - A new method number. An older node refuses the message with ErrUnknownMethod.
//   - A new feature flag, if the sender must know in advance. An older node skips the flag.
//   - A new protocol version. It rules out a rollback once it is active; see cluster_upgrade.go.
//
// The layout of frames is in internal/cluster/frame, that of the log in internal/cluster/metastore/core, and the
// codes of errors are in errors.go.

package troupe

import (
	"encoding/binary"
	"hash/fnv"

	"github.com/troupe-go/troupe/internal/fields"
)

// The numbers of the built-in handlers. Generated code counts up from 1, and methodNumber returns
// 1<<16 or more. A new built-in handler takes the number below the lowest one here.
const (
	flushNumber         = 0
	takeNumber          = 1<<16 - 1
	txNumber            = 1<<16 - 2
	topicMessageNumber  = -1
	topicControlNumber  = -2
	topicHandOverNumber = -3
	txProbeNumber       = -4
	visitNumber         = -5
	visitAllNumber      = -9
	eraseNumber         = -10
	pinNumber           = -11
)

// methodNumber derives the wire number of a handler without a schema lock.
func methodNumber(name string) int32 {
	h := fnv.New32a()
	_, _ = h.Write([]byte(name))
	n := int32(h.Sum32() & 0x7fffffff)
	if n < 1<<16 { // small numbers are for generated code
		n += 1 << 16
	}
	return n
}

// kindHash names a kind on the wire. It is never featureKey.
func kindHash(name string) uint32 {
	h := fnv.New32a()
	_, _ = h.Write([]byte(name))
	return max(h.Sum32(), 1)
}

// An announcement is a member's description of itself, in core.Info.Meta. It is encoded as the load
// (varint), the incarnation (uvarint), and terms up to the end. A term is a key (4 bytes,
// little-endian) and a value (uvarint):
//
//	key         value
//	kindHash    the kind's number of shards
//	featureKey  argument<<8 | feature flag
//
// All versions skip unknown terms. Any addition must therefore be a term, or a field of core.Info.
type announcement struct {
	load        int64
	incarnation uint64 // of the process on the transport
	kinds       []kindTerm
	features    features
}

// A kindTerm describes how a member has registered a virtual kind or a stub.
type kindTerm struct {
	hash   uint32
	shards uint64 // 0 for a virtual kind
}

func (t kindTerm) describe() string {
	if t.shards == 0 {
		return "a virtual kind"
	}
	return "a stub with " + plural(int(t.shards), "shard")
}

// featureKey is the key of all feature flags.
const featureKey = 0

// The feature flags. The Raft logs of earlier releases also have the flags 2, 4, 6, 7 and 8, so a
// new flag takes a number from 9 on.
const (
	featureHoldVersion = 1
	featureStepsLast   = 3 // one term per kind, with its kindHash
	featureJobs        = 5 // with the digest of the document versions
)

// features are the capabilities and options of a member.
type features struct {
	holdVersion bool     // ClusterConfig.HoldVersion is set
	stepsLast   []uint32 // the hashes of its kinds with StepsLast
	jobs        jobsFeature
}

// jobsFeature is the argument of txn.Reserver.Announce. It is zero on a node without jobs.
type jobsFeature struct {
	announced        bool
	documentVersions uint32
}

func (a announcement) encode() []byte {
	b := binary.AppendVarint(nil, a.load)
	b = binary.AppendUvarint(b, a.incarnation)
	for _, k := range a.kinds {
		b = appendTerm(b, k.hash, k.shards)
	}
	if a.features.holdVersion {
		b = appendFeature(b, featureHoldVersion, 0)
	}
	for _, hash := range a.features.stepsLast {
		b = appendFeature(b, featureStepsLast, hash)
	}
	if a.features.jobs.announced {
		b = appendFeature(b, featureJobs, a.features.jobs.documentVersions)
	}
	return b
}

func appendFeature(b []byte, flag byte, argument uint32) []byte {
	return appendTerm(b, featureKey, uint64(argument)<<8|uint64(flag))
}

func appendTerm(b []byte, key uint32, value uint64) []byte {
	return binary.AppendUvarint(binary.LittleEndian.AppendUint32(b, key), value)
}

// parseAnnouncement skips unknown flags. If b is malformed, it returns the part before the fault.
func parseAnnouncement(b []byte) announcement {
	const minTermBytes = 5
	r := fields.Reader{Rest: b}
	a := announcement{load: r.Varint(), incarnation: r.Uvarint()}
	a.kinds = make([]kindTerm, 0, len(r.Rest)/minTermBytes)
	for len(r.Rest) > 0 {
		key, value := r.Uint32(), r.Uvarint()
		if r.Bad {
			break
		}
		if key == featureKey {
			a.features.add(value)
		} else {
			a.kinds = append(a.kinds, kindTerm{hash: key, shards: value})
		}
	}
	return a
}

// add sets the feature that the value of a term announces.
func (f *features) add(value uint64) {
	flag, argument := byte(value), uint32(value>>8)
	switch {
	case value == featureHoldVersion:
		f.holdVersion = true
	case flag == featureStepsLast:
		f.stepsLast = append(f.stepsLast, argument)
	case flag == featureJobs:
		f.jobs = jobsFeature{announced: true, documentVersions: argument}
	}
}

// announcement describes this node.
func (cl *cluster) announcement() announcement {
	a := announcement{load: cl.load(), incarnation: cl.incarnation, features: features{
		holdVersion: cl.cfg.HoldVersion,
		jobs:        cl.reserved.jobs,
	}}
	for _, k := range cl.node.sortedKinds() {
		if k.clustered {
			a.kinds = append(a.kinds, k.term())
		}
		if k.stepsLast {
			a.features.stepsLast = append(a.features.stepsLast, k.hash)
		}
	}
	return a
}

func (k *kind) term() kindTerm {
	if k.class == classStub {
		return kindTerm{hash: k.hash, shards: uint64(k.shards)}
	}
	return kindTerm{hash: k.hash}
}
