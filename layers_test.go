package main_test

import (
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
	{"runner/internal/schedule", "runner/internal/wire", "every script goes through a session"},
	{"runner/internal/converge", "runner/internal/wire", "every script goes through a session, which may be simulated"},
	{"runner/internal/engine", "runner/internal/wire", "every script goes through a session"},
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

// In the drawing of docs/design.md, a package imports only from its own row and those
// below. A row includes the subpackages that have no row of their own.
func TestDrawingOfThePackages(t *testing.T) {
	design, err := os.ReadFile("docs/design.md")
	if err != nil {
		t.Fatal(err)
	}
	all, rows := imports(t), map[string]int{}
	for i, m := range regexp.MustCompile(`(?m)^[│▼] +((?:\S+, )*\S+)`).FindAllStringSubmatch(string(design), -1) {
		for pkg := range strings.SplitSeq(m[1], ", ") {
			if _, err := os.Stat(pkg); err != nil {
				t.Error(err)
			}
			rows[pkg] = i + 1
		}
	}
	row := func(pkg string) int {
		for rows[pkg] == 0 && pkg != "." && path.Dir(pkg) != "runner" {
			pkg = path.Dir(pkg)
		}
		return rows[pkg]
	}
	for pkg, imported := range all {
		if strings.Contains(pkg+"/", "test/") || strings.HasPrefix(pkg, "examples") || pkg == "docs" {
			continue
		}
		if row(pkg) == 0 {
			t.Errorf("%s is not in the drawing", pkg)
		}
		for _, dep := range imported {
			if row(dep) < row(pkg) {
				t.Errorf("%s imports %s, which is drawn above it", pkg, dep)
			}
		}
	}
}
