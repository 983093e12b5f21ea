// SPDX-License-Identifier: MIT

package jobs

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/txn"
)

// Trial is the result of Try.
type Trial struct {
	// Count is the number of stored actors that the job would visit. For All, it is a lower bound if
	// the kind has several documents and more than 50,000 actors.
	Count int64 `json:"count"`
	// Missing counts the listed actors without a stored document. MissingActors names the first 20.
	Missing       int      `json:"missing"`
	MissingActors []string `json:"missingActors"`
	// Skipped counts the tried actors for which the step returned ErrSkip. Samples has the others.
	Skipped int      `json:"skipped"`
	Samples []Sample `json:"samples"`
}

// Sample is the effect that a step would have on one actor.
type Sample struct {
	Actor string `json:"actor"`
	// Changes has up to 20 changed values and durable messages, without secret fields.
	Changes []Change `json:"changes"`
	Error   string   `json:"error,omitempty"`
}

// Change is a value that a step changes. Before and After are JSON, cut to 300 bytes. They are empty
// where the value is absent.
type Change struct {
	Path   string `json:"path"`
	Before string `json:"before"`
	After  string `json:"after"`
}

const (
	maxSamples = 20
	// maxTried bounds the search for samples among actors that the step skips.
	maxTried = 200
	// sampleTime bounds the time in which a trial begins visits.
	sampleTime = 10 * time.Second
	// lookups is the number of concurrent queries for the actors of a list.
	lookups = 8
)

// Try counts the actors of a job, and runs its step on the first of them until it has 20 samples, one
// at a time. Every step is rolled back (J5). OnActivate runs for actors that are not active, and its
// effects stay. A panic of the step restarts that actor and ends the trial.
func Try(ctx context.Context, from troupe.Caller, step troupe.Step, target Target) (Trial, error) {
	j, err := of(from)
	if err != nil {
		return Trial{}, err
	}
	s, err := j.specify(step, target)
	if err != nil {
		return Trial{}, err
	}
	return j.try(ctx, &s)
}

func (j *Jobs) try(ctx context.Context, s *spec) (t Trial, err error) {
	keys, err := j.candidates(ctx, s, &t)
	if err != nil {
		return Trial{}, err
	}
	began := time.Now()
	for _, key := range keys[:min(len(keys), maxTried)] {
		v, err := j.visit(ctx, s.Selection, key, txn.Visit{Method: s.Step, Args: s.Args, Trial: true}, false)
		if ctx.Err() != nil {
			return Trial{}, ctx.Err()
		}
		sample := Sample{Actor: admin.FormatRef(refOf(s.Selection.Kind, key)), Error: v.Error}
		for _, c := range v.Changes {
			sample.Changes = append(sample.Changes, Change(c))
		}
		switch {
		case needsUpgrade(err):
			sample.Error = explanations[CauseUpgrade][0]
		case err != nil:
			sample.Error = cut(err.Error(), maxError)
		case v.Outcome == txn.Missing:
			sample.Error = errMissing
		}
		if v.Outcome == txn.Skipped {
			t.Skipped++
		} else {
			t.Samples = append(t.Samples, sample)
		}
		if len(t.Samples) == maxSamples || v.Outcome == txn.Panicked || time.Since(began) > sampleTime {
			break
		}
	}
	return t, nil
}

// candidates counts the actors into t, and returns the first of them.
func (j *Jobs) candidates(ctx context.Context, s *spec, t *Trial) (keys []string, err error) {
	if len(s.Keys) == 0 {
		if t.Count, err = j.selector.Count(ctx, s.Selection); err == nil {
			keys, _, err = j.selector.Next(ctx, s.Selection, "", maxTried)
		}
		return keys, err
	}
	stored, errs := make([]bool, len(s.Keys)), make([]error, lookups)
	var workers sync.WaitGroup
	for w := range lookups {
		workers.Go(func() {
			for i := w; i < len(stored) && errs[w] == nil; i += lookups {
				stored[i], errs[w] = j.selector.Has(ctx, s.Selection, s.Keys[i])
			}
		})
	}
	workers.Wait()
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
		return nil, errs[i]
	}
	for i, key := range s.Keys {
		if stored[i] {
			keys = append(keys, key)
		} else if t.Missing++; t.Missing <= maxSamples {
			t.MissingActors = append(t.MissingActors, admin.FormatRef(refOf(s.Selection.Kind, key)))
		}
	}
	t.Count = int64(len(keys))
	return keys, nil
}
