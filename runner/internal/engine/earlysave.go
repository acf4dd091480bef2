package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/program/writeback"
	"github.com/hrun-dev/hrun/runner/internal/converge"
)

// This file saves the content of early reads that no step has used; see earlyreads.go.

// oldAndNew has some steps with the old and with the new local files, and the parts of their error.
type oldAndNew struct {
	old, now     []stepid.Step
	reason, hint string
}

// saveEarlyReads adds the place of the old content to the error of the run, which may be nil.
func (b *builder) saveEarlyReads(ctx context.Context, err error) error {
	failed := err != nil || ctx.Err() != nil || slices.ContainsFunc(b.run.fleet.Hosts(), (*converge.Host).Failed)
	var first *oldAndNew
	var texts []string
	for _, r := range b.unmetEarlyReads(failed) {
		lost := stepid.LostTexts(r.old, r.now)
		unsaved := slices.DeleteFunc(slices.Clone(lost), b.writeBacks.saves)
		if len(lost) == 0 || len(unsaved) > 0 {
			first = cmp.Or(first, &r)
			texts = append(texts, unsaved...)
		}
	}
	if first == nil {
		return err
	}
	problem := slices.Concat(first.old, first.now)[0].Describe() + " " + first.reason
	if len(texts) > 0 {
		slices.Sort(texts)
		problem += "; " + writeback.SaveTexts(slices.Compact(texts))
	}
	return errors.Join(err, fmt.Errorf("%s; %s", problem, first.hint))
}

// unmetEarlyReads returns the steps that were needed, and have not run with their old content.
func (b *builder) unmetEarlyReads(failed bool) (unmet []oldAndNew) {
	useOf := b.stepUses()
	unused := useOf.unused
	wasNeeded := func(s stepid.Step) bool { return !s.Rescues || useOf(s).Reached(s) }
	for _, r := range b.early.replaced {
		r.old, r.now = slices.DeleteFunc(r.old, unused), slices.DeleteFunc(r.now, unused)
		inOtherBlock := len(r.now) > 0 && !failed && !slices.ContainsFunc(slices.Concat(r.old, r.now), wasNeeded)
		if len(r.old)+len(r.now) > 0 && !inOtherBlock {
			unmet = append(unmet, r)
		}
	}
	for _, r := range b.early.due {
		r.old = slices.DeleteFunc(r.old, func(s stepid.Step) bool { return unused(s) || useOf(s).Succeeded(s) })
		if failed && len(r.old) > 0 {
			unmet = append(unmet, r)
		}
	}
	return unmet
}

// stepUses returns how a step's host has used its stage.
type stepUses func(stepid.Step) converge.StepUse

func (b *builder) stepUses() stepUses {
	uses := map[[2]string]converge.StepUse{}
	return func(s stepid.Step) converge.StepUse {
		key := [2]string{s.Host, s.Stage}
		_, known := uses[key]
		if h := b.run.fleet.Lookup(s.Host); h != nil && !known {
			uses[key] = h.StepUse(s.Stage)
		}
		return uses[key]
	}
}

func (of stepUses) unused(s stepid.Step) bool { return of(s).Unused(s) }
