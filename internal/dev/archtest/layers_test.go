package archtest_test

import (
	"maps"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/hrun-dev/hrun/"

// layers says what a package may not depend on, directly or through others.
var layers = []struct{ pkg, never, why string }{
	{"tasks/...", "net/http", "a task is pure: it has nothing to talk to"},
	{"tasks/...", "context", "a pure plan has nothing to cancel"},
	{"tasks/...", module + "runner", "a task never touches a host; if it could, check mode could lie"},
	{"tasks/...", module + "recipes", "tasks are what recipes are made of"},
	{"tasks/...", module + "inventory", "a task is one fact about one host, whichever it is"},
	{"internal/hosttask/...", module + "inventory", "a task is one fact about one host, whichever it is"},
	{"cmd/hrun", module + "internal/dev", "the command contains nothing that is meant for tests"},
	{"inventory", module + "tasks", "the inventory says what exists, not what to do"},
	{"inventory", module + "recipes", "the inventory says what exists, not what to do"},
	{"inventory", module + "runner", "the inventory can be read without connecting anywhere"},
	{"files", module + "tasks", "templates are data"},
	{"files", module + "recipes", "templates are data"},
	{"files", module + "runner", "templates are data"},
	{"files", module + "inventory", "templates are data"},
	{"recipes", module + "tasks/file", "the DSL knows no particular task"},
	{"recipes/...", module + "runner", "a recipe says what is wanted; it does no I/O on hosts"},
	{"recipes/...", "github.com/melbahja/goph", "only transports connect"},
	{"runner/transport/...", module + "recipes", "a transport opens shells and knows nothing of the work"},
	{"runner/transport/...", module + "tasks", "a transport opens shells and knows nothing of the work"},
	{"runner/report/...", module + "runner/transport", "a reporter only sees events"},
	{"runner/internal/engine", module + "runner/transport/sshx", "the engine works over any transport"},
	{"runner/internal/engine", module + "runner/transport/local", "the engine works over any transport"},
	{"runner/simulation", module + "runner/transport/sshx", "simulated hosts are in memory"},
	{"runner", module + "runner/report/human", "the runner reports to any reporter"},
	{"runner", "charm.land/lipgloss/v2", "the runner does not know what its events look like"},
	{"runner", "github.com/spf13/cobra", "only the command line parses flags"},
}

func TestLayers(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-f", "{{.ImportPath}}{{range .Deps}} {{.}}{{end}}", "./...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	for _, l := range layers {
		if _, err := os.Stat(strings.TrimSuffix(l.pkg, "/...")); err != nil {
			t.Error(err)
		}
		for line := range strings.Lines(string(out)) {
			pkg, deps, _ := strings.Cut(strings.TrimSpace(line), " ")
			if top, below := strings.CutSuffix(module+l.pkg, "/..."); pkg != top && !(below && strings.HasPrefix(pkg, top+"/")) {
				continue
			}
			if strings.HasSuffix(pkg, "test") {
				continue // what tests are written with may do what tests do
			}
			for _, dep := range strings.Fields(deps) {
				if dep == l.never || strings.HasPrefix(dep, strings.TrimSuffix(l.never, "/")+"/") {
					t.Errorf("%s depends on %s: %s", pkg, dep, l.why)
				}
			}
		}
	}
}

// Only those who build cmd/hrun-temporal, a module of its own, download Temporal.
func TestTemporalIsNotRequired(t *testing.T) {
	for _, file := range []string{"go.mod", "go.sum"} {
		if text, err := os.ReadFile(file); err != nil || strings.Contains(string(text), "temporal") {
			t.Errorf("%s mentions Temporal, or cannot be read: %v", file, err)
		}
	}
}

// ignorant says what a package may not import itself, although those below it do.
var ignorant = []struct{ pkg, never, why string }{
	{"runner", "runner/internal/schedule", "the public API knows nothing of stages"},
	{"runner", "runner/internal/converge", "the public API knows nothing of stages"},
	{"runner/internal/schedule", "tasks", "the scheduler hands out parts of work without looking into them"},
	{"runner/internal/schedule", "runner/internal/session", "the scheduler knows nothing of scripts or connections"},
	{"runner/internal/schedule", "runner/transport", "the scheduler knows nothing of scripts or connections"},
	{"runner/internal/schedule", "runner/internal/session/wire", "every script goes through a session"},
	{"runner/internal/converge", "runner/internal/session/wire", "every script goes through a session, which may be simulated"},
	{"runner/internal/engine", "runner/internal/session/wire", "every script goes through a session"},
	{"cmd/hrun/internal/flags", "runner/transport/local", "the command connects through runner.Client, like any program"},
}

// imports returns the module's own imports of each package, without the module's path.
func imports(t *testing.T) map[string][]string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", "list", "-f", "{{.ImportPath}}{{range .Imports}} {{.}}{{end}}", "./...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	all := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		var own []string
		for _, path := range strings.Fields(line) {
			if name, ok := strings.CutPrefix(path, module); ok {
				own = append(own, name)
			}
		}
		if len(own) > 0 {
			all[own[0]] = own[1:]
		}
	}
	return all
}

func TestPackagesMindTheirOwnBusiness(t *testing.T) {
	all := imports(t)
	for _, rule := range ignorant {
		if all[rule.pkg] == nil || all[rule.never] == nil {
			t.Errorf("%s or %s does not exist", rule.pkg, rule.never)
		}
		if slices.Contains(all[rule.pkg], rule.never) {
			t.Errorf("%s imports %s: %s", rule.pkg, rule.never, rule.why)
		}
	}
}

// ranks has the place of each directory, counted from 1 at the top. A directory includes those
// below it that have no place of their own.
type ranks map[string]int

func rank(t *testing.T, rows []string) ranks {
	t.Helper()
	r := ranks{}
	for i, row := range rows {
		for dir := range strings.FieldsSeq(row) {
			if _, err := os.Stat(dir); err != nil {
				t.Error(err)
			}
			r[dir] = i + 1
		}
	}
	return r
}

// of returns 0 for a package that has no place. A new directory in runner needs its own.
func (r ranks) of(pkg string) int {
	for r[pkg] == 0 && pkg != "." && path.Dir(pkg) != "runner" {
		pkg = path.Dir(pkg)
	}
	return r[pkg]
}

// pointDown reports the imports that point up.
func (r ranks) pointDown(t *testing.T, all map[string][]string) {
	t.Helper()
	for pkg, imported := range all {
		for _, dep := range imported {
			if !isForTests(pkg) && r.of(dep) > 0 && r.of(dep) < r.of(pkg) {
				t.Errorf("%s imports %s, which is above it", pkg, dep)
			}
		}
	}
}

func isForTests(pkg string) bool {
	dir := pkg + "/"
	return strings.Contains(dir, "test/") || strings.HasPrefix(dir, "internal/dev/") || strings.HasPrefix(dir, "internal/e2e/")
}

func TestPictureOfTheParts(t *testing.T) {
	design, err := os.ReadFile("docs/internals/design.md")
	if err != nil {
		t.Fatal(err)
	}
	var rows []string
	for _, m := range regexp.MustCompile(`(?m)^[│▼] .+?  +\S.+?  +(.+)`).FindAllStringSubmatch(string(design), -1) {
		rows = append(rows, m[1])
	}
	all, parts := imports(t), rank(t, rows)
	for pkg := range all {
		if parts.of(pkg) == 0 && !isForTests(pkg) {
			t.Errorf("%s is not in the picture", pkg)
		}
	}
	parts.pointDown(t, all)
}

// Imports also point down within a part, as the package comments of its groups say.
func TestOrderWithinTheParts(t *testing.T) {
	const engine = "runner/internal/"
	all, ordered := imports(t), ranks{}
	for _, rows := range [][]string{
		{
			engine + "engine", engine + "schedule", engine + "converge", engine + "distributed",
			engine + "session/lockout", engine + "session", engine + "session/wire", engine + "session/filebatch",
			engine + "session/recordscript", engine + "event",
		},
		{engine + "savedplan", "runner/plan", engine + "savedplan/seal", engine + "savedplan/definition", engine + "savedplan/terse"},
		{engine + "fault", "runner/report/human runner/report/ndjson", "internal/reporttext", "runner/report"},
		{engine + "connect/credentials", engine + "connect/container", engine + "connect/systemssh", "runner/transport " + engine + "connect"},
		{"internal/undo", "recipes", "internal/undo/restore"},
		{"internal/program", "internal/hostrecord"},
		{"files", "tasks internal/hosttask", "internal/script", "tasks/sh", "internal/effect"},
		{"inventory", "internal/config"},
		{
			"internal/redact", "internal/value", "internal/jinja", "internal/secret", "internal/pycompat",
			"internal/localos", "internal/diag", "internal/text",
		},
	} {
		order := rank(t, rows)
		order.pointDown(t, all)
		maps.Copy(ordered, order)
	}
	for pkg := range all {
		if strings.HasPrefix(pkg, engine) && ordered.of(pkg) == 0 {
			t.Errorf("%s has no place in the order", pkg)
		}
	}
}

// The top level has the product's directories and the files of any Go project, but no tests.
func TestNoTestsAtTheTopOrInTheManual(t *testing.T) {
	for file := range goFiles(t) {
		if path.Dir(file) == "." && file != "magefile.go" || strings.HasPrefix(file, "docs/") {
			t.Errorf("%s belongs beside its code, in internal/e2e or in internal/dev", file)
		}
	}
}
