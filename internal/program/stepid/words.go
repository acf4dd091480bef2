package stepid

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/stable"
)

// longText is the size in bytes beyond which a text is not searched for times and random values.
const longText = 16 << 10

var (
	// clockLike matches a time of day, a monotonic reading, or digits that may be a date or a Unix time.
	clockLike  = lazyregexp.New(`\d\d:\d\d:\d\d(\.\d+)?|m=\+[\d.]+|\d{8,}([-_T.]\d+)*`)
	randomLike = lazyregexp.New(`[[:alnum:]]{16,}|[[:xdigit:]]{8,}|\d{5,}`)
	minuteLike = lazyregexp.New(`(^|[^:\d])\d?\d:\d\d$|^\d{4}-?\d\d-?\d\d\D?\d\d\D?\d\d$`)
	number     = lazyregexp.New(`\d+([-:._T]\d+)*`)
)

// isClock reports whether a match of clockLike may be from time.Now, and so is not, say, the number of a migration.
func isClock(match string) bool {
	if strings.ContainsAny(match, ":=") {
		return true
	}
	near := func(t time.Time) bool { return time.Since(t).Abs() < 48*time.Hour }
	day, _ := time.Parse("20060102", match[:8]) // a failure gives a time long ago
	seconds, _ := strconv.ParseInt(match[:min(10, len(match))], 10, 64)
	return near(day) || near(time.Unix(seconds, 0))
}

// tickOf returns how often a value changes if it looks like the present time, or else 0.
func tickOf(value string) time.Duration {
	if !unicode.IsDigit(rune(value[0])) {
		return 0
	}
	digits := strings.Join(SplitWords(value), "")
	for _, t := range []time.Time{time.Now(), time.Now().Add(-time.Minute)} {
		switch {
		case minuteLike().MatchString(value) && strings.HasSuffix(value, t.Format("04")):
			return time.Minute
		case strings.Contains(digits, t.Format("1504")), strings.Contains(digits, t.UTC().Format("1504")):
			return time.Second
		}
	}
	if textOf(value).HasTime() {
		return time.Second
	}
	return 0
}

// hasPresentHour reports whether a time without seconds has the present hour, and not just the minute.
func hasPresentHour(value string) bool {
	digits := strings.Join(SplitWords(value), "")
	now := time.Now()
	return slices.ContainsFunc([]time.Time{now, now.UTC(), now.Add(-time.Minute), now.UTC().Add(-time.Minute)}, func(t time.Time) bool {
		return strings.HasSuffix(digits, t.Format("1504")) || value == t.Format("3:04")
	})
}

func isPresent(value string) bool { return tickOf(value) > 0 }

func (c Content) rewritten(rewrite func(string) string) Content {
	c.Texts = slices.Clone(c.Texts)
	for i, text := range c.Texts {
		if len(text) <= longText {
			c.Texts[i] = rewrite(text)
		}
	}
	return c
}

// Timeless returns the content without what looks like the present time.
func (c Content) Timeless() Content {
	return c.rewritten(func(text string) string {
		if !strings.ContainsAny(text, "0123456789") {
			return text
		}
		return clockLike().ReplaceAllStringFunc(text, func(match string) string {
			if isClock(match) {
				return " "
			}
			return match
		})
	})
}

// HasTime reports whether the content seems to hold the present time.
func (c Content) HasTime() bool { return !slices.Equal(c.Texts, c.Timeless().Texts) }

// shape also leaves out what may be random.
func (c Content) shape() Content {
	return c.Timeless().rewritten(func(text string) string { return randomLike().ReplaceAllString(text, " ") })
}

// ChangedWords returns how much more often each word occurs than in an older content. It leaves out the present time.
func (c Content) ChangedWords(old Content) map[string]int {
	counts := map[string]int{}
	for _, word := range SplitWords(strings.Join(c.Timeless().Texts, " ")) {
		counts[word]++
	}
	for _, word := range SplitWords(strings.Join(old.Timeless().Texts, " ")) {
		counts[word]--
	}
	return counts
}

// SplitWords returns the runs of letters and digits in a text. Markers are named after some of them, so a
// character that only a later release of Go knows counts as neither.
func SplitWords(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) || stable.IsNewer(r) })
}

// words returns those of all texts, in order.
func (c Content) words() (all []string) {
	for _, text := range c.Texts {
		all = append(all, SplitWords(text)...)
	}
	return all
}

// values is like words, but a number such as "12:30:05" stays whole, so that its parts equal nothing by chance.
func (c Content) values() (all []string) {
	const significant = 6 // characters, from which a number also counts inside a word
	for _, text := range c.Texts {
		rest := number().ReplaceAllStringFunc(text, func(match string) string {
			if len(match) < significant && !strings.ContainsAny(match, ":.") {
				return match
			}
			all = append(all, match)
			return "0"
		})
		all = append(all, SplitWords(rest)...)
	}
	return all
}

// Closest returns the index of the candidate that is most like c. The preferred one wins a tie.
func (c Content) Closest(candidates []Content, preferred int) int {
	equal := func(other Content) bool { return slices.Equal(c.Texts, other.Texts) }
	if equal(candidates[preferred]) {
		return preferred
	}
	if i := slices.IndexFunc(candidates, equal); i >= 0 && !c.HasTime() {
		return i
	}
	own := c.shape().words()
	scores := make([]int, len(candidates))
	for i, candidate := range candidates {
		scores[i] = agreement(own, candidate.shape().words())
		if slices.Equal(c.Timeless().Texts, candidate.Timeless().Texts) {
			scores[i]++
		}
	}
	best := slices.Max(scores)
	if scores[preferred] == best {
		return preferred
	}
	return slices.Index(scores, best)
}

// agreement counts the equal words in equal places, from both ends.
func agreement(a, b []string) (n int) {
	for i := range min(len(a), len(b)) {
		if a[i] == b[i] {
			n++
		}
		if a[len(a)-1-i] == b[len(b)-1-i] {
			n++
		}
	}
	return n
}
