package stepid_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/stepid"
)

func TestOutdated(t *testing.T) {
	inSource := true
	steps := func(texts string) (all []stepid.Step) {
		for _, text := range strings.FieldsFunc(texts, func(r rune) bool { return r == '|' }) {
			all = append(all, stepid.Step{Content: stepid.Of(text), FileUse: stepid.FileUse{InSource: func(bool) bool { return inSource }}})
		}
		return all
	}
	since := time.Date(2100, 3, 31, 9, 59, 30, 0, time.UTC)
	clock := stepid.NewClock(since, since.Add(time.Minute))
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
		"order of words":         {"a b", "a b", "b a", true},
		"varying order":          {"a b", "b a", "b a", false},
		"filled, and random":     {"key=;kq", "key=;zp", "key=a;mw", true},
		"time":                   {"at 09:59:31", "at 09:59:31", "at 10:00:02", false},
		"time before the run":    {"at 09:59:12", "at 09:59:12", "at 09:59:40", true},
		"truncated time":         {"at 09:59:00", "at 09:59:00", "at 10:00:00", false},
		"time without a colon":   {"r-095931", "r-095931", "r-100002", false},
		"left out before sample": {"a|b", "b", "b", false},
	} {
		got := stepid.Reference{Sample: steps(c.sample), Wanted: steps(c.wanted), Reads: true, Clock: clock}.Outdated(steps(c.ran))
		if len(got) > 0 != c.want {
			t.Errorf("%s: %d steps are outdated", name, len(got))
		}
	}
	inSource = false
	for _, reads := range []bool{false, true} {
		got := stepid.Reference{Sample: steps("1"), Wanted: steps("2"), Reads: reads, Clock: clock}.Outdated(steps("1"))
		if len(got) > 0 != reads {
			t.Errorf("Reads is %v, and %d steps are outdated", reads, len(got))
		}
	}
}
