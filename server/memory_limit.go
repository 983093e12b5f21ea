// SPDX-License-Identifier: MIT

// The memory limit that an operator states.

package server

import (
	"errors"
	"regexp"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/typed"
)

const (
	memoryGuardOff = -1
	// minMemoryLimit catches a number whose unit was forgotten.
	minMemoryLimit = 32 << 20
	maxMemoryLimit = 1 << 60
)

var (
	memorySize     = regexp.MustCompile(`^(\d+(?:\.\d+)?)\s*(?:([kmgt])i?)?b?$`)
	errMemoryLimit = errors.New("want a size of at least 32MiB, such as 512MiB or 2GiB, or off")
)

// parseMemoryLimit takes all units as powers of 1024, as Docker and systemd do.
func parseMemoryLimit(text string) (int64, error) {
	text = strings.ToLower(typed.Unquote(text))
	if text == Off {
		return memoryGuardOff, nil
	}
	match := memorySize.FindStringSubmatch(text)
	if match == nil {
		return 0, errMemoryLimit
	}
	number, err := strconv.ParseFloat(match[1], 64)
	bytes := number * map[string]float64{"": 1, "k": 1 << 10, "m": 1 << 20, "g": 1 << 30, "t": 1 << 40}[match[2]]
	if err != nil || bytes < minMemoryLimit || bytes > maxMemoryLimit {
		return 0, errMemoryLimit
	}
	return int64(bytes), nil
}

func (c *Config) checkMemoryLimit() error {
	if c.MemoryLimit == 0 || c.MemoryLimit == memoryGuardOff || c.MemoryLimit >= minMemoryLimit {
		return nil
	}
	return badConfig("MemoryLimit is %d bytes; want at least 32 MiB, 0 for the limit of the container or machine, or -1 for off", c.MemoryLimit)
}

// memory returns the smallest of the stated limit and the limits of the system.
func (c *Config) memory() int64 {
	if c.MemoryLimit > 0 {
		return min(c.MemoryLimit, memlimit.System())
	}
	return memlimit.System()
}
