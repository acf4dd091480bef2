package stepid

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Reference is what a run should have done, when no further builds can confirm a difference.
type Reference struct {
	Wanted []Step
	Sample []Step // of another build with the inputs of the run; it shows which words are random
	Reads  bool   // the wanted build may have read the content of a changed file
	Clock  Clock
}

// Outdated returns the differing steps of the run, and then the wanted ones. A small random value may be
// the same in the run and the sample, so content counts only if there is some sign of a file.
func (r Reference) Outdated(ran []Step) []Step {
	differing := slices.Concat(Except(ran, r.Wanted), Except(r.Wanted, ran))
	ofRun, ofSample, ofWanted := byLine(ran), byLine(r.Sample), byLine(r.Wanted)
	outdated := map[string]bool{}
	for line := range byLine(differing) {
		outdated[line] = r.differs(ofRun[line], ofSample[line], ofWanted[line])
	}
	return slices.DeleteFunc(differing, func(s Step) bool { return !outdated[s.Line] })
}

func byLine(steps []Step) map[string][]Step {
	all := map[string][]Step{}
	for _, s := range steps {
		all[s.Line] = append(all[s.Line], s)
	}
	return all
}

// differs takes the steps of one line.
func (r Reference) differs(ran, sample, wanted []Step) bool {
	if len(wanted) != len(ran) && len(wanted) != len(sample) {
		return true
	}
	inSource := len(ran) > 0 && ran[0].FileUse.InSource != nil && ran[0].FileUse.InSource(r.Reads)
	if !inSource && !r.Reads {
		return false
	}
	strict := inSource && r.Reads
	inRun, inSample, inWanted := r.count(ran, strict), r.count(sample, strict), r.count(wanted, strict)
	if maps.Equal(inRun, inSample) {
		return !maps.Equal(inRun, inWanted)
	}
	for part, n := range inRun {
		isSign := len(SplitWords(part.text)) == 0 // two random texts often share one
		if strict && !isSign && min(n, inSample[part]) > inWanted[part] {
			return true
		}
	}
	return false
}

// count returns the words and signs of some steps, and the lengths of their texts. A strict count also
// depends on the order of the words, and on any time that the clock has not shown during the run.
func (r Reference) count(steps []Step, strict bool) map[datum]int {
	counts := map[datum]int{}
	for _, s := range steps {
		if !strict {
			s.Content = s.Timeless()
		}
		for _, text := range s.Texts {
			for _, part := range r.partsOf(text, strict) {
				counts[datum{host: s.Host, text: part}]++
			}
		}
	}
	return counts
}

func (r Reference) partsOf(text string, strict bool) []string {
	if !utf8.ValidString(text) {
		return []string{Sum(text)}
	}
	text = r.Clock.remove(text)
	fields := strings.FieldsFunc(text, func(c rune) bool { return unicode.IsSpace(c) || strings.ContainsRune(`,;&"`, c) })
	parts := append(wordOrSign().FindAllString(text, -1), fmt.Sprint(len(fields), " fields"))
	if strict {
		parts = slices.Concat(parts, fields, []string{text})
	}
	return parts
}
