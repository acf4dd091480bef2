package pausedbuild

import "github.com/hrun-dev/hrun/internal/program/stepid"

// Stages are those that a build has added so far.
type Stages struct {
	Names []string
	Steps func(stage int) []stepid.Step
}

// Matcher reports whether a build is to pause after the last of some stages.
type Matcher func(Stages) bool

// Matchers returns the ways to recognize the last stage in another build, the best first: by its work, since a
// loop over a map may move it; by its name, since its work may be random or filtered; and by its position.
func (s Stages) Matchers() []Matcher {
	return []Matcher{
		s.matcher(Stages.sum),
		s.matcher(func(s Stages, i int) string { return s.Names[i] }),
		s.matcher(func(Stages, int) string { return "" }),
	}
}

// MatcherFor returns the best of the matchers that finds a stage in a sample build, or else the first.
func (s Stages) MatcherFor(sample Stages) Matcher {
	all := s.Matchers()
	for _, match := range all {
		for i := range sample.Names {
			if match(Stages{sample.Names[:i+1], sample.Steps}) {
				return match
			}
		}
	}
	return all[0]
}

func (s Stages) sum(stage int) string {
	var sums []string
	for _, step := range s.Steps(stage) {
		sums = append(sums, step.Host+step.Timeless().Sum())
	}
	return stepid.SumOfSet(sums)
}

// matcher tells stages with the same ID apart by their order.
func (s Stages) matcher(id func(Stages, int) string) Matcher {
	wanted := id(s, len(s.Names)-1)
	count := func(in Stages) (n int) {
		for i := range in.Names {
			if id(in, i) == wanted {
				n++
			}
		}
		return n
	}
	number := count(s)
	return func(other Stages) bool { return id(other, len(other.Names)-1) == wanted && count(other) == number }
}
