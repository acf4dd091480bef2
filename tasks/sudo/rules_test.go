package sudo

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

var deploy = Rules{Name: "deploy", Rules: []Rule{
	{Who: "deploy", Commands: []string{"/bin/systemctl restart haproxy", "/usr/bin/id"}, NoPassword: true},
	{Who: "%ops", As: "ALL:ALL", Commands: []string{"ALL"}},
}}

// hostile has everything in it that a shell or sudo could take for something else.
var hostile = Rules{Name: "-it_s", Lines: []string{`Defaults:#1000 passprompt="it's $HOME \` + "`x`" + `: "`}, Rules: []Rule{
	{Who: "#1000", As: ":adm", Commands: []string{`/opt/it's "a" b=c,d:e #f \g *`, `/bin/true ""`}},
}}

// lines returns a Setup with a file of that body and mode.
func lines(name, body string, mode os.FileMode) func(testing.TB, string) {
	return func(t testing.TB, root string) {
		t.Helper()
		if err := os.WriteFile(root+"/"+name, []byte(body), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chmod(root+"/"+name, mode); err != nil {
			t.Fatal(err)
		}
	}
}

func below(r Rules) func(string) tasks.Task {
	return func(root string) tasks.Task {
		r.directory = root
		return r
	}
}

// The verifier is the real visudo.
func TestRulesConform(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "/usr/sbin/visudo")
	gone := Rules{Name: "deploy", Absent: true}
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "new", Task: below(deploy)},
		taskstest.Case{Name: "differs", Task: below(deploy), Setup: lines("deploy", "deploy ALL=(ALL) ALL\n", 0o644)},
		taskstest.Case{Name: "mode", Task: below(deploy), Setup: lines("deploy", deploy.content().Body, 0o644)},
		taskstest.Case{Name: "in sync", Task: below(deploy), Setup: lines("deploy", deploy.content().Body, 0o440), InSync: true},
		taskstest.Case{Name: "hostile", Task: below(hostile)},
		taskstest.Case{Name: "gone", Task: below(gone), Setup: lines("deploy", "", 0o440)},
		taskstest.Case{Name: "never there", Task: below(gone), InSync: true},
		taskstest.Case{Name: "no sudo", InSync: false, Refused: "does not exist", Task: func(root string) tasks.Task {
			return below(deploy)(root + "/sudoers.d")
		}},
	)
}

func TestRulesPlans(t *testing.T) {
	taskstest.Plans(t, map[string]tasks.Task{"deploy": deploy, "gone": Rules{Name: "deploy", Absent: true}})
	taskstest.Golden(t, "rules-probe", deploy.Probe())
}

// Rules that visudo refuses are never installed, and check says so.
func TestRefusedByVisudo(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "/usr/sbin/visudo")
	for _, kind := range taskstest.Kinds() {
		h := taskstest.NewHost(t, kind, nil)
		lines("bad", deploy.content().Body, 0o440)(t, h.Root)
		before := h.Snapshot()
		c, r := h.Apply(below(Rules{Name: "bad", Lines: []string{"deploy ALL=(root) not/a/path"}})(h.Root))
		if r.Status == 0 || !strings.Contains(r.Stderr, "expected a fully-qualified path name") {
			t.Errorf("%s: exited with %d: %s", kind, r.Status, r.Stderr)
		}
		if r := h.Run(c.Steps[0].Preview); r.Status == 0 {
			t.Errorf("%s: check accepts it", kind)
		}
		_, was, _ := strings.Cut(before, "\n")
		if _, is, _ := strings.Cut(h.Snapshot(), "\n"); is != was {
			t.Errorf("%s: left\n%s", kind, is)
		}
	}
}

// The real sudo confirms what a rule allows.
func TestSudoReadsWhatIsMeant(t *testing.T) {
	testenv.NeedPrograms(t, "sudo")
	h := taskstest.NewHost(t, "dash", nil)
	lines("sudoers", "", 0o440)(t, h.Root)
	h.Isolate("-m")
	if err := h.Run(`mount --bind "$ROOT/sudoers" /etc/sudoers`).Err(); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		command          string
		allowed, refused []string // arguments
	}{
		{`/bin/echo a=b,c:d #e \f it's`, []string{"a=b,c:d", "#e", `\f`, "it's"}, []string{"a=b,c:d", "#e", "f", "it's"}},
		{`/bin/echo a\`, []string{`a\`}, []string{"a"}},
		{`/bin/echo a\\b`, []string{`a\b`}, []string{"ab"}},
		{`/bin/echo \*\,`, []string{"*,"}, []string{"a,"}},
		{`/bin/echo a*`, []string{"a", "b"}, []string{"b"}},
		{`/bin/echo  ^[0-9]+\.[0-9]+$`, []string{"1.2"}, []string{`1\x2`}},
		{`/bin/echo ^(a=b|c:d){1,2} #\#\\$`, []string{"a=bc:d", `##\`}, []string{"a=b", "#"}},
	} {
		rule := Rule{Who: "daemon", Commands: []string{test.command, "/bin/true"}}
		for _, arguments := range [][]string{test.allowed, test.refused} {
			r := h.Run(sh.Cmd("printf", `%s\n`, rule.String()) + " >/etc/sudoers && " +
				sh.Cmd("sudo", append([]string{"-l", "-U", "daemon", "/bin/echo"}, arguments...)...))
			if allowed := r.Status == 0; allowed != (&arguments[0] == &test.allowed[0]) || r.Stderr != "" {
				t.Errorf("%s: %q is allowed: %v %s", rule, arguments, allowed, r.Stderr)
			}
		}
	}
}

func TestRulesValidate(t *testing.T) {
	ok := []Rule{{Who: "a", Commands: []string{"ALL"}}}
	for want, r := range map[string]Rules{
		`name "a.b"`:                    {Name: "a.b", Rules: ok},
		`name "a~"`:                     {Name: "a~", Rules: ok},
		`name ""`:                       {Rules: ok},
		"set either Rules":              {Name: "a"},
		"Lines, or Absent":              {Name: "a", Rules: ok, Absent: true},
		"must be a single line without": {Name: "a", Lines: []string{"a\nb"}},
		`"a \\" must be a single line`:  {Name: "a", Lines: []string{`a \`}},
		`"a b" is not a user`:           {Name: "a", Rules: []Rule{{Who: "a b", Commands: []string{"ALL"}}}},
		`"OPS" is not a user`:           {Name: "a", Rules: []Rule{{Who: "OPS", Commands: []string{"ALL"}}}},
		`as "b) ALL"`:                   {Name: "a", Rules: []Rule{{Who: "a", As: "b) ALL", Commands: []string{"ALL"}}}},
		"there are no commands":         {Name: "a", Rules: []Rule{{Who: "a"}}},
		`"id" is not a full path`:       {Name: "a", Rules: []Rule{{Who: "a", Commands: []string{"id"}}}},
		"must be a single line":         {Name: "a", Rules: []Rule{{Who: "a", Commands: []string{"/bin/a\nb"}}}},
	} {
		if err := r.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Validate of %+v is %v, want %q", r, err, want)
		}
		if _, err := r.Plan("absent\n"); err == nil {
			t.Errorf("Plan accepts %+v", r)
		}
	}
}
