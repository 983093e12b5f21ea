// SPDX-License-Identifier: MIT

//go:build !(linux && amd64)

package main

import "errors"

const traceeMode = "tracee"

var errNoTracing = errors.New("tracing needs linux/amd64")

func checkTracing() error { return errNoTracing }

func becomeTracee([]string) error { return errNoTracing }

func trace([]string, func(access)) (gap, err error) { return nil, errNoTracing }
