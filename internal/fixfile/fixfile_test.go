// SPDX-License-Identifier: MIT

package fixfile_test

import (
	"crypto/ed25519"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/troupe-go/troupe/internal/fixfile"
)

func signed(t *testing.T) ([]byte, ed25519.PublicKey) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "release.key")
	text, err := fixfile.NewKey(path)
	if err != nil {
		t.Fatal(err)
	}
	public, err := fixfile.ParseKey(text + "\r\n")
	if err != nil {
		t.Fatal(err)
	}
	private, err := fixfile.ReadKey(path)
	if err != nil {
		t.Fatal(err)
	}
	f, err := fixfile.New(fixfile.Head{Build: "b", Functions: map[string]string{"game.damage": "changed"}}, []byte("the plugin"))
	if err != nil {
		t.Fatal(err)
	}
	if err := f.Verify([]ed25519.PublicKey{public}); !errors.Is(err, fixfile.ErrUnsigned) {
		t.Error("before it is signed:", err)
	}
	if err := f.Sign(private, "ada", "wolves heal players", time.Now()); err != nil {
		t.Fatal(err)
	}
	return f.Bytes(), public
}

// TestEachByte: a file in which anything was changed is refused.
func TestEachByte(t *testing.T) {
	b, key := signed(t)
	accept := func(b []byte) bool {
		f, err := fixfile.Parse(b)
		return err == nil && f.Verify([]ed25519.PublicKey{key}) == nil
	}
	f, err := fixfile.Parse(b)
	if err != nil || f.Verify([]ed25519.PublicKey{key}) != nil || f.Why != "wolves heal players" {
		t.Fatal(f, err)
	}
	if code, err := f.Plugin(); err != nil || string(code) != "the plugin" {
		t.Errorf("%q %v", code, err)
	}
	for i := range b {
		for bit := range 8 {
			b[i] ^= 1 << bit
			if accept(b) {
				t.Errorf("byte %d with bit %d changed was accepted", i, bit)
			}
			b[i] ^= 1 << bit
		}
		if accept(b[:i]) {
			t.Errorf("the first %d bytes were accepted", i)
		}
	}
	if accept(append(b, 0)) {
		t.Error("one more byte was accepted")
	}
	_, other := signed(t)
	if err := f.Verify([]ed25519.PublicKey{other, nil}); !errors.Is(err, fixfile.ErrUnsigned) {
		t.Error("an unknown key:", err)
	}
}

func TestBadKeys(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "key")
	if _, err := fixfile.NewKey(path); err != nil {
		t.Fatal(err)
	}
	if _, err := fixfile.NewKey(path); !errors.Is(err, os.ErrExist) {
		t.Error("a second key over the first one:", err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Error(info.Mode(), err)
	}
	if err := os.WriteFile(filepath.Join(dir, "text"), []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := fixfile.ReadKey(filepath.Join(dir, "text")); !errors.Is(err, fixfile.ErrKey) {
		t.Error(err)
	}
	for _, text := range []string{"", "AAAA", "not base64 at all"} {
		if _, err := fixfile.ParseKey(text); !errors.Is(err, fixfile.ErrKey) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestKeysWithByteOrderMark(t *testing.T) {
	path := filepath.Join(t.TempDir(), "key")
	text, err := fixfile.NewKey(path)
	if err != nil {
		t.Fatal(err)
	}
	saved, err := os.ReadFile(path)
	if err = errors.Join(err, os.WriteFile(path, append([]byte("\ufeff"), saved...), 0o600)); err != nil {
		t.Fatal(err)
	}
	private, err := fixfile.ReadKey(path)
	if err != nil {
		t.Fatal(err)
	}
	if public, err := fixfile.ParseKey("\ufeff" + text); err != nil || !public.Equal(private.Public()) {
		t.Errorf("the public key does not match: %v", err)
	}
}
