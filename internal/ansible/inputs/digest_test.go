package inputs_test

import (
	"maps"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
)

const (
	readsFile     = `command: "echo {{ lookup('file', 'build.txt') }}"`
	readsPassword = `command: "echo {{ lookup('password', 'build.txt length=8') }}"`
)

func summarize(t *testing.T, r *inputs.Run) inputs.Summary {
	t.Helper()
	s, err := r.Summarize()
	must(t, err)
	return s
}

// The two runs of each case are in different directories.
func TestDigestCoversWhatTheRunMayUse(t *testing.T) {
	for name, c := range map[string]struct {
		tasks, file, text string
		counts            bool
	}{
		"unrelated file":         {"ping: ", "build.txt", "new", false},
		"conventional directory": {"ping: ", "templates/a.j2", "new", true},
		"clutter":                {"ping: ", "templates/.git/HEAD", "new", false},
		"variable":               {"ping: ", "hosts", "web a=1", true},
		"login":                  {"ping: ", "hosts", "web ansible_user=me", false},
		"group":                  {"ping: ", "hosts", "[front]\nweb", true},
		"source":                 {"copy: {src: build.txt, dest: /x}", "build.txt", "new", true},
		"remote source":          {"copy: {src: build.txt, dest: /x, remote_src: true}", "build.txt", "new", false},
		"script":                 {"script: build.txt -v", "build.txt", "new", true},
		"partly computed name":   {"template: {src: 'conf/{{ a }}.j2', dest: /x}", "conf/b.j2", "new", true},
		"computed name":          {"copy: {src: '{{ a }}', dest: /x}", "build.txt", "new", false},
		"source in a role":       {"include_role: {name: app}", "roles/app/build.txt", "new", true},
		"shadowed by a role":     {"include_role: {name: app}", "build.txt", "new", false},
		"unused role":            {"ping: ", "roles/app/files/a", "new", false},
		"computed role":          {"include_role: {name: '{{ a }}'}", "roles/app/files/a", "new", true},
		"lookup":                 {readsFile, "build.txt", "new", true},
		"lookup and local work":  {readsFile + ", {command: make, delegate_to: localhost}", "build.txt", "new", false},
	} {
		before := summarize(t, newRun(t, c.tasks, nil))
		after := summarize(t, newRun(t, c.tasks, files{c.file: c.text}))
		if differs := before.Digest != after.Digest; differs != c.counts {
			t.Errorf("%s: the digest differs: %t", name, differs)
		}
	}
}

func TestDigestCoversWhatHasNoFile(t *testing.T) {
	for name, change := range map[string]func(*inputs.Run){
		"flag":       func(r *inputs.Run) { r.ForceHandlers = true },
		"setting":    func(r *inputs.Run) { r.Settings.Managed = "ours" },
		"task in Go": func(r *inputs.Run) { r.Plays[0].FromGo = maps.All(map[string]string{"the task a": "1"}) },
	} {
		r := newRun(t, "ping: ", nil)
		before := summarize(t, r)
		change(r)
		if summarize(t, r).Digest == before.Digest {
			t.Errorf("%s: the digest is the same", name)
		}
	}
}

func TestOnlySeveralQueuesMustAgreeOnAPassword(t *testing.T) {
	a := newRun(t, readsPassword, nil)
	b := newRun(t, readsPassword, files{"build.txt": "new"})
	for _, several := range []bool{false, true} {
		a.Several = several
		b.Several = several
		if differs := summarize(t, a).Digest != summarize(t, b).Digest; differs != several {
			t.Errorf("several queues: %t, but the digest differs: %t", several, differs)
		}
	}
}

func TestSummarySaysWhatTasksMayDo(t *testing.T) {
	type flags struct{ hostVars, writes, produces bool }
	for tasks, want := range map[string]flags{
		"command: make":                      {},
		"debug: {var: hostvars}":             {hostVars: true},
		"{debug: , delegate_to: localhost}":  {},
		"{command: make, connection: local}": {writes: true, produces: true},
		"fetch: {src: /x, dest: out}":        {writes: true, produces: true},
		"include_tasks: '{{ a }}'":           {writes: true},
		"include_role: {name: '{{ a }}'}":    {hostVars: true, writes: true},
	} {
		s := summarize(t, newRun(t, tasks, nil))
		if got := (flags{s.HostVars, s.Writes, s.Produces}); got != want {
			t.Errorf("%s: got %+v, want %+v", tasks, got, want)
		}
	}
}
