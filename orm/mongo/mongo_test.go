// SPDX-License-Identifier: MIT

package mongo

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"

	"github.com/troupe-go/troupe/orm"
)

// TestReadPrimary: tokens are read where they are written.
func TestReadPrimary(t *testing.T) {
	opts := clientOptions("mongodb://localhost/?readPreference=secondaryPreferred&w=1&maxStalenessSeconds=120")
	if err := opts.Validate(); err != nil {
		t.Fatal(err)
	}
	if got := opts.ReadPreference.Mode(); got != readpref.PrimaryMode {
		t.Errorf("reads go to %v", got)
	}
	if got := opts.WriteConcern.W; got != "majority" {
		t.Errorf("writes are acknowledged by %v", got)
	}
}

func TestSilentServerIsNoticedBeforeASaveTimesOut(t *testing.T) {
	opts := clientOptions("mongodb://localhost/")
	if noticed := *opts.HeartbeatInterval + 2**opts.ConnectTimeout; noticed >= 15*time.Second { // the default of Config.SaveTimeout
		t.Errorf("a silent server is noticed after %v", noticed)
	}
	opts = clientOptions("mongodb://localhost/?connectTimeoutMS=20000&heartbeatFrequencyMS=7000")
	if *opts.ConnectTimeout != 20*time.Second || *opts.HeartbeatInterval != 7*time.Second {
		t.Errorf("the URL's values have become %v and %v", *opts.ConnectTimeout, *opts.HeartbeatInterval)
	}
}

// TestClassify: errors that come again each time are told from those that pass.
func TestClassify(t *testing.T) {
	bulk := func(code int) error {
		return mongo.BulkWriteException{WriteErrors: []mongo.BulkWriteError{{Code: code}}}
	}
	for _, test := range []struct {
		name string
		err  error
		want bool
	}{
		{"validation", bulk(121), true},
		{"too large", bulk(17419), true},
		{"no permission", mongo.CommandError{Code: 13}, true},
		{"stepped down", mongo.CommandError{Code: 189}, false},
		{"not enough members", mongo.BulkWriteException{WriteConcernError: &mongo.WriteConcernError{Code: 100}}, false},
		{"disk full", bulk(14031), false},
		{"a broken connection", errors.New("EOF"), false},
	} {
		if got := errors.Is(classify(test.err), orm.ErrRefused); got != test.want {
			t.Errorf("%s: refused %t, want %t", test.name, got, test.want)
		}
	}
	w := &orm.Write{Table: &orm.Table{}, Key: "a/1", Data: []byte(strings.Repeat("x", 16<<20))}
	if err := checkSize(w); !errors.Is(err, orm.ErrRefused) {
		t.Errorf("a document of 16 MiB: got %v, want ErrRefused", err)
	}
	w.Data = w.Data[:16<<20-1000]
	if err := checkSize(w); err != nil {
		t.Error(err)
	}
}

func TestDatabaseName(t *testing.T) {
	for uri, want := range map[string]string{
		"mongodb://127.0.0.1:1":                               "troupe",
		"mongodb://127.0.0.1:1/?appName=a/b":                  "troupe",
		"mongodb://ann:a%2Fb@127.0.0.1:1/admin":               "troupe",
		"mongodb://127.0.0.1:1,127.0.0.1:2/game?replicaSet=x": "game",
		"mongodb://ann:a?b@127.0.0.1:1/my%2Dgame":             "my-game",
	} {
		for option, want := range map[string]string{"": want, "other": "other"} {
			s, err := Open(uri, Options{Database: option})
			require.NoError(t, err)
			require.Equal(t, want, s.Database(), uri)
			require.NoError(t, s.Close())
		}
	}
}
