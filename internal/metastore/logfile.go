// SPDX-License-Identifier: MIT

package metastore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
)

// boltLog is the logStore in a bbolt file. The file has the format of hashicorp/raft-boltdb, which
// earlier releases used. That module does not build together with hashicorp/raft 1.8.
type boltLog struct {
	db     *bbolt.DB
	format codec.MsgpackHandle
}

var (
	entriesBucket = []byte("logs") // entries in MessagePack, by big-endian index
	valuesBucket  = []byte("conf") // the raft.StableStore

	// errNoValue has the text by which Raft recognizes a missing key.
	errNoValue = errors.New("not found")
)

func openBoltLog(path string) (*boltLog, error) {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{Timeout: lockWait, NoFreelistSync: true, FreelistType: bbolt.FreelistMapType})
	if err != nil {
		return nil, err
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		_, entriesErr := tx.CreateBucketIfNotExists(entriesBucket)
		_, valuesErr := tx.CreateBucketIfNotExists(valuesBucket)
		return errors.Join(entriesErr, valuesErr)
	})
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	l := &boltLog{db: db}
	l.format.TimeNotBuiltin = true
	return l, nil
}

// Close implements logStore.
func (l *boltLog) Close() error { return l.db.Close() }

func (l *boltLog) read(bucket []byte, f func(*bbolt.Bucket) error) error {
	return l.db.View(func(tx *bbolt.Tx) error { return f(tx.Bucket(bucket)) })
}

func (l *boltLog) write(bucket []byte, f func(*bbolt.Bucket) error) error {
	return l.db.Update(func(tx *bbolt.Tx) error { return f(tx.Bucket(bucket)) })
}

func bigEndian(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

// FirstIndex implements raft.LogStore.
func (l *boltLog) FirstIndex() (uint64, error) { return l.indexAt((*bbolt.Cursor).First) }

// LastIndex implements raft.LogStore.
func (l *boltLog) LastIndex() (uint64, error) { return l.indexAt((*bbolt.Cursor).Last) }

func (l *boltLog) indexAt(end func(*bbolt.Cursor) (key, value []byte)) (index uint64, err error) {
	err = l.read(entriesBucket, func(b *bbolt.Bucket) error {
		if key, _ := end(b.Cursor()); key != nil {
			index = binary.BigEndian.Uint64(key)
		}
		return nil
	})
	return index, err
}

// GetLog implements raft.LogStore.
func (l *boltLog) GetLog(index uint64, entry *raft.Log) error {
	return l.read(entriesBucket, func(b *bbolt.Bucket) error {
		stored := b.Get(bigEndian(index))
		if stored == nil {
			return raft.ErrLogNotFound
		}
		// With a reader, the entry shares no memory with the mapped file.
		return codec.NewDecoder(bytes.NewReader(stored), &l.format).Decode(entry)
	})
}

// StoreLog implements raft.LogStore.
func (l *boltLog) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs implements raft.LogStore.
func (l *boltLog) StoreLogs(entries []*raft.Log) error {
	return l.write(entriesBucket, func(b *bbolt.Bucket) error {
		for _, entry := range entries {
			var encoded []byte
			if err := codec.NewEncoderBytes(&encoded, &l.format).Encode(entry); err != nil {
				return err
			}
			if err := b.Put(bigEndian(entry.Index), encoded); err != nil {
				return err
			}
		}
		return nil
	})
}

// DeleteRange implements raft.LogStore.
func (l *boltLog) DeleteRange(first, last uint64) error {
	return l.write(entriesBucket, func(b *bbolt.Bucket) error {
		var keys [][]byte // a deletion would move the cursor
		c := b.Cursor()
		for key, _ := c.Seek(bigEndian(first)); key != nil && binary.BigEndian.Uint64(key) <= last; key, _ = c.Next() {
			keys = append(keys, key)
		}
		for _, key := range keys {
			if err := b.Delete(key); err != nil {
				return err
			}
		}
		return nil
	})
}

// Set implements raft.StableStore.
func (l *boltLog) Set(key, value []byte) error {
	return l.write(valuesBucket, func(b *bbolt.Bucket) error { return b.Put(key, value) })
}

// Get implements raft.StableStore.
func (l *boltLog) Get(key []byte) (value []byte, err error) {
	err = l.read(valuesBucket, func(b *bbolt.Bucket) error {
		value = bytes.Clone(b.Get(key))
		if value == nil {
			return errNoValue
		}
		return nil
	})
	return value, err
}

// SetUint64 implements raft.StableStore.
func (l *boltLog) SetUint64(key []byte, value uint64) error { return l.Set(key, bigEndian(value)) }

// GetUint64 implements raft.StableStore.
func (l *boltLog) GetUint64(key []byte) (uint64, error) {
	value, err := l.Get(key)
	if err != nil {
		return 0, err
	}
	if len(value) != 8 {
		return 0, damaged(l.db.Path(), fmt.Errorf("the value of %s is not a number", key))
	}
	return binary.BigEndian.Uint64(value), nil
}
