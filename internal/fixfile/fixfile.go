// SPDX-License-Identifier: MIT

// Package fixfile has the form of a file with a fix: a line "troupe fix 1", one of JSON, one
// with an Ed25519 signature of that, and a plugin, packed by gzip.
package fixfile

import (
	"bytes"
	"compress/gzip"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/internal/userfile"
)

// The errors of this package.
var (
	// ErrFile: it is no fix, or is damaged.
	ErrFile = errors.New("hotfix: not a fix, or a damaged one")
	// ErrUnsigned: nobody has signed it, or none of those whose keys are known.
	ErrUnsigned = errors.New("hotfix: no signature by a known key")
	// ErrKey: a key that cannot be read.
	ErrKey = errors.New("hotfix: bad key")
)

const (
	firstLine = "troupe fix 1"
	// MaxBytes is the size of a file.
	MaxBytes = 48 << 20
	// MaxCode is that of a plugin.
	MaxCode    = 256 << 20
	maxHead    = 4 << 20
	maxKeyFile = 64 << 10
)

// Head is what is known of a fix.
type Head struct {
	// Build is the program that it is for: the SHA-256 of its file.
	Build string `json:"build"`
	Go    string `json:"go"`
	// Flags are those that the program was built with, as far as they change code.
	Flags []string `json:"flags,omitempty"`
	// Commit is that of the program, Source the one that the fix was built on.
	Commit string `json:"commit,omitempty"`
	Source string `json:"source,omitempty"`
	// Functions have new code, each with the reason: "changed", "new", "contains game.damage".
	Functions map[string]string `json:"functions"`
	// Texts has a hash of the source of those that are changed or new, without layout.
	Texts map[string]string `json:"texts,omitempty"`
	// New has a hash of each new type and variable: a later fix has to bring the same.
	New map[string]string `json:"new,omitempty"`
	// By, At and Why are those of the signature.
	By  string    `json:"by,omitempty"`
	At  time.Time `json:"at,omitzero"`
	Why string    `json:"why,omitempty"`
	// Packed is the size of the packed plugin, and Sum its SHA-256.
	Packed int    `json:"packed"`
	Sum    string `json:"sum"`
}

// File is a fix.
type File struct {
	Head
	head      []byte // as it was signed
	signature []byte // nil: none
	packed    []byte
}

// New makes an unsigned file of a plugin.
func New(head Head, plugin []byte) (*File, error) {
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(plugin); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	f := &File{Head: head, packed: b.Bytes()}
	f.Packed, f.Sum = len(f.packed), Sum(f.packed)
	f.head, err = json.Marshal(f.Head)
	return f, err
}

// Sum returns the SHA-256 of b in hexadecimal digits.
func Sum(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

// Sign names who answers for the fix, and why.
func (f *File) Sign(key ed25519.PrivateKey, by, why string, at time.Time) error {
	f.By, f.Why, f.At = by, why, at.UTC().Truncate(time.Second)
	head, err := json.Marshal(f.Head)
	if err != nil {
		return err
	}
	f.head, f.signature = head, ed25519.Sign(key, head)
	return nil
}

// Bytes returns the file.
func (f *File) Bytes() []byte {
	text := base64.StdEncoding.EncodeToString(f.signature)
	return bytes.Join([][]byte{[]byte(firstLine), f.head, []byte(text), f.packed}, []byte("\n"))
}

// Parse reads a file. It does not look at the signature: see Verify.
func Parse(b []byte) (*File, error) {
	if len(b) > MaxBytes {
		return nil, fmt.Errorf("%w: %d bytes, the limit is %d", ErrFile, len(b), MaxBytes)
	}
	first, rest, _ := bytes.Cut(b, []byte("\n"))
	if string(first) != firstLine {
		return nil, fmt.Errorf("%w: it does not begin with %q", ErrFile, firstLine)
	}
	head, rest, _ := bytes.Cut(rest, []byte("\n"))
	text, packed, ok := bytes.Cut(rest, []byte("\n"))
	if !ok || len(head) > maxHead {
		return nil, fmt.Errorf("%w: it is truncated", ErrFile)
	}
	f := &File{head: head, packed: packed}
	var err error
	if f.signature, err = base64.StdEncoding.Strict().DecodeString(string(text)); err != nil || base64.StdEncoding.EncodeToString(f.signature) != string(text) {
		return nil, fmt.Errorf("%w: the signature cannot be read", ErrFile)
	}
	if err := json.Unmarshal(head, &f.Head); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFile, err)
	}
	if f.Packed != len(packed) || f.Sum != Sum(packed) {
		return nil, fmt.Errorf("%w: the code does not match the signed checksum", ErrFile)
	}
	return f, nil
}

// Verify fails with ErrUnsigned unless one of the keys has signed the file.
func (f *File) Verify(keys []ed25519.PublicKey) error {
	if len(f.signature) == 0 {
		return fmt.Errorf("%w: it is not signed: run troupe fix sign", ErrUnsigned)
	}
	for _, key := range keys {
		if len(key) == ed25519.PublicKeySize && ed25519.Verify(key, f.head, f.signature) {
			return nil
		}
	}
	return fmt.Errorf("%w: it is signed by %s with an unknown key", ErrUnsigned, f.By)
}

// Plugin returns the code.
func (f *File) Plugin() ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(f.packed))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFile, err)
	}
	code, err := io.ReadAll(io.LimitReader(r, MaxCode+1))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFile, err)
	}
	if len(code) > MaxCode {
		return nil, fmt.Errorf("%w: more than %d bytes of code", ErrFile, MaxCode)
	}
	return code, nil
}

// NewKey writes a new private key to a file that does not exist, which only its owner may read,
// and returns the public one as ParseKey reads it.
func NewKey(path string) (string, error) {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return "", err
	}
	der, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		return "", err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return "", err
	}
	err = errors.Join(pem.Encode(f, &pem.Block{Type: "PRIVATE KEY", Bytes: der}), f.Close())
	return base64.StdEncoding.EncodeToString(public), err
}

// ReadKey reads a private key: PKCS #8 in PEM, as NewKey and openssl write it.
func ReadKey(path string) (ed25519.PrivateKey, error) {
	text, err := userfile.ReadText(path, maxKeyFile)
	if err != nil {
		return nil, err
	}
	block, _ := pem.Decode(bytes.TrimSpace(text))
	if block == nil {
		return nil, fmt.Errorf("%w: %s has no PEM block that begins with -----BEGIN PRIVATE KEY-----", ErrKey, path)
	}
	key, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrKey, path, err)
	}
	private, ok := key.(ed25519.PrivateKey)
	if !ok {
		return nil, fmt.Errorf("%w: %s has a key for another algorithm, want Ed25519", ErrKey, path)
	}
	return private, nil
}

// ParseKey reads a public key: 32 bytes in base64, as "troupe fix key" prints it.
func ParseKey(text string) (ed25519.PublicKey, error) {
	decoded, err := userfile.Text([]byte(text)) // a game may embed the file
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrKey, err)
	}
	key, err := base64.StdEncoding.DecodeString(typed.Trim(string(decoded)))
	if err != nil || len(key) != ed25519.PublicKeySize {
		return nil, fmt.Errorf("%w: want %d bytes in base64", ErrKey, ed25519.PublicKeySize)
	}
	return key, nil
}
