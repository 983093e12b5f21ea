// SPDX-License-Identifier: MIT

package lane

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/binary"
	"hash"
)

// id 8 | number 4 | encrypted: flags 1, cookie 4, have 4, position 4, millis 2, bytes | tag 16
const (
	idBytes     = 8
	secretBytes = 32
	clearBytes  = idBytes + 4
	headBytes   = clearBytes + 15
	tagBytes    = 16

	minDatagram   = headBytes + tagBytes
	smallDatagram = 512
	maxDatagram   = 1200
)

const (
	flagGap   = 1 << iota // bytes are missing from have on
	flagLossy             // the sender has recently missed a datagram
	flagRest              // the sender wants no copies
	flagLarge             // the sender has recently received a datagram above smallDatagram
)

// A header is the content of a datagram before its bytes.
type header struct {
	number   uint32
	flags    byte
	cookie   uint32
	have     uint32 // bytes that the sender has received
	position uint32 // of the datagram's bytes in the sender's stream
	millis   uint16 // the sender's clock
}

// A codec encrypts and authenticates the datagrams of one direction. It is not safe for
// concurrent use.
type codec struct {
	id             [idBytes]byte
	block          cipher.Block
	mac            hash.Hash
	counter, noise [aes.BlockSize]byte
	sum            [sha256.Size]byte
}

// The HKDF info strings, by the sender.
const fromClient, fromGate = "troupe lane client", "troupe lane gate"

func newCodec(o *Offer, sender string) (*codec, error) {
	keys, err := hkdf.Key(sha256.New, o.Secret[:], o.ID[:], sender, 48)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(keys[:16])
	return &codec{id: o.ID, block: block, mac: hmac.New(sha256.New, keys[16:])}, err
}

// seal completes a datagram whose bytes follow headBytes in d, and appends its tag.
func (c *codec) seal(d []byte, h header) []byte {
	be := binary.BigEndian
	copy(d, c.id[:])
	be.PutUint32(d[8:], h.number)
	d[12] = h.flags
	be.PutUint32(d[13:], h.cookie)
	be.PutUint32(d[17:], h.have)
	be.PutUint32(d[21:], h.position)
	be.PutUint16(d[25:], h.millis)
	c.crypt(d)
	return append(d, c.tag(d)...)
}

// open authenticates d and decrypts it in place.
func (c *codec) open(d []byte) (h header, data []byte, ok bool) {
	end := len(d) - tagBytes
	if len(d) < minDatagram || len(d) > maxDatagram || !hmac.Equal(d[end:], c.tag(d[:end])) {
		return h, nil, false
	}
	c.crypt(d[:end])
	be := binary.BigEndian
	return header{be.Uint32(d[8:]), d[12], be.Uint32(d[13:]), be.Uint32(d[17:]), be.Uint32(d[21:]), be.Uint16(d[25:])}, d[headBytes:end], true
}

// crypt applies AES-CTR. cipher.NewCTR would allocate for each datagram.
func (c *codec) crypt(d []byte) {
	copy(c.counter[:], d[idBytes:clearBytes])
	for i, rest := byte(0), d[clearBytes:]; len(rest) > 0; i++ {
		c.counter[aes.BlockSize-1] = i // a datagram has fewer than 256 blocks
		c.block.Encrypt(c.noise[:], c.counter[:])
		rest = rest[subtle.XORBytes(rest, rest, c.noise[:]):]
	}
}

func (c *codec) tag(d []byte) []byte {
	c.mac.Reset()
	c.mac.Write(d)
	return c.mac.Sum(c.sum[:0])[:tagBytes]
}
