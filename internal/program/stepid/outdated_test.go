package stepid_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/stepid"
)

func TestOutdated(t *testing.T) {
	steps := func(texts string) (all []stepid.Step) {
		for _, text := range strings.FieldsFunc(texts, func(r rune) bool { return r == '|' }) {
			all = append(all, stepid.Step{Content: stepid.Of(text)})
		}
		return all
	}
	since := time.Date(2100, 3, 31, 9, 59, 30, 0, time.UTC)
	for name, c := range map[string]struct {
		ran, sample, wanted string
		want                bool
	}{
		"other text":             {"v1", "v1", "v2", true},
		"other sign":             {"a<b", "a<b", "a>b", true},
		"other bytes":            {"\xff\xfe", "\xff\xfe", "\xfe\xff", true},
		"a first step":           {"", "", "a", true},
		"a step less":            {"a|b", "b|a", "a", true},
		"beside a random value":  {"v1 kq", "v1 zp", "v2 mw", true},
		"longer, and random":     {"a kq", "a zp", "a b mw", true},
		"random":                 {"v1 kq+x", "v1 zp+y", "v1 mwz", false},
		"order of steps":         {"a|b", "a|b", "b|a", false},
		"order of words":         {"a b", "a b", "b a", false},
		"time":                   {"at 09:59:31", "at 09:59:31", "at 10:00:02", false},
		"time without a colon":   {"r-095931", "r-095931", "r-100002", false},
		"left out before sample": {"a|b", "b", "b", false},
	} {
		got := stepid.Outdated(steps(c.ran), steps(c.sample), steps(c.wanted), stepid.NewClock(since, since.Add(time.Minute)))
		if len(got) > 0 != c.want {
			t.Errorf("%s: %d steps are outdated", name, len(got))
		}
	}
}
