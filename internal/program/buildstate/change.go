package buildstate

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// change is how a line differs in a later build.
type change struct {
	steps                  int
	gainsWords, losesWords bool
	hasNewWords            bool // that it did not have at all
}

func (c change) isNone() bool { return c == change{} }
func (c change) isLoss() bool { return c.steps < 0 || c.steps == 0 && c.losesWords && !c.gainsWords }
func (c change) onlyGains() bool {
	return c.steps >= 0 && !c.losesWords && (c.steps > 0 || c.gainsWords)
}

// changeOf compares the words of only one host, since splitting the files of all would slow down a run.
func changeOf(then, now Line) change {
	c := change{steps: now.Steps - then.Steps}
	host, growth := mostChanged(then, now)
	before, after := withoutCommon(then.Texts[host], now.Texts[host])
	had := before.ChangedWords(stepid.Content{})
	for word, n := range after.ChangedWords(before) {
		c.gainsWords = c.gainsWords || n > 0
		c.losesWords = c.losesWords || n < 0
		c.hasNewWords = c.hasNewWords || n > 0 && had[word] == 0
	}
	hasMoved := c.gainsWords && growth <= 0 || c.losesWords && growth >= 0 // to or from other hosts
	if hasMoved {
		c.gainsWords, c.losesWords = true, true
	}
	return c
}

// mostChanged returns the host of both builds whose texts differ most in length, or "" if there is none. Growth is
// the number of bytes that all hosts have gained.
func mostChanged(then, now Line) (host string, growth int) {
	most := -1
	for _, name := range slices.Sorted(maps.Keys(then.Texts)) {
		texts, inBoth := now.Texts[name]
		gained := length(texts) - length(then.Texts[name])
		if inBoth && max(gained, -gained) > most {
			host, most = name, max(gained, -gained)
		}
	}
	for _, texts := range now.Texts {
		growth += length(texts)
	}
	for _, texts := range then.Texts {
		growth -= length(texts)
	}
	return host, growth
}

func length(texts []string) (bytes int) {
	for _, text := range texts {
		bytes += len(text)
	}
	return bytes
}

// withoutCommon saves splitting the files of a loop whose order has changed.
func withoutCommon(a, b []string) (restOfA, restOfB stepid.Content) {
	if slices.Equal(a, b) {
		return restOfA, restOfB
	}
	counts := map[string]int{}
	for _, text := range a {
		counts[text]++
	}
	for _, text := range b {
		counts[text]--
	}
	for text, n := range counts {
		restOfA.Texts = append(restOfA.Texts, slices.Repeat([]string{text}, max(n, 0))...)
		restOfB.Texts = append(restOfB.Texts, slices.Repeat([]string{text}, max(-n, 0))...)
	}
	return restOfA, restOfB
}
