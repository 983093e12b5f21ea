// SPDX-License-Identifier: MIT

package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/txn"
	"github.com/troupe-go/troupe/internal/typed"
)

// Limits of jobs.
const (
	// MaxOpen limits the jobs that have not ended.
	MaxOpen = 16
	// MaxListed limits the actors of a list. Their keys may have 600 KB in total.
	MaxListed = 20_000
	// MaxFailures is the number of failed actors at which a job pauses.
	MaxFailures = 1000
	// MaxArgumentBytes limits the encoded arguments of a job's step.
	MaxArgumentBytes = 64 << 10

	maxListBytes = 600_000
	maxInRow     = 10 // errors of the step in a row at which a job pauses
)

var (
	// ErrSkip is returned by a step to leave its actor unchanged. The job counts the actor as skipped.
	ErrSkip = txn.ErrSkip
	// ErrExists means that a job with this name has another step, other arguments or other actors (J4).
	ErrExists = errors.New("jobs: name already used")
	// ErrNotFound means that no job has this name.
	ErrNotFound = errors.New("jobs: no such job")
	// ErrState means that the state of the job, or the number of open jobs, does not allow the action.
	ErrState = errors.New("jobs: action not possible")
)

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: %s", troupe.ErrBadArguments, fmt.Sprintf(format, args...))
}

// Start starts a job that runs step on each actor of target. It uses the kind of the step's
// reference and ignores its id. Start returns when the job is durable; Get reports its progress.
//
// A name has up to 64 letters, digits and the characters "-_.", in any case, and can be used only
// once. Start can therefore be repeated after any error (J4).
func Start(ctx context.Context, from troupe.Caller, name string, step troupe.Step, target Target) error {
	j, err := of(from)
	if err != nil {
		return err
	}
	s, err := j.specify(step, target)
	if err == nil {
		_, err = ask(ctx, from, request{Do: doStart, Name: name, Spec: s})
	}
	return err
}

// Get returns the status of a job, with its failures. It also finds jobs that ended long ago.
func Get(ctx context.Context, from troupe.Caller, name string) (Status, error) {
	r, err := ask(ctx, from, request{Do: doGet, Name: name})
	return r.Status, err
}

// List returns the open jobs in the order in which they run, and then the last 50 that have ended,
// newest first. It omits Status.Failures.
func List(ctx context.Context, from troupe.Caller) ([]Status, error) {
	r, err := ask(ctx, from, request{Do: doList})
	return r.List, err
}

// Pause stops a job until Resume. Steps that have begun may still commit.
func Pause(ctx context.Context, from troupe.Caller, name string) error {
	return command(ctx, from, doPause, name)
}

// Resume continues a paused job.
func Resume(ctx context.Context, from troupe.Caller, name string) error {
	return command(ctx, from, doResume, name)
}

// Retry visits the failed actors of a job again, and resumes the job.
func Retry(ctx context.Context, from troupe.Caller, name string) error {
	return command(ctx, from, doRetry, name)
}

// Cancel ends a job permanently. It undoes nothing, and steps that have begun may still commit.
func Cancel(ctx context.Context, from troupe.Caller, name string) error {
	return command(ctx, from, doCancel, name)
}

func command(ctx context.Context, from troupe.Caller, do, name string) error {
	_, err := ask(ctx, from, request{Do: do, Name: name})
	return err
}

// ask sends a request to the singleton.
func ask(ctx context.Context, from troupe.Caller, q request) (r response, err error) {
	if _, err := of(from); err != nil {
		return r, err
	}
	if q.Do != doList {
		if q.Name, err = cleanName(q.Name); err != nil {
			return r, err
		}
	}
	if err := troupe.CallFrom(ctx, from, troupe.ID(kindName, 0), "Serve", &r, q); err != nil {
		return response{}, err
	}
	for _, refusal := range refusals {
		if detail, ok := strings.CutPrefix(r.Refused, refusal.Error()); ok {
			return response{}, fmt.Errorf("%w%s", refusal, detail)
		}
	}
	return r, nil
}

// refusals cross nodes as text in response.Refused, because they have no error code.
var refusals = []error{ErrExists, ErrNotFound, ErrState}

var validName = regexp.MustCompile(`^[\pL\pN][\pL\pN_.-]{0,63}$`)

// maxNameBytes leaves room for the prefix of a document key.
const maxNameBytes = 200

// cleanName returns the one spelling of a name, so that a retyped name finds its job (J4).
func cleanName(name string) (string, error) {
	clean := strings.ToLower(typed.Narrow(typed.Trim(name)))
	if !validName.MatchString(clean) || len(clean) > maxNameBytes {
		return "", invalid(`the job name %.80q is invalid: use 1 to 64 letters, digits and "-_.", such as outage-1224`, name)
	}
	return clean, nil
}

// Config configures the jobs of a node. The node that hosts the singleton applies its own values.
type Config struct {
	// Rate limits the actors that a job visits per second. Defaults to 500; -1 means no limit.
	Rate int
	// Concurrency limits the visits in progress. Defaults to 128.
	Concurrency int
}

func (c Config) withDefaults() (Config, error) {
	if c.Rate < -1 || c.Concurrency < 0 {
		return c, fmt.Errorf("%w: jobs.Config.Rate is %d and Concurrency is %d; only a Rate of -1 may be negative", troupe.ErrBadConfig, c.Rate, c.Concurrency)
	}
	c.Rate, c.Concurrency = cmp.Or(c.Rate, 500), cmp.Or(c.Concurrency, 128)
	return c, nil
}
