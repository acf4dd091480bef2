package rollback

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// reload stands in for haproxy's. It refuses a file with the word "bad".
type reload string

func (r reload) Do() sh.Script {
	return "cd " + sh.Word(string(r)) + `; if grep -q bad haproxy.cfg; then echo '[ALERT] bad' >&2; exit 1; fi; cp haproxy.cfg loaded`
}

func (reload) Paid() sh.Script { return "" }

type node struct {
	*taskstest.Host
	t *testing.T
	s store
}

func newNode(t *testing.T) node {
	h := taskstest.NewHost(t, "dash", nil)
	h.Shell.Env = append(h.Shell.Env, "hrun_state="+filepath.Join(h.Root, "state"))
	n := node{h, t, store{Dir: h.Root, Files: []string{"certificates/new.pem", "certificates/site.pem", config}, Wanted: "second"}}
	n.run("cd " + sh.Word(h.Root) + ` && mkdir -p certificates "$hrun_state" && echo old | tee haproxy.cfg certificates/site.pem`)
	return n
}

func (n node) run(script sh.Script) string {
	n.t.Helper()
	r := n.Run(script)
	if err := r.Err(); err != nil {
		n.t.Fatal(err)
	}
	return r.Stdout
}

func (n node) apply(task tasks.Task) {
	n.t.Helper()
	if _, r := n.Apply(task); r.Err() != nil {
		n.t.Fatal(r.Err())
	}
}

func (n node) install(body string) {
	n.t.Helper()
	for _, name := range n.s.Files {
		n.apply(keeping{file.Content{Path: filepath.Join(n.Root, name), Body: body + "\n"}, n.s})
	}
}

// has compares new.pem, site.pem and haproxy.cfg, with "-" for a missing file.
func (n node) has(want string, kept bool) {
	n.t.Helper()
	var got []string
	for _, name := range n.s.Files {
		body, err := os.ReadFile(filepath.Join(n.Root, name))
		if err != nil {
			body = []byte("-")
		}
		got = append(got, strings.TrimSpace(string(body)))
	}
	if is := n.Run(n.s.kept()).Status == 0; strings.Join(got, " ") != want || is != kept {
		n.t.Errorf("the files are %q, want %q; previous ones are kept: %v", got, want, is)
	}
}

// decide runs the rolling update that follows the reload.
func (n node) decide(answers ...recipes.Answer) {
	n.t.Helper()
	made, err := Guard{Revive: ":"}.decision(n.s, &recipes.Handler{Name: "reload", Action: reload(n.Root)}).Make(answers)
	if err != nil {
		n.t.Fatal(err)
	}
	n.apply(made.Task)
	n.run(drop{n.s}.Do())
	n.apply(postponing{n.s})
}

func TestCopyStaysUntilAllNodesTakePart(t *testing.T) {
	for _, c := range []struct {
		other recipes.Answer
		debt  string
	}{
		{recipes.Answer{Unasked: true, Err: os.ErrClosed}, program.Pending},
		{recipes.Answer{Excluded: true}, program.NotPending},
		{recipes.Answer{Excluded: true, Unasked: true, Err: os.ErrClosed}, program.NotPending},
	} {
		n := newNode(t)
		n.install("new")
		n.decide(c.other, recipes.Answer{})
		n.has("new new new", true)
		if got := n.run(program.Marker{Name: settling, Action: drop{n.s}}.Probe()); got != c.debt {
			t.Errorf("%+v: the handler is %q", c.other, got)
		}
		n.decide(recipes.Answer{}, recipes.Answer{})
		n.has("new new new", false)
	}
}

// idle is the reload on a node that runs no haproxy.
type idle struct{}

func (idle) Do() sh.Script   { return ":" }
func (idle) Paid() sh.Script { return "exit 0" }

func TestStaleCopyIsNotRestored(t *testing.T) {
	for between, want := range map[string]string{"good": "good good good", "bad": "- old old"} {
		active, passive := newNode(t), newNode(t)
		for i, body := range []string{between, "bad again"} { // the first run dies before its decision
			active.s.Wanted, passive.s.Wanted = []string{"b", "c"}[i], []string{"b", "c"}[i]
			active.install(body)
			passive.install(body)
			active.run(recording{reload(active.Root), active.s}.Do())
			passive.run(recording{idle{}, passive.s}.Do())
		}
		refusal := recipes.Answer{Host: "active", Printed: active.run(active.s.refusal())}
		for _, n := range []node{active, passive} {
			n.decide(refusal)
			n.has(want, false)
		}
	}
}

func TestRefusalRestoresAllNodes(t *testing.T) {
	active, passive := newNode(t), newNode(t)
	passive.s.Wanted = "first"
	passive.install("unconfirmed") // by a run that was killed
	passive.s.Wanted = active.s.Wanted
	for _, n := range []node{active, passive} {
		n.install("bad")
		n.has("bad bad bad", true)
	}
	active.run(recording{reload(active.Root), active.s}.Do())
	active.has("- old old", true)

	answers := []recipes.Answer{{Host: "active", Printed: active.run(active.s.refusal())}, {Host: "passive", Printed: passive.run(passive.s.refusal())}}
	for _, n := range []node{active, passive} {
		n.decide(answers...)
		n.has("- old old", false)
		if got := n.run(sh.Cmd("cat", filepath.Join(n.Root, "loaded"))); got != "old\n" {
			t.Errorf("haproxy runs with %q", got)
		}
	}
	if _, err := active.Plan(accepted{active.s}); err == nil || err.Error() != "[ALERT] bad" {
		t.Errorf("the error is %v", err)
	}

	corrected := active.s
	corrected.Wanted = "third"
	if _, err := active.Plan(accepted{corrected}); err != nil {
		t.Errorf("with other parameters: %v", err)
	}
	active.install("bad")
	if _, err := active.Plan(accepted{active.s}); err != nil {
		t.Errorf("during another try: %v", err)
	}
}

func TestAcceptedFilesStay(t *testing.T) {
	n := newNode(t)
	n.install("good")
	n.run(recording{reload(n.Root), n.s}.Do())
	n.apply(restoring{Store: n.s})
	n.run(drop{n.s}.Do())
	n.has("good good good", false)
}

func TestRejectedChangeKeepsNothing(t *testing.T) {
	n := newNode(t)
	if _, r := n.Apply(keeping{file.Content{Path: filepath.Join(n.Root, config), Verify: "false"}, n.s}); r.Status == 0 {
		t.Error("the change has succeeded")
	}
	n.has("- old old", false)
}

func TestReloadFailsWithoutPreviousFiles(t *testing.T) {
	n := newNode(t)
	n.install("bad")
	n.run(drop{n.s}.Do())
	if r := n.Run(recording{reload(n.Root), n.s}.Do()); r.Status == 0 || !strings.Contains(r.Stderr, "[ALERT] bad") {
		t.Errorf("status %d: %s", r.Status, r.Stderr)
	}
}
