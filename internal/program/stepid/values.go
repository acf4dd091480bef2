package stepid

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Values is a set of the data in some steps, each with the step's description.
type Values map[datum]string

type datum struct {
	host, line, text string
	sum              bool // of all fields
	detail           bool // see [Detailed]
}

// Add takes each field apart, and also without times, so that one that follows the clock hides no other.
// Since is about when the first build was made.
func (v Values) Add(steps []Step, since time.Time) {
	clock := minutes(since)
	for _, s := range steps {
		if s.Hidden != nil {
			s.Content = s.Hidden()
		}
		description := s.Describe()
		content := s.rewritten(clock.Replace)
		for _, text := range slices.Concat(content.Texts, s.Timeless().rewritten(clock.Replace).Texts) {
			v[datum{host: s.Host, line: s.Line, text: text}] = description
		}
		v[datum{host: s.Host, line: s.Line, text: content.Sum(), sum: true}] = description
	}
}

// Without returns the values that other lacks.
func (v Values) Without(other Values) Values {
	left := maps.Clone(v)
	maps.DeleteFunc(left, func(key datum, _ string) bool { return other[key] != "" })
	return left
}

// Within returns the values that other has too.
func (v Values) Within(other Values) Values { return v.Without(v.Without(other)) }

// With returns the values of both.
func (v Values) With(other Values) Values {
	both := Values{}
	maps.Copy(both, v)
	maps.Copy(both, other)
	return both
}

// FromLinesOf returns the values of the lines that also have some in other, for the same host.
func (v Values) FromLinesOf(other Values) Values {
	lines := other.lines()
	left := maps.Clone(v)
	maps.DeleteFunc(left, func(key datum, _ string) bool { return !lines[[2]string{key.host, key.line}] })
	return left
}

// OnLines returns the steps whose lines have values, for the same host.
func (v Values) OnLines(steps []Step) []Step {
	lines := v.lines()
	return slices.DeleteFunc(slices.Clone(steps), func(s Step) bool { return !lines[[2]string{s.Host, s.Line}] })
}

func (v Values) lines() map[[2]string]bool {
	lines := map[[2]string]bool{}
	for key := range v {
		lines[[2]string{key.host, key.line}] = true
	}
	return lines
}

// OutsideLinesOf returns the values that FromLinesOf leaves out.
func (v Values) OutsideLinesOf(other Values) Values { return v.Without(v.FromLinesOf(other)) }

// Step describes one of the steps. There must be one.
func (v Values) Step() string { return slices.Min(slices.Collect(maps.Values(v))) }

// minutes removes the minutes that the clock has shown lately, since they outlast [Confirmations].
func minutes(since time.Time) *strings.Replacer {
	var pairs []string
	for t := since.Add(-time.Minute).Truncate(time.Minute); t.Before(time.Now().Add(time.Minute)); t = t.Add(time.Minute) {
		for _, layout := range []string{"15:04", "200601021504", "20060102-1504", "20060102_1504", "20060102T1504"} {
			pairs = append(pairs, t.Format(layout), " ", t.UTC().Format(layout), " ")
		}
	}
	return strings.NewReplacer(pairs...)
}

// Confirmations yields each time that a recipe is to be built again, for more than a second. A difference
// that comes from the clock, a random value or the order of a map does not last that long.
func Confirmations(ctx context.Context) iter.Seq[int] {
	return func(yield func(int) bool) {
		end := time.Now().Add(5 * time.Second) // if builds are slow
		for n, more := 0, true; more && n < 100 && time.Now().Before(end) && ctx.Err() == nil; n++ {
			time.Sleep(11 * time.Millisecond)
			more = yield(n)
		}
	}
}

var lettersOrDigits = lazyregexp.New(`\pL+|\d+`)

// NewWords returns the words of the values that their lines do not have in old.
func (v Values) NewWords(old Values) map[string]bool {
	added, had := map[string]bool{}, old.FromLinesOf(v).wordCounts()
	for word, n := range v.wordCounts() {
		if n > had[word] {
			added[word.text] = true
		}
	}
	return added
}

// wordCounts returns how often each word is in one value of its line, at most.
func (v Values) wordCounts() map[datum]int {
	most := map[datum]int{}
	for value := range v {
		if value.sum {
			continue
		}
		counts := map[string]int{}
		for _, word := range lettersOrDigits().FindAllString(value.text, -1) {
			counts[word]++
			key := datum{host: value.host, line: value.line, text: word}
			most[key] = max(most[key], counts[word])
		}
	}
	return most
}
