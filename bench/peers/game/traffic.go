// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
)

// traffic is the TCP payload that a server has received and sent.
type traffic struct {
	// The segments are those with data. On loopback, each write is one segment, and so is each round trip of a database driver.
	segmentsIn, segmentsOut int
	bytesIn, bytesOut       int
}

// connections has the traffic of a server's open connections, by the client's address.
type connections map[string]traffic

// connectionsOf reads the kernel's counters for the server on a port.
func connectionsOf(ctx context.Context, port int) (connections, error) {
	const clientColumn = 3
	filter := fmt.Sprintf("sport = :%d", port)
	out, err := exec.CommandContext(ctx, "ss", "--tcp", "--info", "--numeric", "--no-header", "--oneline", "state", "established", filter).Output()
	if err != nil {
		return nil, fmt.Errorf("ss: %w", err)
	}
	all := connections{}
	for line := range strings.Lines(string(out)) {
		columns := strings.Fields(line)
		all[columns[clientColumn]], err = parseTraffic(columns)
		if err != nil {
			return nil, fmt.Errorf("ss: %w", err)
		}
	}
	return all, nil
}

// parseTraffic reads columns of the form name:value. ss omits a counter that is 0.
func parseTraffic(columns []string) (t traffic, err error) {
	counters := map[string]*int{
		"data_segs_in": &t.segmentsIn, "data_segs_out": &t.segmentsOut, "bytes_received": &t.bytesIn, "bytes_acked": &t.bytesOut,
	}
	for _, column := range columns {
		name, value, _ := strings.Cut(column, ":")
		if counter := counters[name]; counter != nil {
			*counter, err = strconv.Atoi(value)
			if err != nil {
				return t, err
			}
		}
	}
	return t, nil
}

// since sums the traffic after an earlier reading. It omits the connections that have closed.
func (c connections) since(earlier connections) (sum traffic) {
	for client, now := range c {
		was := earlier[client]
		sum.segmentsIn += now.segmentsIn - was.segmentsIn
		sum.segmentsOut += now.segmentsOut - was.segmentsOut
		sum.bytesIn += now.bytesIn - was.bytesIn
		sum.bytesOut += now.bytesOut - was.bytesOut
	}
	return sum
}
