// SPDX-License-Identifier: MIT

// The seal of a file whose game has moved. Older versions do not read the owner of a file, but they all call Migrate
// before they write. That fails with "incompatible value", because a plain value replaces the bucket of each table's
// columns. The bucket waits in sealedBucket meanwhile. Rows and indexes stay in place.

package bolt

import (
	"bytes"
	"fmt"

	"go.etcd.io/bbolt"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

const sealedBucket = "sealed by copy-database"

// updateSeal seals or unseals the file in the transaction that changes its owner. It ignores other writes.
func updateSeal(tx *bbolt.Tx, w *orm.Write) error {
	if w.Key != identity.Key || w.Table.Name != identity.Table {
		return nil
	}
	var owner identity.Record
	isCopied := identity.Decode(w.Data, &owner) == nil && owner.Copy != nil
	isSource := isCopied && !owner.Copy.InTarget
	switch sealed := tx.Bucket([]byte(sealedBucket)); {
	case isSource && sealed == nil:
		return seal(tx)
	case !isSource && sealed != nil:
		return unseal(tx, sealed)
	}
	return nil
}

func seal(tx *bbolt.Tx) error {
	sealed, err := tx.CreateBucket([]byte(sealedBucket))
	if err != nil {
		return err
	}
	root := tx.Cursor().Bucket()
	for _, name := range bucketsToSeal(root) {
		if err := root.MoveBucket(name, sealed); err != nil {
			return fmt.Errorf("seal %s: %w", name, err)
		}
		if err := root.Put(name, []byte(sealedBucket)); err != nil {
			return fmt.Errorf("seal %s: %w", name, err)
		}
	}
	return nil
}

func unseal(tx *bbolt.Tx, sealed *bbolt.Bucket) error {
	root := tx.Cursor().Bucket()
	for _, name := range bucketsToSeal(sealed) {
		if err := root.Delete(name); err != nil {
			return fmt.Errorf("unseal %s: %w", name, err)
		}
		if err := sealed.MoveBucket(name, root); err != nil {
			return fmt.Errorf("unseal %s: %w", name, err)
		}
	}
	return tx.DeleteBucket([]byte(sealedBucket))
}

// bucketsToSeal omits the table of the owner, which the commands must still migrate.
func bucketsToSeal(parent *bbolt.Bucket) (names [][]byte) {
	cur, prefix := parent.Cursor(), columnsBucket("")
	for name, _ := cur.Seek(prefix); bytes.HasPrefix(name, prefix); name, _ = cur.Next() {
		if !bytes.Equal(name, columnsBucket(identity.Table)) {
			names = append(names, bytes.Clone(name))
		}
	}
	return names
}

// storedColumns returns the bucket of a table's columns, also in a sealed file, or nil.
func storedColumns(tx *bbolt.Tx, table string) *bbolt.Bucket {
	cols, sealed := tx.Bucket(columnsBucket(table)), tx.Bucket([]byte(sealedBucket))
	if cols == nil && sealed != nil {
		return sealed.Bucket(columnsBucket(table))
	}
	return cols
}
