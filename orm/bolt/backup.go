// SPDX-License-Identifier: MIT

package bolt

import (
	"fmt"
	"io"

	"go.etcd.io/bbolt"
)

// Backup writes a consistent snapshot of the file to w: each Save is included completely or not at
// all. Open can open the copy. Loads and saves continue during the backup. On Windows, on 32-bit
// systems and with files above 64 GiB, they may block until the backup ends if the file has to
// grow. In these cases w should be a file, not a slow connection.
func (s *Store) Backup(w io.Writer) error {
	err := s.db.View(func(tx *bbolt.Tx) error {
		_, err := tx.WriteTo(w)
		return err
	})
	if err != nil {
		return fmt.Errorf("orm/bolt: back up: %w", err)
	}
	return nil
}
