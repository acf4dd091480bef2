// Package rename gives the tasks of a saved plan the names that they have in another job. A title may
// show the path of the checkout, or the number of a CI job.
package rename

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/runner/plan"
)

// Tasks returns the planned tasks with the stages, titles and steps of those that a check has found in
// their positions, as far as these differ only by the relocation, which may be nil, or by the expressions in
// one of [planinput.Inputs.IdleNames].
func Tasks(planned, found []plan.Task, moved *planinput.Relocation, idleNames []string) []plan.Task {
	r := renamer{moved: moved}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(idleNames))) {
		r.patterns = append(r.patterns, patternOf(name))
	}
	type position struct{ host, stage, id string }
	at := map[position][]plan.Task{}
	for _, t := range found {
		p := position{t.Host, t.Stage, t.ID}
		at[p] = append(at[p], t)
	}
	stages := r.stages(stagesOf(planned), stagesOf(found))
	planned = slices.Clone(planned)
	for i := range planned {
		t := &planned[i]
		t.Stage = stages[t.Stage]
		there := at[position{t.Host, t.Stage, t.ID}]
		match := slices.IndexFunc(there, func(now plan.Task) bool { return now.Task == t.Task })
		if match < 0 && t.ID != "" {
			match = slices.IndexFunc(there, func(now plan.Task) bool { return r.sameName(t.Task, now.Task) })
		}
		if match >= 0 {
			t.Task = there[match].Task
			t.Steps = r.steps(t.Steps, there[match].Steps)
		}
	}
	return planned
}

type renamer struct {
	moved    *planinput.Relocation
	patterns []*regexp.Regexp
}

var expression = lazyregexp.New(`(?s)\{\{.*?\}\}|\{%.*%\}`)

// patternOf matches the titles of a task with a name. Its groups are the role and the item.
func patternOf(name string) *regexp.Regexp {
	parts := expression().Split(strings.TrimSpace(name), -1)
	for i, part := range parts {
		parts[i] = regexp.QuoteMeta(strings.ToValidUTF8(strings.TrimSpace(part), ""))
	}
	return regexp.MustCompile(`(?s)^(\S+ : )?` + strings.Join(parts, `.*?`) + `( \(item=.*\))?$`)
}

func (r renamer) sameName(then, now string) bool {
	return r.moved.SameTitle(then, now) || slices.ContainsFunc(r.patterns, func(pattern *regexp.Regexp) bool {
		was, is := pattern.FindStringSubmatch(then), pattern.FindStringSubmatch(now)
		return was != nil && is != nil && was[1] == is[1] && (was[2] == is[2] || r.moved.SameTitle(was[2], is[2]))
	})
}

// stagesOf returns the names of the stages, in order.
func stagesOf(tasks []plan.Task) (names []string) {
	for _, t := range tasks {
		if !slices.Contains(names, t.Stage) {
			names = append(names, t.Stage)
		}
	}
	return names
}

// stages returns the present name of each planned stage.
func (r renamer) stages(planned, found []string) map[string]string {
	names := map[string]string{}
	fresh := slices.DeleteFunc(slices.Clone(found), func(name string) bool { return slices.Contains(planned, name) })
	for _, then := range planned {
		names[then] = then
		i := slices.IndexFunc(fresh, func(now string) bool { return r.sameName(then, now) })
		if i >= 0 && !slices.Contains(found, then) {
			names[then] = fresh[i]
			fresh = slices.Delete(fresh, i, i+1)
		}
	}
	return names
}

// steps relocates the paths in planned steps. The content of a file has to be what was reviewed.
func (r renamer) steps(planned, found []plan.Step) []plan.Step {
	if len(planned) != len(found) {
		return planned
	}
	was := func(then, now string) bool { return slices.Contains(r.moved.Texts(now), then) }
	planned = slices.Clone(planned)
	for i, now := range found {
		if then := planned[i]; now.Field != "content" && was(then.Field, now.Field) && was(then.Was, now.Was) && was(then.Want, now.Want) {
			planned[i] = now
		}
	}
	return planned
}

// AwaitedFile returns the planned tasks with the missing file that a check has named. Of several, that is the first one
// that a build reads, which a loop over a map leaves to chance.
func AwaitedFile(planned, found []plan.Task) []plan.Task {
	awaits := func(t plan.Task) bool {
		return t.ID == program.RestOfPlay && strings.HasPrefix(t.Task, program.StagesThatNeed)
	}
	then, now := slices.IndexFunc(planned, awaits), slices.IndexFunc(found, awaits)
	if then < 0 || now < 0 {
		return planned
	}
	planned = slices.Clone(planned)
	planned[then].Task = found[now].Task
	return planned
}

// Positions returns the planned tasks with the IDs that a check has found for them, as far as their
// titles tell. These differ if a plan lacks its order, and the recipe has a loop over a map, or if an earlier
// build has numbered the handlers. Tasks with one title are paired in order, as [plan.Plan.Compare] does.
func Positions(planned, found []plan.Task) []plan.Task {
	type name struct{ host, stage, title string }
	idsOf := func(tasks []plan.Task) map[name][]string {
		ids := map[name][]string{}
		for _, t := range tasks {
			n := name{t.Host, t.Stage, t.Task}
			ids[n] = append(ids[n], t.ID)
		}
		return ids
	}
	then, now := idsOf(planned), idsOf(found)
	planned = slices.Clone(planned)
	seen := map[name]int{}
	for i, t := range planned {
		n := name{t.Host, t.Stage, t.Task}
		if t.ID != "" && len(then[n]) == len(now[n]) {
			planned[i].ID = now[n][seen[n]]
		}
		seen[n]++
	}
	return planned
}
