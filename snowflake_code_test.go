// SPDX-License-Identifier: MIT

package troupe

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/bwmarrin/snowflake"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestSnowflakeMatchesBwmarrin: ids in the default layout decode to the same time, node and step
// with both packages, whichever of them made the id.
func TestSnowflakeMatchesBwmarrin(t *testing.T) {
	for _, worker := range []int64{0, 1, 682, 1023} {
		now := time.Date(2031, 5, 6, 7, 8, 9, 123e6, time.UTC)
		ours, err := NewSnowflakes(SnowflakeConfig{Worker: worker, Clock: func() time.Time { return now }})
		require.NoError(t, err)
		ids := make([]int64, 5000) // more than one millisecond holds
		require.NoError(t, ours.NextN(ids))
		theirs, err := snowflake.NewNode(worker)
		require.NoError(t, err)
		for _, id := range append(ids, theirs.Generate().Int64()) {
			got, ok := ours.Decompose(id)
			require.True(t, ok)
			other := snowflake.ID(id)
			require.Equal(t, SnowflakeParts{time.UnixMilli(other.Time()), other.Node(), other.Step()}, got)
			require.Equal(t, worker, got.Worker)
		}
		require.Equal(t, now.UnixMilli(), snowflake.ID(ids[0]).Time())
	}
}

// TestSnowflakeCodeDetectsTypos: codes of ids of all sizes parse back, and none does with one
// wrong, missing or extra character, or with two neighbors swapped.
func TestSnowflakeCodeDetectsTypos(t *testing.T) {
	ids := []int64{0, 31, 32, math.MaxInt64}
	random := rand.New(rand.NewPCG(1, 2))
	for shift := range 63 {
		ids = append(ids, random.Int64()>>shift)
	}
	for _, id := range ids {
		code, err := FormatSnowflake(id)
		require.NoError(t, err)
		got, err := ParseSnowflake(code)
		require.NoError(t, err)
		require.Equal(t, id, got)

		plain := strings.ReplaceAll(code, "-", "")
		theirs, err := snowflake.ParseBase32([]byte(plain[:codeDigits]))
		require.NoError(t, err)
		require.Equal(t, id, theirs.Int64())
		var typos []string
		for i := range len(plain) {
			for _, c := range codeAlphabet {
				typos = append(typos, plain[:i]+string(c)+plain[i+1:], plain[:i+1]+string(c)+plain[i+1:])
			}
			typos = append(typos, plain[:i]+plain[i+1:])
			if i > 0 {
				typos = append(typos, plain[:i-1]+plain[i:i+1]+plain[i-1:i]+plain[i+1:])
			}
		}
		for _, typo := range typos {
			if _, err := ParseSnowflake(typo); err == nil && typo != plain {
				t.Errorf("%q is accepted as a code; the right one is %q", typo, plain)
			}
		}
	}
}

func TestSnowflakeCodeAsTyped(t *testing.T) {
	withCheck := func(digits string) string { return digits + string(checkCharacter([]byte(digits))) }
	code := withCheck("bo1uzdrfg8eik")
	want, err := ParseSnowflake(code)
	require.NoError(t, err)
	for _, typed := range []string{
		strings.ToUpper(code),
		"\ufeff " + code[:5] + "\u00a0– " + code[5:] + "\u200b\r\n",
		"Ｂｏ１－" + code[3:],
		"b0lv2" + code[5:],
		code[:5] + "ー" + code[5:] + "\ufe0f",
		strings.ReplaceAll(code, "i", "ı"),
	} {
		got, err := ParseSnowflake(typed)
		assert.NoError(t, err, typed)
		assert.Equal(t, want, got, typed)
	}

	for text, cause := range map[string]string{
		"":                              "length is 0",
		" - ":                           "length is 0",
		"y":                             "length is 1",
		code + "y":                      "length is 15",
		code[:3] + "_" + code[4:]:       `'_' is not`,
		code[:3] + "\xff" + code[4:]:    "is not a character",
		code[:3] + "\u0162" + code[4:]:  "is not a character", // its low byte is that of b
		"n" + code[1:]:                  "check character",
		withCheck("eyyyyyyyyyyyy"):      "overflows", // 1<<63
		withCheck("tyyyyyyyyyyyb"):      "overflows", // wraps around to a positive number
		code + strings.Repeat(" ", 256): "longer than 256",
	} {
		_, err := ParseSnowflake(text)
		assert.ErrorIs(t, err, ErrSnowflakeCode, text)
		assert.ErrorContains(t, err, cause, text)
	}
	_, err = FormatSnowflake(-1)
	assert.ErrorIs(t, err, ErrSnowflakeCode)
}

func FuzzParseSnowflake(f *testing.F) {
	f.Add("yy", int64(0))
	f.Add("ＢＯ1uz-drfg8-ejk", int64(math.MaxInt64))
	f.Fuzz(func(t *testing.T, text string, id int64) {
		if parsed, err := ParseSnowflake(text); err != nil {
			require.ErrorIs(t, err, ErrSnowflakeCode)
		} else {
			require.GreaterOrEqual(t, parsed, int64(0))
		}
		id &= math.MaxInt64
		code, err := FormatSnowflake(id)
		require.NoError(t, err)
		got, err := ParseSnowflake(code)
		require.NoError(t, err)
		require.Equal(t, id, got)
	})
}
