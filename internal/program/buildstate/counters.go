package buildstate

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// maxCounterLength is in characters. A Unix time is longer.
const maxCounterLength = 9

// counter finds a line with a short word that rises with each build, or falls. That is never certain to do harm,
// since the word may only have to be unique.
func (c Comparison) counter() (*Difference, error) {
	var suspects []Line
	directions := map[string]int{}
	for _, l := range c.Second {
		old, direction := replacementOf(c.First.find(l), l)
		if direction != 0 && len(old) <= maxCounterLength {
			suspects = append(suspects, l)
			directions[l.key()] = direction
		}
	}
	if len(suspects) == 0 {
		return nil, nil
	}
	if c.Strict == nil || !c.Strict() {
		return c.likelyCounter(suspects), nil
	}
	const builds = 8 // ten random values are in order once in 1.8 million times
	left, _, _, err := c.follow(suspects, builds, func(then, now Line) bool {
		_, direction := replacementOf(then, now)
		return direction != 0 && direction == directions[now.key()]
	})
	if len(left) == 0 {
		return nil, err
	}
	return &Difference{Line: left[0], Symptom: Counts}, nil
}

// likelyCounter needs no further build. It looks for numbers that go on where those of the first build have ended,
// in one line or in all of them together.
func (c Comparison) likelyCounter(suspects []Line) *Difference {
	if c.MayBeEdited || c.Unfinished {
		return nil
	}
	clock := stepid.NewClock(time.Now().Add(-10*time.Minute), time.Now()) // the first build may precede a prompt
	var allOld, allNew []int
	var found *Difference
	for _, l := range suspects {
		old, now := replacedNumbers(c.First.find(l), l, clock)
		if found == nil && continues(old, now) {
			found = &Difference{Line: l, Symptom: SeemsToCount}
		}
		allOld, allNew = append(allOld, old...), append(allNew, now...)
	}
	switch {
	case slices.Equal(distinct(allOld), distinct(allNew)): // a loop over a map has only moved them
		return nil
	case found == nil && continues(allOld, allNew):
		return &Difference{Line: suspects[0], Symptom: SeemsToCount}
	}
	return found
}

// continues reports whether two sets of numbers are the halves of one series with equal steps. That is true of any
// two single numbers, so a single one has to rise by 1, 10, 100 or 1,000.
func continues(old, now []int) bool {
	old, now = distinct(old), distinct(now)
	if len(old) == 0 || len(old) != len(now) {
		return false
	}
	if len(old) == 1 {
		return slices.Contains([]int{1, 10, 100, 1000}, now[0]-old[0])
	}
	if now[0] < old[0] {
		old, now = now, old
	}
	series := slices.Concat(old, now)
	step := series[1] - series[0]
	for i := 1; i < len(series); i++ {
		if series[i]-series[i-1] != step {
			return false
		}
	}
	return true
}

func distinct(numbers []int) []int { return slices.Compact(slices.Sorted(slices.Values(numbers))) }

// replacedNumbers returns the numbers at the ends of the words that a line has lost and gained, on all hosts.
func replacedNumbers(then, now Line, clock stepid.Clock) (lost, gained []int) {
	for host, texts := range now.Texts {
		if clock.Explains(strings.Join(then.Texts[host], " "), strings.Join(texts, " ")) {
			continue
		}
		lostWords, gainedWords := replacedWords(then, now, host)
		lost, gained = append(lost, numbersIn(lostWords)...), append(gained, numbersIn(gainedWords)...)
	}
	return lost, gained
}

func numbersIn(words []string) (numbers []int) {
	for _, word := range words {
		n, err := strconv.Atoi(strings.TrimLeftFunc(word, unicode.IsLetter))
		if err == nil && len(word) <= maxCounterLength {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// replacementOf looks at the first host on which some words have replaced others. It returns the least old word, and
// whether the least new one is greater (+1) or less (-1). Direction is 0 if no word has been replaced.
func replacementOf(then, now Line) (old string, direction int) {
	if then.Steps != now.Steps {
		return "", 0
	}
	for _, host := range slices.Sorted(maps.Keys(now.Texts)) {
		lost, gained := replacedWords(then, now, host)
		if len(lost) > 0 && len(gained) > 0 {
			old = slices.MinFunc(lost, compareWords)
			return old, compareWords(slices.MinFunc(gained, compareWords), old)
		}
	}
	return "", 0
}

// replacedWords leaves out the present time.
func replacedWords(then, now Line, host string) (lost, gained []string) {
	before, after := withoutCommon(then.Texts[host], now.Texts[host])
	for word, n := range after.WithoutSlowParts().ChangedWords(before.WithoutSlowParts()) {
		if n < 0 {
			lost = append(lost, word)
		}
		if n > 0 {
			gained = append(gained, word)
		}
	}
	return lost, gained
}

// compareWords orders the numbers of any base by their value.
func compareWords(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }
