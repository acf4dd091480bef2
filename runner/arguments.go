package runner

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/seal"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The digest of a task with secrets covers only its diff, since anyone could test guesses against it. So a
// plan has a second, keyed digest of its other arguments.
//
// That of a task with no_log covers none of them. Any may be a token that differs in each job, as in
// "docker login -p {{ lookup('pipe', ...) }}", so a difference there is only a warning.

// argumentsFormat is the first format of plans that has these digests.
const argumentsFormat = 7

// argumentsOf starts the name of such an input.
const argumentsOf = "an argument of "

// arguments are those of the changes with secrets that one check has found. It is safe for concurrent use.
type arguments struct {
	mu       sync.Mutex
	byChange map[changeKey][]stageText
}

type stageText struct {
	stage, text string
	hidden      bool
}

func (a *arguments) reset() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.byChange = map[changeKey][]stageText{}
}

func (a *arguments) add(change report.Event, text string, hidden bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	key := changeKey{change.Host, change.ID, change.Digest}
	a.byChange[key] = append(a.byChange[key], stageText{change.Stage, text, hidden})
}

// of returns those of a task of the check, and of any task that cannot be told from it.
func (a *arguments) of(t plan.Task) (text string, hidden bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	var texts []string
	for _, found := range a.byChange[changeKey{t.Host, t.ID, t.Digest}] {
		if found.stage == t.Stage || strings.Contains(t.Stage, sh.Masked) {
			texts = append(texts, found.text)
			hidden = hidden || found.hidden
		}
	}
	return strings.Join(slices.Compact(texts), "\n"), hidden
}

// pinArguments sets the [plan.Task.Arguments] of a plan whose check has just ended.
func (j *Job) pinArguments(ctx context.Context, made *plan.Plan) {
	key := sync.OnceValue(func() seal.Key { return j.planKey(ctx, !j.preview) })
	for i, t := range made.Tasks {
		if text, _ := j.arguments.of(t); text != "" && key().ID() != "" {
			made.Tasks[i].Arguments = key().Digest("arguments", text)
			made.Pins.Key = key().ID()
		}
	}
}

// changes names the tasks of the check that have the diff of a planned one, but other arguments. It
// returns those with no_log apart.
func (a *arguments) changes(planned, found []plan.Task, key seal.Key, moved *planinput.Relocation) (lines []string, hidden []plan.Task) {
	left := map[changeKey][]string{}
	for _, t := range planned {
		if work := (changeKey{host: t.Host, digest: t.Digest}); t.Arguments != "" {
			left[work] = append(left[work], t.Arguments)
		}
	}
	for _, t := range found {
		work := changeKey{host: t.Host, digest: t.Digest}
		text, isHidden := a.of(t)
		if text == "" || len(left[work]) == 0 {
			continue
		}
		at := -1
		for _, was := range moved.Texts(text) {
			at = max(at, slices.Index(left[work], key.Digest("arguments", was)))
		}
		switch {
		case at >= 0:
			left[work] = slices.Delete(left[work], at, at+1)
		case isHidden:
			hidden = append(hidden, t)
		default:
			lines = append(lines, argumentsOf+t.Task+" has changed")
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines), hidden
}

// withoutRetitled removes the lines about the arguments of tasks that are listed as new or gone anyway. A
// secret file that has only moved, as with each release, would otherwise pass for the cause.
func withoutRetitled(lines []string, differences []plan.Difference) (left []string) {
	for _, line := range lines {
		listed := slices.ContainsFunc(differences, func(d plan.Difference) bool {
			return (d.Then == nil || d.Now == nil) && strings.HasPrefix(line, argumentsOf+cmp.Or(d.Then, d.Now).Task+" ")
		})
		if !listed {
			left = append(left, line)
		}
	}
	return left
}
