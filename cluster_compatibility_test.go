// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"encoding/hex"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/transport"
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

// recordedAnnouncements has the bytes that a stored Raft log has for the node of announceSample, without
// options and with all options. Never change them.
var recordedAnnouncements = map[string]struct {
	hex      string
	features features
}{
	"4c534c84": {
		"d804808080808020000000000440ffdc90c80100c3992c000000000002000000000600000000070000000008",
		features{},
	},
	"4c534c84 with options": {
		"d804808080808020000000000440ffdc90c80100c3992c0000000000010000000002000000008380fde78d120000000085b0eae5ed1f000000000600000000070000000008",
		features{holdVersion: true, stepsLast: []uint32{guildKindHash}, jobs: jobsFeature{true, 0xfedcba98}},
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
	}
}

func TestAnnouncementDescribesTheNode(t *testing.T) {
	for name, withOptions := range map[string]bool{"4c534c84": false, "4c534c84 with options": true} {
		want := sampleAnnouncement(recordedAnnouncements[name].features)
		require.Equal(t, want, parseAnnouncement(announceSample(t, withOptions)), name)
	}
}

func TestLogAndTransportHaveOneVersion(t *testing.T) {
	require.EqualValues(t, core.FormatCurrent, transport.BuildVersions().Max)
}

func TestAnnouncementSkipsUnknownFlags(t *testing.T) {
	data := sampleAnnouncement(features{}).encode()
	data = appendFeature(data, 200, 7)
	data = appendFeature(data, featureHoldVersion, 1)
	data = appendFeature(data, featureJobs, 0)
	require.Equal(t, sampleAnnouncement(features{jobs: jobsFeature{announced: true}}), parseAnnouncement(data))
}

func TestAnnouncementIgnoresATruncatedTerm(t *testing.T) {
	want := sampleAnnouncement(features{holdVersion: true})
	term := appendTerm(nil, guildKindHash, 1000)
	for n := range term {
		require.Equal(t, want, parseAnnouncement(append(want.encode(), term[:n]...)))
	}
}

func FuzzAnnouncement(f *testing.F) {
	f.Add([]byte{})
	f.Add(sampleAnnouncement(recordedAnnouncements["4c534c84 with options"].features).encode())
	f.Fuzz(func(t *testing.T, data []byte) {
		a := parseAnnouncement(data)
		require.Equal(t, a, parseAnnouncement(a.encode()))
	})
}
