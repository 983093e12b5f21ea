// SPDX-License-Identifier: MIT

package postman

import "time"

// Problem is a lasting fault of the message broker that needs an operator.
type Problem struct {
	// What names the effect, Cause is the last error, and Remedy says what to do.
	What   string    `json:"what"`
	Cause  string    `json:"cause"`
	Remedy string    `json:"remedy"`
	Since  time.Time `json:"since"`
}

// Reporter is the service by which the console reads the problems of package mq without importing it.
type Reporter interface {
	// Problems returns this node's current problems. It does not block.
	Problems() []Problem
}
