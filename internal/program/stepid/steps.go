package stepid

import "slices"

// Except returns the steps that have no equal among others, on the same host and line.
func Except(steps, others []Step) []Step {
	return slices.DeleteFunc(slices.Clone(steps), among(others))
}

// Common returns the steps that [Except] leaves out.
func Common(steps, others []Step) []Step {
	has := among(others)
	return slices.DeleteFunc(slices.Clone(steps), func(s Step) bool { return !has(s) })
}

func among(steps []Step) func(Step) bool {
	has := map[[3]string]bool{}
	for _, s := range steps {
		has[[...]string{s.Host, s.Line, s.Sum()}] = true
	}
	return func(s Step) bool { return has[[...]string{s.Host, s.Line, s.Sum()}] }
}

// LostTexts returns each text of the old steps that none of the new ones has, apart from their titles.
func LostTexts(old, now []Step) (lost []string) {
	seen := map[string]bool{"": true}
	for _, s := range now {
		for _, text := range s.Texts {
			seen[text] = true
		}
	}
	for _, s := range old {
		for _, text := range s.Texts {
			if !seen[text] && text != s.Title {
				seen[text] = true
				lost = append(lost, text)
			}
		}
	}
	return lost
}
