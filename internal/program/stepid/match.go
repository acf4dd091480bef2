package stepid

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// Step is a task or a handler of one build.
type Step struct {
	Host, Stage, Title string
	Line               string // that has added it
	YAMLLine           string // the user's line for a task in YAML, whose Line is in hrun
	Name               string // of its result; may be empty
	Calls              string // covers those that have led to Line; empty unless parameters differ between hosts
	Content

	StageNumber int      // from 1, before any filter
	Tags        string   // with those of its stage: a filter may have left out one of two identical steps
	Follows     []string // the names of the results that lead to it
	Used        bool     // the recipe uses its result in a later stage
	Opaque      bool     // a function makes its work during the run, or holds its content
	BuiltIn     bool     // a recipe of hrun has added it
	Rescues     bool     // it is in Rescue or Rollback
	ForRescue   bool     // it is a handler that only such steps notify
	Late        bool     // it has a function of the user's, which may hold what the build has read
	Rereads     bool     // it is a nested function of Host.After whose source shows a read

	// FollowsResult says that the recipe has got a result, and only then added the step to an earlier stage.
	FollowsResult bool

	// Options covers the options that decide where, as whom and whether it runs, and what it notifies. EditedLate is
	// the last line that has set any option once the recipe had a result; it may be empty.
	Options, EditedLate string

	// Unmatched says that the recipe uses its result, but that it is not known to be a step that has run.
	Unmatched bool

	// Hidden returns what a function of Host.After may add. It is nil for other steps.
	Hidden func() Content

	// Likely returns that as steps. It is nil unless the source shows that the function only adds work.
	Likely func() []Step

	// Added returns what that function adds for the real result, if the facts have it.
	Added func(facts map[string]map[string]string) []Step

	// Made returns the task that a deferred one makes from the answers that it has had in an earlier build,
	// or false. For a task of the user's with a function or a lock, it returns the plan. It is nil for other steps.
	Made func(answers map[any]any) (Content, bool)

	FileUse FileUse

	sums *[4]string // see [Print.Sums]
}

// FileUse tells whether a step may have the content of a local file. The zero value is for one that has none.
type FileUse struct {
	Task     any // nil for a handler, or a function of Host.After
	InSource FileTrace

	// InSourceWithout is like InSource, but ignores the reads of some files. It is nil if InSource is.
	InSourceWithout func(paths map[string]bool) FileTrace

	// Wants says which content the source asks for after a number of stages. It is nil for a handler.
	Wants func(stages int) Version
}

// Version is a state of the local files. If several steps differ, the highest counts.
type Version int

const (
	AnyVersion Version = iota
	NewVersion         // the step is late, and has a file that is read after those stages
	MaybeOld           // the step or its package may depend on a read before them
)

// FileTrace reports whether the source gives a step a value that the build has read from a file. If the build
// was seen to read data, a value from unknown code counts too. Its methods report false for nil.
type FileTrace func(buildReads bool) bool

// ShowsRead reports whether the value is from a call such as os.ReadFile.
func (t FileTrace) ShowsRead() bool { return t != nil && t(false) }

// MayHideRead reports whether the step has a value from unknown code, but none from such a call.
func (t FileTrace) MayHideRead() bool { return t != nil && t(true) && !t(false) }

// Describe names the step, its host and its line.
func (s Step) Describe() string {
	if s.Line == "" {
		return s.Title + " on " + s.Host
	}
	return cmp.Or(s.YAMLLine, s.Line) + ": " + s.Title + " on " + s.Host
}

// sumsOf computes them once, since a build compares its steps again for each result.
func sumsOf(s *Step) [4]string {
	if s.sums == nil {
		kind := Sum(s.Stage, s.Title, s.Line, s.Tags)
		s.sums = &[...]string{kind + s.Sum(), kind + s.Timeless().Sum(), kind + s.shape().Sum(), kind}
	}
	return *s.sums
}

// Print is what a later build needs to recognize a step.
type Print struct {
	Name string

	// Sums go from exact to loose: of the content, without times, without random values, and of no content.
	Sums [4]string

	// Since covers the work since the previous step with the same content, if there is one. That is all
	// that tells such steps apart.
	Since string

	// Places cover [Step.Calls] with the stage's name, and with its number; see [MatchByPlace].
	Places [2]string
}

// Indexes of [Print.Sums].
const (
	exact = iota
	timeless
	_
	anyContent
)

// Prints returns those of the named steps among all that one host has in its stages.
func Prints(stages ...[]Step) (all []Print) {
	var steps []*Step
	for _, stage := range stages {
		for i := range stage {
			steps = append(steps, &stage[i])
		}
	}
	last := map[string]int{}
	for i, s := range steps {
		if s.Name == "" {
			continue
		}
		p := Print{Name: s.Name, Sums: sumsOf(s)}
		if s.Calls != "" {
			p.Places = [...]string{s.Stage + s.Calls, strconv.Itoa(s.StageNumber) + " " + s.Calls}
		}
		if from, repeats := last[p.Sums[timeless]]; repeats {
			var between []string
			for _, other := range steps[from:i] {
				between = append(between, strings.TrimPrefix(sumsOf(other)[timeless], sumsOf(other)[anyContent])) // any line may be the first to add a state
			}
			p.Since = SumOfSet(between)
		}
		last[p.Sums[timeless]] = i
		all = append(all, p)
	}
	return all
}

// Match returns, for each step of a host, the name that it had when it ran, or "" if that is not certain.
func Match(ran, now []Print) []string {
	names := make([]string, len(now))
	settledThen, settledNow := make([]bool, len(ran)), make([]bool, len(now))
	for level := range len(Print{}.Sums) {
		if level == exact && !allFound(ran, now) { // the clock has moved, so equal times mean nothing
			continue
		}
		candidates := grouped(now, settledNow, level)
		for sum, then := range grouped(ran, settledThen, level) {
			found := candidates[sum]
			if len(found) == 0 || level > timeless && len(then)+len(found) > 2 {
				continue
			}
			n := min(len(then), len(found))
			sameOrder := slices.EqualFunc(then[1:n], found[1:n], func(i, j int) bool { return ran[i].Since == now[j].Since })
			for k := range n {
				settledThen[then[k]] = true
				settledNow[found[k]] = true
				if sameOrder {
					names[found[k]] = ran[then[k]].Name
				}
			}
		}
	}
	return names
}

// MatchByPlace completes the names from [Match] for steps that are built with other parameters than those that
// ran, and so may have another title. A place must have only one step left on each side.
func MatchByPlace(ran, now []Print, names []string) {
	for kind := range len(Print{}.Places) {
		taken := map[string]bool{}
		left := map[string][]int{}
		for i, name := range names {
			taken[name] = true
			if name == "" {
				left[now[i].Places[kind]] = append(left[now[i].Places[kind]], i)
			}
		}
		free := map[string][]string{}
		for _, p := range ran {
			if !taken[p.Name] {
				free[p.Places[kind]] = append(free[p.Places[kind]], p.Name)
			}
		}
		for place, steps := range left {
			if place != "" && len(steps) == 1 && len(free[place]) == 1 {
				names[steps[0]] = free[place][0]
			}
		}
	}
}

// grouped returns the indexes of the prints that are not settled, by their sums.
func grouped(prints []Print, settled []bool, level int) map[string][]int {
	groups := map[string][]int{}
	for i, p := range prints {
		if !settled[i] {
			groups[p.Sums[level]] = append(groups[p.Sums[level]], i)
		}
	}
	return groups
}

// allFound reports whether each step that has run is there with exactly its content.
func allFound(ran, now []Print) bool {
	found := map[string]bool{}
	for _, p := range now {
		found[p.Sums[exact]] = true
	}
	return !slices.ContainsFunc(ran, func(p Print) bool { return !found[p.Sums[exact]] })
}
