package runner

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/deviation"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/seal"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// This file holds the run of a plan to the inputs that the plan was made from, wherever those are now.

// portableFormat is the first format of plans that has a snapshot, and does not depend on the checkout.
const portableFormat = 6

// snapshotName is the key under which a plan's snapshot is encrypted.
const snapshotName = "snapshot"

// places returns the job's [plan.Plan.Places].
func (j *Job) places() map[string]string {
	if dir := j.book.Dir(); dir != "" {
		return planinput.Places(dir)
	}
	return planinput.Places(paths.Abs("."))
}

// expect tells the job's sources about the plan that they are about to be compared with.
func (j *Job) expect(ctx context.Context, made plan.Plan) {
	key, _ := j.keyOf(ctx, made)
	digests := map[string]bool{}
	for _, t := range made.Tasks {
		digests[t.Digest] = true
		digests[t.KeyedDigest] = true
	}
	planned := func(digest string) bool { return digests[digest] || digests[key.Task(digest)] }
	if made.Made.IsZero() { // it has only the tasks of a recorder
		made.Pins.JobTokens = planinput.PlainTokens()
	}
	j.book.Apply(planinput.Applied{
		Earlier: made.Format != 0 && made.Format < portableFormat,
		Moved:   planinput.NewRelocation(made.Places, j.places(), planned),

		HasDigest: planned,
		HasTitle: func(host, title string) bool {
			return slices.ContainsFunc(made.Tasks, func(t plan.Task) bool { return t.Host == host && strings.HasPrefix(t.Task+" (", title+" (") })
		},
		PlainTokens: made.Pins.JobTokens,

		SharesListeners: !made.NamesDelegates && !made.Made.IsZero(),
	})
}

// snapshot returns the job's [plan.Plan.Snapshot].
func (j *Job) snapshot(in *planinput.Inputs, key seal.Key) string {
	known := j.Secrets()
	isSecret := func(name, text string) bool {
		return secret.IsCoreName(name) || slices.ContainsFunc(known, func(s sh.Secret) bool { return !s.IsZero() && s.Reveal() == text })
	}
	return key.Encrypt(map[string][]byte{snapshotName: in.Snapshot(key.ID() != "", isSecret).Encode()})
}

// newGuard returns the guard for the snapshot of a plan, or nil if that has none.
func (j *Job) newGuard(made plan.Plan, key seal.Key) (*planinput.Guard, error) {
	if made.Snapshot == "" {
		return nil, nil
	}
	stored, err := key.Decrypt(made.Snapshot)
	var snapshot *planinput.Snapshot
	if err == nil {
		snapshot, err = planinput.DecodeSnapshot(stored[snapshotName])
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the plan's list of files: %w", err)
	}
	return &planinput.Guard{Snapshot: snapshot, Moved: j.book.Applied().Moved}, nil
}

// deferredDigests returns the job's [plan.Pins.Deferred].
func (j *Job) deferredDigests(in *planinput.Inputs, key seal.Key) map[string]string {
	digests := j.digestsOf(in.Deferred(), key)
	maps.DeleteFunc(digests, func(name, _ string) bool { return in.Has(name) })
	if key.ID() != "" {
		if in.Planned == nil || in.Planned.Snapshot.Private {
			maps.Copy(digests, j.digestsOf(in.Logins(), key))
		}
		return digests
	}
	for name := range digests {
		if strings.HasPrefix(name, planinput.Variable) && !in.Has(strings.TrimSuffix(name, planinput.OfOthers)) {
			digests[name] = unpinnedDigest(name)
		}
	}
	return digests
}

// unpinnedDigest stands for the value of a variable in a plan without a key, from which a short value
// could be guessed.
func unpinnedDigest(name string) string { return seal.Key{}.Digest("unpinned", name)[:32] }

// deferredDifferences returns the deferred inputs that the run may not read without consent, each with why.
func deferredDifferences(then, now map[string]string) map[string]string {
	differences := planinput.Differences(then, now)
	for name, digest := range then {
		if differences[name] == "" && digest == unpinnedDigest(name) {
			differences[name] = planinput.Unpinned
		}
	}
	return differences
}

// digestsOf returns the digests of inputs, by names that reveal no secret.
func (j *Job) digestsOf(in *planinput.Inputs, key seal.Key) map[string]string {
	digests, known := map[string]string{}, j.Secrets()
	for name, sum := range in.All {
		isVariable := strings.HasPrefix(name, planinput.Variable)
		isSecret := isVariable && secret.IsCoreName(strings.TrimSuffix(name, planinput.OfOthers))
		if key.ID() == "" && (isSecret || strings.HasPrefix(name, argumentsOf)) {
			continue
		}
		shown := Mask(name, known...)
		for digests[shown] != "" { // they differ only in a secret
			shown += "'"
		}
		digests[shown] = key.Digest("input", name+"\x00"+sum)[:32]
	}
	return digests
}

// enforce makes the guard, which may be nil, see what the next builds read. It returns [jobPass.planned].
func (j *Job) enforce(guard *planinput.Guard, gate *deviation.Gate) func(report.Event, bool) error {
	if guard == nil {
		return gate.Approve
	}
	guard.Surprised = gate.Input
	applied := j.book.Applied()
	applied.Guard = guard
	j.book.Apply(applied)
	return func(change report.Event, next bool) error {
		if refused, ok := errors.AsType[*RefusedError](guard.Refusal(change.Host)); ok {
			return refused.Err
		}
		return gate.Approve(change, next)
	}
}
