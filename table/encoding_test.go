// SPDX-License-Identifier: MIT

package table_test

import (
	"encoding/binary"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
)

type inUTF8 struct {
	_    struct{} `table:"skip=Other"`
	T, U table.Of[int, valueRow[string]]
}

type inGBK inUTF8

func (*inGBK) Encoding() encoding.Encoding { return simplifiedchinese.GBK }

type inCzech inUTF8

func (*inCzech) Encoding() encoding.Encoding { return charmap.Windows1250 }

func fileWith(value string) string { return "ID,V\n1," + value + "\n" }

func upload(name, value string) map[string][]byte {
	return map[string][]byte{name: []byte(fileWith(value))}
}

func valueOf(t *table.Of[int, valueRow[string]]) string { return rowsOf(t)[0].V }

func TestEncodingIsNeverGuessed(t *testing.T) {
	for text, want := range map[string]string{
		fileWith("\xc0\xe5\xb0\xcb"):                               `T.csv, T: line 2 is not UTF-8; save the file as "CSV UTF-8"; for files in another encoding`, // EUC-KR
		fileWith("P\xf8ilba"):                                      "line 2 is not UTF-8",
		fileWith("铁剑\n2,caf\xe9"):                                  "line 3 is not UTF-8",
		fileWith("a\x00"):                                          "line 2 has a NUL",
		inUTF16(fileWith("a"), binary.LittleEndian):                "line 1 has a NUL",
		inUTF16("\ufeff"+fileWith("a"), binary.LittleEndian) + "2": "line 3 is not valid",
	} {
		_, err := table.Load[inUTF8](fsOf("T.csv", text, "U.csv", "ID,V"))
		require.ErrorContains(t, err, want)
	}
	_, err := table.Load[inUTF8](fsOf("T.csv", "ID,V", "U.csv", "ID,V", "Other.csv", "\xff", "#note.csv", "\xff", "readme.txt", "\xff"))
	require.NoError(t, err, "these files are not read")
}

func TestNamedEncoding(t *testing.T) {
	for _, text := range []string{fileWith("\xb3\xa4\xbd\xa3"), "\ufeff" + fileWith("长剑"), inUTF16("\ufeff"+fileWith("长剑"), binary.BigEndian)} {
		tables, err := table.Load[inGBK](fsOf("T.csv", text, "U.csv", "ID,V"))
		require.NoError(t, err)
		require.Equal(t, "长剑", valueOf(&tables.T))
	}
	for value, want := range map[string]string{"\xb3\xa4\xbd": "line 2 is not valid", "长剑": "line 2 looks like UTF-8", "剑": "line 2 looks like UTF-8"} {
		_, err := table.Load[inGBK](fsOf("T.csv", fileWith(value), "U.csv", "ID,V"))
		require.ErrorContains(t, err, want)
	}
}

func TestStoredVersionOutlivesTheNamedEncoding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, builtIn := ormtest.NewMemory(), fsOf("T.csv", "ID,V", "U.csv", "ID,V")
		plain, stop := serve[inUTF8](t, store, builtIn)
		applyAtOnce(t, plain, upload("U.csv", "Épée"))
		stop()

		czech, stop := serve[inCzech](t, store, builtIn)
		applyAtOnce(t, czech, upload("T.csv", "P\xf8ilba"))
		files := map[string][]byte{"T.csv": []byte(fileWith("P\xf8ilba")), "U.csv": []byte("ID,V")}
		err := czech.Rollout().Apply(t.Context(), files, "without a plan", rollout.AtOnce())
		require.ErrorIs(t, err, rollout.ErrRefused)
		require.ErrorContains(t, err, "T.csv: line 2 is not UTF-8")
		stop()

		chinese, stop := serve[inGBK](t, store, builtIn)
		defer stop()
		require.Equal(t, "Přilba", valueOf(&chinese.Active().T))
		require.Equal(t, "Épée", valueOf(&chinese.Active().U))
	})
}

func applyAtOnce[T any](t *testing.T, set *table.Set[T], files map[string][]byte) {
	plan, err := set.Plan(t.Context(), files)
	require.NoError(t, err)
	require.NoError(t, plan.Apply(t.Context(), "test", rollout.AtOnce()))
}

// storeUnchecked stores a version as earlier releases did: with the bytes of the upload.
func storeUnchecked(t *testing.T, store *ormtest.Memory, files map[string][]byte) {
	s, err := server.New(t.Context(), server.Config{
		Offline: true, DataDir: t.TempDir(), Store: keepOpen{store}, Node: quiet(), Documents: rollout.Documents(),
	})
	require.NoError(t, err)
	set, err := rollout.Join(s.Node(), "tables")
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	require.NoError(t, set.Apply(t.Context(), files, "test", rollout.AtOnce()))
	require.NoError(t, s.Stop(t.Context()))
}

func TestEarlierVersionsKeepTheirGuess(t *testing.T) {
	for text, want := range map[string]string{
		fileWith("T\xd0\xf4 \xc4\xe3\xba\xc3\xa3\xa1\x80"):     "T恤 你好！€",
		fileWith("Gr\xf6\xdfe \xc9p\xe9e \x805"):               "Größe Épée €5",
		fileWith("\xc9p\xe9e"):                                 "Épée", // also valid GBK
		fileWith("铁剑\n#\x00"):                                  "铁剑",
		inUTF16(fileWith("铁剑"), binary.LittleEndian):           "铁剑",
		inUTF16(fileWith("铁剑"), binary.BigEndian):              "铁剑",
		inUTF16("\ufeff"+fileWith("\ufffd"), binary.BigEndian): "\ufffd",
	} {
		synctest.Test(t, func(t *testing.T) {
			store := ormtest.NewMemory()
			files := map[string][]byte{"T.csv": []byte(text), "U.csv": []byte("ID,V"), "Other.csv": []byte("\xff\xff")}
			storeUnchecked(t, store, files)
			set, stop := serve[inCzech](t, store, fsOf("T.csv", "ID,V", "U.csv", "ID,V"))
			defer stop()
			require.Equal(t, want, valueOf(&set.Active().T))
			id, _ := set.ClientJSON(nil)
			require.Equal(t, rollout.ID(files), id)

			applyAtOnce(t, set, upload("U.csv", "P\xf8ilba"))
			require.Equal(t, want, valueOf(&set.Active().T))
			require.Equal(t, "\ufeff", string(set.Rollout().Active().Files["T.csv"][:3]), "the new version needs no guess")
		})
	}
}
