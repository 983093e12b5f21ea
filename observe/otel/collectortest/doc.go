// SPDX-License-Identifier: MIT

// Package collectortest tests package otel with the OpenTelemetry Collector; games do not import it.
// It is a module of its own, because the Collector has many dependencies.
package collectortest
