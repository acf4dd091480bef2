package plan

import (
	"strings"
	"testing"
)

func TestRefusalShowsTheLinesThatDiffer(t *testing.T) {
	const shared = "1\n2\n3\n4\n5\n"
	content := func(was, want string) *Task {
		return &Task{Result: "planned", Digest: "d", Steps: []Step{{"content", was, want}, {"mode", "600", "644"}}}
	}
	private := func(want string) *Task {
		task := content("", want)
		task.private = []int{0}
		return task
	}
	for name, c := range map[string]struct {
		then, now *Task
		want      string
	}{
		"a late line":    {content("", shared+"a\n"), content("x\n", shared+"b\n"), "planned: content +a|needed:  content -x|needed:  content +b"},
		"only more":      {content("", shared), content("x\n", shared), "needed:  content -x"},
		"ok":             {&Task{Result: "ok"}, content("", "a\n"), "planned: no change|needed:  content +a|needed:  mode: 600 -> 644"},
		"new and hidden": {nil, &Task{Result: "planned", Digest: "d"}, "planned: no such task|needed:  a change that is not shown"},
		"a private file": {private("a\n"), private("b\n"), "needed:  other content or other arguments; the content of a private file is not shown"},
		"the digest":     {content("", shared), content("", shared), "needed:  the same lines, but in other places or with other arguments, such as the path"},
	} {
		got := (&StaleError{Differences: []Difference{{c.then, c.now}}, Underway: true}).Error()
		got = strings.ReplaceAll(got, "\n", "|")
		if got != "not as planned|"+c.want {
			t.Errorf("%s: %s", name, got)
		}
	}

	before := (&StaleError{Differences: []Difference{{content("", shared+"a\n"), content("", shared+"b\n")}}}).Error()
	if !strings.Contains(before, `then: planned; content +"a",`) || !strings.Contains(before, `now:  planned; content +"b",`) {
		t.Error(before)
	}
	long := (&StaleError{Differences: []Difference{{nil, content("", strings.Repeat("a\n", 29))}}, Underway: true}).Error()
	if !strings.HasSuffix(long, "+a\nneeded:  (10 more lines)") {
		t.Error(long)
	}
}
