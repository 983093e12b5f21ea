// SPDX-License-Identifier: MIT

package identity

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
)

// A Build is the same in all replicas of a deploy.
type Build string

// ReadBuild hashes the beginning of the executable, which has Go's hash of the whole program. The result is
// empty if that file cannot be read. Call it at the start, because a deploy may replace the file.
func ReadBuild() Build {
	path, err := os.Executable()
	if err != nil {
		return ""
	}
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, io.LimitReader(file, 64<<10)); err != nil {
		return ""
	}
	return Build(hex.EncodeToString(sum.Sum(nil)[:8]))
}
