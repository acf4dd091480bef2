package runner_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// holder returns a task that is in sync if exactly one host holds the address, and records their
// answers.
func (l *lab) holder(source sh.Script, said *string) recipes.Deferred {
	return recipes.Deferred{Name: "one holder", From: l.host, Source: source, Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
		*said = ""
		holders := 0
		for _, a := range answers {
			word := strings.TrimSpace(a.Printed)
			if a.Err != nil {
				word = a.Err.Error()
			}
			if a.Unasked {
				word += " (unasked)"
			}
			*said += a.Host + ": " + word + "\n"
			if word == "holds" {
				holders++
			}
		}
		if holders != 1 {
			return recipes.Resolved{}, fmt.Errorf("%d hosts hold it", holders)
		}
		return recipes.Resolved{Task: cell{Path: l.path("a", "x"), Want: "absent"}}, nil
	}}
}

// each prints a word of the host that the shell is one of.
func (l *lab) each() sh.Script {
	return `h=${hrun_state##*-}; cat ` + sh.Word(l.dir) + `/"$h"/address`
}

func TestTaskIsMadeOfWhatSeveralHostsSay(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b", "c")
	l.write("a", "address", "no\n")
	l.write("b", "address", "holds\n")
	for _, survey := range []bool{false, true} {
		var said string
		st := (&recipes.Play{}).Stage("s", l.host[:1], recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(l.holder(l.each(), &said))
			return nil
		}))
		st.SetReadOnly(survey)
		rec, _, err := l.run(false, st)
		want := "a: no\nb: holds\nc: asking c: probe exited with status 1: cat: "
		if err != nil || rec.results() != "one holder=ok" || !strings.HasPrefix(said, want) {
			t.Errorf("survey %v: %v %s: %s", survey, err, rec.results(), said)
		}
		rec = &record{}
		opts := runner.Options{Dialers: via(holes{"b": true, "c": true}), Reporter: rec, Limit: "!c"}
		_, err = l.apply(t.Context(), opts, playOf(st))
		want = "a: no\nb: asking b: no route\nc: asking c: it is outside the limit, and unreachable: no route (unasked)\n"
		if err == nil || rec.results() != "one holder=failed" || said != want {
			t.Errorf("survey %v: %v %s: %s", survey, err, rec.results(), said)
		}
	}
}

// Several hosts are asked at once.
func TestHostsAreAskedAtOnce(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b", "c")
	meet := sh.Word(l.path("a", "met")) // each waits until all have come
	var said string
	st := (&recipes.Play{}).Stage("s", l.host[:1], recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(l.holder("echo x >>"+meet+"; n=0; until [ $(wc -l <"+meet+") -ge 3 ]; do sleep 0.05; n=$((n+1)); [ $n -lt 600 ] || exit 1; done; [ \"${hrun_state##*-}\" != c ] || echo holds", &said))
		return nil
	}))
	if _, _, err := l.run(false, st); err != nil || said != "a: \nb: \nc: holds\n" {
		t.Errorf("%v: %s", err, said)
	}
}

// A source that several tasks of a read-only stage share is queried once.
func TestSharedSourceIsAskedOnce(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	count := l.path("b", "count")
	source := sh.Script("echo x >>" + sh.Word(count) + "; [ \"${hrun_state##*-}\" != b ] || echo holds")
	var first, second, other string
	st := (&recipes.Play{}).Stage("s", l.host[:1], recipes.RoleFunc(func(h *recipes.Host) error {
		for name, late := range map[string]recipes.Deferred{"one": l.holder(source, &first), "two": l.holder("exit 3", &other), "three": l.holder(source, &second)} {
			late.Name = name
			h.Do(late)
		}
		return nil
	}))
	st.SetReadOnly(true)
	rec, _, err := l.run(false, st)
	if err == nil || first != "a: \nb: holds\n" || second != first || !strings.HasPrefix(other, "a: asking a: probe exited with status 3") {
		t.Errorf("%v %s: %q, %q, %q", err, rec.results(), first, other, second)
	}
	if lines := l.read("b", "count"); lines != "x\nx\n" { // by a and by b
		t.Errorf("it was asked %q", lines)
	}
}

// In check, each of the hosts may come to say something else.
func TestWhatSeveralHostsSayIsNotTrustedInCheck(t *testing.T) {
	t.Parallel()
	for i := range 3 {
		l := newLab(t, "a", "b", "c")
		for _, h := range l.host {
			l.write(h.Name, "address", map[bool]string{true: "holds\n"}[h.Name == "b"])
		}
		var said string
		p := &recipes.Play{}
		p.Stage("work", l.host[i:i+1], recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(cell{Path: l.path(h.Name, "y"), Want: "1"})
			return nil
		}))
		p.Stage("s", l.host[:1], recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(l.holder(l.each(), &said))
			return nil
		})).SetReadOnly(true)
		rec, _, err := l.run(true, p.Stages...)
		why := "output from " + l.host[i].Name + ", which has pending changes"
		if e := rec.find("one holder"); err != nil || e.Result != "waiting" || !strings.Contains(e.Err.Error(), why) {
			t.Errorf("%v %+v", err, e)
		}
	}
}

// A host that only answers, and was lost, is dialed again for the next query.
func TestHostThatAnswersIsReachedAnew(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	once := sh.Word(l.path("b", "once"))
	var said string
	late := l.holder("if [ \"${hrun_state##*-}\" = b ] && [ ! -e "+once+" ]; then : >"+once+"; kill -9 $$; fi; [ \"${hrun_state##*-}\" != b ] || echo holds", &said)
	late.From = []inventory.Host{l.host[1]}
	st := (&recipes.Play{}).Stage("s", l.host[:1], recipes.RoleFunc(func(h *recipes.Host) error {
		h.Task(late).Retry(2, time.Millisecond)
		return nil
	}))
	st.SetReadOnly(true)
	if rec, _, err := l.run(false, st); err != nil || rec.find("one holder").Tries != 2 {
		t.Errorf("%v: %s: %s", err, rec.results(), said)
	}
}

func TestMistakesOfLateTasks(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	good := recipes.Deferred{Name: "late", From: l.host, Source: "true", Make: unmade}
	if err := good.Validate(); err != nil {
		t.Error(err)
	}
	for want, late := range map[string]recipes.Deferred{
		"needs Name, From":              {Name: "late", Source: "true", Make: unmade},
		`unnamed or duplicate host ""`:  {Name: "late", From: []inventory.Host{{}}, Source: "true", Make: unmade},
		`unnamed or duplicate host "a"`: {Name: "late", From: []inventory.Host{l.host[0], l.host[0]}, Source: "true", Make: unmade},
	} {
		if err := late.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}
