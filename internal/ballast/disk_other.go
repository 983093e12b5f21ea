// SPDX-License-Identifier: MIT

//go:build !linux

package ballast

import (
	"errors"
	"fmt"
	"os"
)

// Look fails with errors.ErrUnsupported: nothing is known about the volume.
func Look(dir string) (Space, error) {
	return Space{}, fmt.Errorf("check free space of %s: %w", dir, errors.ErrUnsupported)
}

func allocate(*os.File, int64) error { return errors.ErrUnsupported }
