package doctest_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// A walk is what a reader does in one shell. Each of its pages is a subtest, and
// can run without the others.
type walk struct {
	name                 string
	before, pages, after []string
}

func (w walk) run(t *testing.T, s *shell) {
	for _, part := range w.before {
		s.follow(t, part)
	}
	if t.Failed() {
		return
	}
	s.run(t, "start=$PWD")
	for _, part := range w.pages {
		t.Run(filepath.Base(part), func(t *testing.T) {
			s.run(t, `cd "$start"`)
			s.follow(t, part)
		})
	}
	for _, part := range w.after {
		s.follow(t, part)
	}
}

// dailyWalks need no more than an sshd.
func dailyWalks() []walk {
	return []walk{
		{
			name: "site",
			before: []string{
				"../README.md#install", "../README.md#a-recipe", "../README.md#import-it", "../README.md#a-playbook",
				"../README.md#your-servers", "../README.md#your-playbooks",
			},
			pages: []string{
				"operate/running.md", "operate/checks.md", "operate/plans.md", "operate/handlers.md", "operate/ci.md", "operate/history.md", "operate/host-record.md", "operate/undo.md", "operate/leftovers.md", "operate/lockouts.md",
				"ansible/overview.md", "ansible/needs.md", "ansible/explain.md", "ansible/ansible-playbook.md", "ansible/plugins.md", "ansible/vars-plugins.md", "ansible/callbacks.md", "ansible/projects.md",
				"operate/secrets.md", "ansible/porting.md", "ansible/go-roles.md",
			},
		},
		{name: "go", pages: []string{"go/recipes.md", "go/local-files.md", "go/shipping.md", "go/deploy.md", "go/writing-tasks.md", "go/importing.md", "go/library.md"}},
		{name: "hosts", pages: []string{"operate/inventory.md", "operate/ssh.md", "operate/ssh-ca.md", "cluster/machines.md", "cluster/proxy.md", "cluster/layouts.md", "cluster/changes.md", "cluster/alerts.md", "cluster/retiring.md"}},
		{name: "clone", before: []string{"start/install.md"}, pages: []string{"go/tasks.md", "internals/design.md", "internals/dependencies.md", "internals/contributing.md"}},
	}
}

// soakWalks need real machines.
func soakWalks() (tutorial, cluster, lab walk) {
	return walk{name: "tutorial", pages: []string{"start/tutorial.md"}},
		walk{name: "cluster", pages: []string{"cluster/setup.md"}},
		walk{
			name:   "lab",
			before: []string{"../README.md#start-a-cluster-and-run-the-tests", "start/lab.md#start-the-lab"},
			pages:  []string{"start/lab.md#look-around", "cluster/operations.md", "cluster/troubleshooting.md", "operate/troubleshooting.md", "operate/stolen.md"},
			after:  []string{"start/lab.md#remove-the-lab"},
		}
}

// nodesWalk has a lab of its own, because it leaves the nodes with another release.
func nodesWalk() walk { return walk{name: "nodes", pages: []string{"cluster/nodes.md"}} }

// An exemption names commands that no walk runs, by a pattern for "PAGE: COMMAND".
type exemption struct{ pattern, reason string }

func exemptions() []exemption {
	return []exemption{
		{`: git (clone https:|pull|push)`, "needs the public repository; the home directory has a copy of this checkout"},
		{`: go tool mage (test|lint)\b`, ".ci/run runs it, and through it this test"},
		{`^reference/\w+.md: (go run ./cmd/hrun |all:)`, "cmd/hrun/reference_test.go runs the command and decodes the parameters"},
		{`: go tool mage cluster:stats`, "runs until it is interrupted; the lab tests of recipes/hapx run it"},
		{`^reference/performance.md: go tool mage bench`, "is a benchmark, and needs an idle machine for several minutes"},
		{`^operate/distributed.md: `, "TestManual in cmd/hrun-temporal runs it, with a Temporal server"},
		{`^internals/contributing.md: go test ./internal/dev/doctest`, "is this test"},
		{`^start/install.md: go install `, "needs the public repository; TestSoakGoInstall runs it with a server of its own"},
		{`^start/install.md: (echo|ssh-keygen|git -c) `, "TestReleaseVerifiesAsDocumented runs it on a release"},
		{`^internals/contributing.md: go tool mage release `, "needs a maintainer's key and cross-compiles hrun; cmd/internal/release tests it on a tiny program"},
	}
}

func exemptionOf(s step) *exemption {
	for _, e := range exemptions() {
		if regexp.MustCompile(e.pattern).MatchString(s.page + ": " + s.text) {
			return &e
		}
	}
	return nil
}

func TestManual(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "ssh", "/usr/sbin/sshd", "ip")
	hrun := prepare(t)
	hosts, err := filepath.Abs("testdata/hosts.sh")
	must(t, err)
	for _, w := range dailyWalks() {
		t.Run(w.name, func(t *testing.T) {
			t.Parallel()
			if w.name == "go" { // each of its pages links several programs
				w.pages = soak.Subset(t, 1, w.pages...)
			}
			w.run(t, newShell(t, newHome(t, hrun), "unshare", "--net", "--pid", "--mount-proc", "--kill-child", "sh", hosts))
		})
	}
}

func TestEveryBlockIsRun(t *testing.T) {
	walked := map[string]bool{}
	tutorial, cluster, lab := soakWalks()
	for _, w := range append(dailyWalks(), tutorial, cluster, lab, nodesWalk()) {
		for _, part := range slices.Concat(w.before, w.pages, w.after) {
			for _, s := range readSteps(t, part) {
				walked[s.String()] = true
			}
		}
	}
	used := map[exemption]bool{}
	for _, name := range pageNames(t) {
		steps := readPage(t, name).steps
		for i, s := range steps {
			switch e := exemptionOf(s); {
			case e != nil:
				used[*e] = true
			case s.action == unknown:
				t.Errorf("%s: mark the block as internals/contributing.md describes", s)
			case !walked[s.String()]:
				t.Errorf("%s: add the page to a walk, or exempt %q", s, s.text)
			case s.action != run && !slices.ContainsFunc(steps[i:], func(later step) bool { return mayRead(later, s.file) }):
				t.Errorf("%s: no later command uses %s", s, s.file)
			}
		}
	}
	for _, e := range exemptions() {
		if !used[e] {
			t.Errorf("nothing matches the exemption %s (%s)", e.pattern, e.reason)
		}
	}
}

func mayRead(s step, file string) bool {
	pattern := `hrun |ansible-playbook |\./\w+ apply |go run `
	if strings.HasSuffix(file, "_test.go") {
		pattern = `go test`
	} else if strings.HasPrefix(file, "roles/") {
		pattern = `hrun (apply|convert) `
	} else if strings.HasSuffix(file, ".go") {
		pattern = `go (build|run|test)|hrun apply \.`
	}
	return s.action == run && regexp.MustCompile(pattern).MatchString(s.text)
}
