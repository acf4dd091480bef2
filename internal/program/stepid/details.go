package stepid

import (
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// wordOrSign keeps a time such as "12-30-05" whole, so that its minute does not outlast [Confirmations].
var wordOrSign = lazyregexp.New(`[\pL\d]+([-:._]\d+)*|\S`)

// Detailed returns the values of some steps as [Values.Add] does, but without the times of the clock. It adds the
// details of each text that others lack on that line, so that a random value does not hide another change in its
// text. A long text that several hosts share has details only for the first.
func Detailed(steps, others []Step, clock Clock) Values {
	shared, seen := map[[3]string]bool{}, map[[2]string]string{}
	for _, s := range others {
		for _, text := range s.Texts {
			shared[[...]string{s.Host, s.Line, text}] = true
		}
	}
	v, steps := Values{}, slices.Clone(steps)
	for i, s := range steps {
		steps[i].Texts = slices.Clone(s.Texts)
		for j, text := range s.Texts {
			if shared[[...]string{s.Host, s.Line, text}] {
				continue
			}
			key := [2]string{s.Line, text}
			timeless, known := seen[key]
			if !known {
				timeless = clock.remove(text)
				seen[key] = timeless
			}
			steps[i].Texts[j] = timeless
			if !known || len(text) <= longText {
				v.addDetails(s, timeless)
			}
		}
	}
	v.Add(steps, clock.since)
	return v
}

// addDetails adds what does not depend on the order of a text: each occurrence of a word, and the number of items.
func (v Values) addDetails(s Step, text string) {
	description := s.Describe()
	add := func(detail string) { v[datum{host: s.Host, line: s.Line, text: detail, detail: true}] = description }
	if len(text) > longText && !utf8.ValidString(text) {
		add(text)
		return
	}
	add(itemsIn(text))
	count := map[string]int{}
	for _, word := range wordOrSign().FindAllString(text, -1) {
		count[word]++
		add(word + " " + strconv.Itoa(count[word]))
	}
}

// HasDetails reports whether a difference of [Detailed] values has more than the order of a map can explain.
func (v Values) HasDetails() bool {
	for key := range v {
		if key.detail {
			return true
		}
	}
	return false
}
