// SPDX-License-Identifier: MIT

package troupe

import (
	"bytes"
	"context"
	"encoding/hex"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/fields"
)

func TestReservedMethodNumbers(t *testing.T) {
	for want, got := range map[int32]int32{
		0:     flushMethod.Info().Number,
		65535: takeMethod.Number,
		65534: txMethod.Number,
		-1:    topicMessageMethod.Number,
		-2:    topicControlMethod.Number,
		-3:    topicHandOverMethod.Number,
		-4:    txProbeMethod.Number,
		-5:    visitMethod.Number,
		-7:    takePartitionMethod.Number,
		-9:    visitAllMethod.Number,
		-10:   eraseNumber,
	} {
		require.Equal(t, want, got)
	}
	require.EqualValues(t, 2142761129, methodNumber("Ping"))
}

const (
	guildKindHash  = 0x90dcff40
	playerKindHash = 0x2c99c300
)

// recordedAnnouncements has what cluster.info of each release returned for the node of announceSample,
// without options and with all options of that release. Never change the bytes of a release.
var recordedAnnouncements = map[string]struct {
	hex      string
	features features
}{
	"4f85915": {
		"d80480808080802040ffdc90c80100c3992c00",
		features{},
	},
	"b20e2b3": {
		"d80480808080802040ffdc90c80100c3992c00",
		features{},
	},
	"595afab": {
		"d80480808080802040ffdc90c80100c3992c000000000002",
		features{actorTopics: true},
	},
	"595afab with options": {
		"d80480808080802040ffdc90c80100c3992c0000000000010000000002",
		features{actorTopics: true, holdVersion: true},
	},
	"47e34258": {
		"d804808080808020000000000440ffdc90c80100c3992c000000000002",
		features{actorTopics: true, history: true},
	},
	"47e34258 with options": {
		"d804808080808020000000000440ffdc90c80100c3992c0000000000010000000002000000008380fde78d12",
		features{actorTopics: true, history: true, holdVersion: true, stepsLast: []uint32{guildKindHash}},
	},
	"977a3622": {
		"d804808080808020000000000440ffdc90c80100c3992c000000000002",
		features{actorTopics: true, history: true},
	},
	"977a3622 with options": {
		"d804808080808020000000000440ffdc90c80100c3992c0000000000010000000002000000008380fde78d120000000085b0eae5ed1f",
		features{actorTopics: true, history: true, holdVersion: true, stepsLast: []uint32{guildKindHash}, jobs: jobsFeature{true, 0xfedcba98}},
	},
	"3cb83bd7": {
		"d804808080808020000000000440ffdc90c80100c3992c0000000000020000000006",
		features{actorTopics: true, history: true, claimAhead: true},
	},
	"3cb83bd7 with options": {
		"d804808080808020000000000440ffdc90c80100c3992c0000000000010000000002000000008380fde78d120000000085b0eae5ed1f0000000006",
		features{actorTopics: true, history: true, claimAhead: true, holdVersion: true, stepsLast: []uint32{guildKindHash}, jobs: jobsFeature{true, 0xfedcba98}},
	},
	"af935beb": {
		"d804808080808020000000000440ffdc90c80100c3992c0000000000020000000006",
		features{actorTopics: true, history: true, claimAhead: true},
	},
	"af935beb with options": {
		"d804808080808020000000000440ffdc90c80100c3992c0000000000010000000002000000008380fde78d120000000085b0eae5ed1f0000000006",
		features{actorTopics: true, history: true, claimAhead: true, holdVersion: true, stepsLast: []uint32{guildKindHash}, jobs: jobsFeature{true, 0xfedcba98}},
	},
	"c1eded0f": {
		"d804808080808020000000000440ffdc90c80100c3992c0000000000020000000006",
		features{actorTopics: true, history: true, claimAhead: true},
	},
	"c1eded0f with options": {
		"d804808080808020000000000440ffdc90c80100c3992c0000000000010000000002000000008380fde78d120000000085b0eae5ed1f0000000006",
		features{actorTopics: true, history: true, claimAhead: true, holdVersion: true, stepsLast: []uint32{guildKindHash}, jobs: jobsFeature{true, 0xfedcba98}},
	},
	"3ea76194": {
		"d804808080808020000000000440ffdc90c80100c3992c0000000000020000000006",
		features{actorTopics: true, history: true, claimAhead: true},
	},
	"3ea76194 with options": {
		"d804808080808020000000000440ffdc90c80100c3992c0000000000010000000002000000008380fde78d120000000085b0eae5ed1f0000000006",
		features{actorTopics: true, history: true, claimAhead: true, holdVersion: true, stepsLast: []uint32{guildKindHash}, jobs: jobsFeature{true, 0xfedcba98}},
	},
	"current": {
		"d804808080808020000000000440ffdc90c80100c3992c000000000002000000000600000000070000000008",
		features{actorTopics: true, history: true, claimAhead: true, forwardsCalls: true, fanOut: true},
	},
	"current with options": {
		"d804808080808020000000000440ffdc90c80100c3992c0000000000010000000002000000008380fde78d120000000085b0eae5ed1f000000000600000000070000000008",
		features{actorTopics: true, history: true, claimAhead: true, forwardsCalls: true, fanOut: true, holdVersion: true, stepsLast: []uint32{guildKindHash}, jobs: jobsFeature{true, 0xfedcba98}},
	},
}

func sampleAnnouncement(f features) announcement {
	return announcement{load: 300, incarnation: 1 << 40, kinds: []kindTerm{{guildKindHash, 200}, {playerKindHash, 0}}, features: f}
}

type announcedActor struct{ Actor }

func (*announcedActor) Ping(context.Context) error { return nil }

// announceSample returns the bytes that a node of this version announces.
func announceSample(t *testing.T, withOptions bool) []byte {
	n, err := New(Config{})
	require.NoError(t, err)
	t.Cleanup(n.Abort)
	cl := &cluster{node: n, byHash: make(map[uint32]*kind), incarnation: 1 << 40}
	n.cluster = cl
	defer func() { n.cluster = nil }() // Abort needs a complete cluster
	guild := []Option{Shards(200)}
	if withOptions {
		guild = append(guild, StepsLast())
		cl.cfg.HoldVersion = true
		cl.reserved.Announce(0xfedcba98)
	}
	require.NoError(t, n.Register(Virtual[announcedActor]("player"), Stub[announcedActor]("guild", guild...)))
	require.NoError(t, cl.addKinds())
	cl.byHash[playerKindHash].count(CountActivations, 300)
	return cl.info().Meta
}

func TestAnnouncementsOfReleases(t *testing.T) {
	for name, recorded := range recordedAnnouncements {
		data, err := hex.DecodeString(recorded.hex)
		require.NoError(t, err)
		want := sampleAnnouncement(recorded.features)
		require.Equal(t, want, parseAnnouncement(data), name)
		require.Equal(t, data, want.encode(), name)
	}
}

// parseAsReleased joins the parsers of the releases. Each release has kept those of the earlier ones.
// It must not share code or constants with parseAnnouncement.
func parseAsReleased(b []byte) (a announcement) {
	r := fields.Reader{Rest: b}
	a.load, a.incarnation = r.Varint(), r.Uvarint()
	a.features.history = bytes.HasPrefix(r.Rest, []byte("\x00\x00\x00\x00\x04")) // 47e34258
	for len(r.Rest) > 0 && !r.Bad {
		hash, value := r.Uint32(), r.Uvarint()
		switch {
		case hash != 0 && !r.Bad: // 4f85915, b20e2b3
			a.kinds = append(a.kinds, kindTerm{hash, value})
		case hash == 0 && value == 1: // 595afab
			a.features.holdVersion = true
		case hash == 0 && value == 2: // 595afab
			a.features.actorTopics = true
		case hash == 0 && byte(value) == 3: // 47e34258
			a.features.stepsLast = append(a.features.stepsLast, uint32(value>>8))
		case hash == 0 && byte(value) == 5: // 977a3622
			a.features.jobs = jobsFeature{true, uint32(value >> 8)}
		case hash == 0 && value == 6: // 3cb83bd7
			a.features.claimAhead = true
		}
	}
	return a
}

func TestReleasesReadTheCurrentAnnouncement(t *testing.T) {
	for suffix, withOptions := range map[string]bool{"": false, " with options": true} {
		data := announceSample(t, withOptions)
		require.Equal(t, recordedAnnouncements["current"+suffix].hex, hex.EncodeToString(data))
		require.Equal(t, sampleAnnouncement(recordedAnnouncements["3ea76194"+suffix].features), parseAsReleased(data))
	}
}

func TestAnnouncementSkipsUnknownFlags(t *testing.T) {
	data := sampleAnnouncement(features{}).encode()
	data = appendFeature(data, 200, 7)
	data = appendFeature(data, featureHoldVersion, 1)
	data = appendFeature(data, featureJobs, 0)
	require.Equal(t, sampleAnnouncement(features{jobs: jobsFeature{announced: true}}), parseAnnouncement(data))
}

func TestAnnouncementIgnoresATruncatedTerm(t *testing.T) {
	want := sampleAnnouncement(features{history: true})
	term := appendTerm(nil, guildKindHash, 1000)
	for n := range term {
		require.Equal(t, want, parseAnnouncement(append(want.encode(), term[:n]...)))
	}
}

func FuzzAnnouncement(f *testing.F) {
	f.Add([]byte{})
	f.Add(sampleAnnouncement(recordedAnnouncements["current with options"].features).encode())
	f.Fuzz(func(t *testing.T, data []byte) {
		a := parseAnnouncement(data)
		require.Equal(t, a, parseAnnouncement(a.encode()))
	})
}
