// SPDX-License-Identifier: MIT

// Package collectortest sends a game's trace to the OTLP receiver of the OpenTelemetry Collector.
// It is a module of its own, because the Collector has many dependencies.
package collectortest
