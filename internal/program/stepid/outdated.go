package stepid

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"
)

// Outdated compares the steps that have run with those that should have, when no further builds can confirm a
// difference. Sample is another build with the inputs of the run, and shows which words are random. The result has
// the differing steps of both, those of the run first. The order of steps and words does not count.
func Outdated(ran, sample, wanted []Step, clock Clock) []Step {
	differing := slices.Concat(Except(ran, wanted), Except(wanted, ran))
	ofRun, ofSample, ofWanted := byLine(ran), byLine(sample), byLine(wanted)
	outdated := map[[2]string]bool{}
	for at := range byLine(differing) {
		outdated[at] = isOutdated(ofRun[at], ofSample[at], ofWanted[at], clock)
	}
	return slices.DeleteFunc(differing, func(s Step) bool { return !outdated[[2]string{s.Host, s.Line}] })
}

func byLine(steps []Step) map[[2]string][]Step {
	all := map[[2]string][]Step{}
	for _, s := range steps {
		at := [2]string{s.Host, s.Line}
		all[at] = append(all[at], s)
	}
	return all
}

// isOutdated takes the steps of one line.
func isOutdated(ran, sample, wanted []Step, clock Clock) bool {
	if len(wanted) != len(ran) && len(wanted) != len(sample) {
		return true
	}
	inRun, inSample, inWanted := countWords(ran, clock), countWords(sample, clock), countWords(wanted, clock)
	if maps.Equal(inRun, inSample) {
		return !maps.Equal(inRun, inWanted)
	}
	for word, n := range inRun {
		isSign := len(wordsOf(word)) == 0 // two random texts often share one
		if !isSign && min(n, inSample[word]) > inWanted[word] {
			return true
		}
	}
	return false
}

// countWords also counts signs, and has a word for the length of each text.
func countWords(steps []Step, clock Clock) map[string]int {
	counts := map[string]int{}
	for _, s := range steps {
		for _, text := range s.Timeless().Texts {
			if !utf8.ValidString(text) {
				counts["binary "+Sum(text)]++
				continue
			}
			text = clock.remove(text)
			counts[fmt.Sprint(len(strings.Fields(text)), " words")]++
			for _, word := range wordOrSign().FindAllString(text, -1) {
				counts[word]++
			}
		}
	}
	return counts
}
