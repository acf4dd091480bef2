package runner_test

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// rowStore is where a recipe keeps its rows.
type rowStore interface {
	add(row string)
	String() string
}

type rowList []string

func (l *rowList) add(row string) { *l = append(*l, row) }
func (l *rowList) String() string { return strings.Join(*l, "") }

type rowMap map[string][]string

func (m rowMap) add(row string) { m["web"] = append(m["web"], row) }
func (m rowMap) String() string { return strings.Join(m["web"], "") }

type lockedRows struct {
	sync.Mutex
	rows rowList
}

func (l *lockedRows) add(row string) { l.rows.add(row) }
func (l *lockedRows) String() string { return l.rows.String() }

// onceEach adds a row unless a function says that it has done so before.
type onceEach struct {
	rowList
	seen func(row string) bool
}

func newOnceEach() *onceEach {
	all := map[string]bool{}
	return &onceEach{seen: func(row string) bool {
		had := all[row]
		all[row] = true
		return had
	}}
}

func (o *onceEach) add(row string) {
	if !o.seen(row) {
		o.rowList.add(row)
	}
}

// rowReport adds a row for each result, and never resets them.
type rowReport struct {
	twoResults, local, after, sends bool

	dir  string
	rows rowStore
}

func (r *rowReport) Build(p *recipes.Play) error {
	web := p.Inventory.Hosts()
	asked := []string{"a"}
	if r.twoResults {
		asked = append(asked, "b")
	}
	for _, row := range asked {
		var step recipes.Step
		p.Stage("read "+row, web, recipes.RoleFunc(func(h *recipes.Host) error {
			step = h.Task(command.Read{Name: "row " + row, Script: sh.Cmd("printf", row)})
			return nil
		}))
		result, known := p.Result(step)
		if !known {
			return nil
		}
		r.rows.add(result.Stdout)
	}
	if r.local {
		p.Stage("make", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(command.Run{Name: "make", Script: sh.Cmd("touch", filepath.Join(r.dir, "made"))})
			return nil
		}))
	}
	if !r.sends && !r.after {
		return nil
	}
	p.Stage("send", web, recipes.RoleFunc(func(h *recipes.Host) error {
		if r.sends {
			h.Do(file.Content{Path: filepath.Join(r.dir, "out"), Body: r.rows.String()})
		}
		if r.after {
			h.After(h.Task(command.Read{Name: "test", Script: "true"}), func(h *recipes.Host, _ recipes.Result) error {
				h.Do(command.Read{Name: "last", Script: "true"})
				return nil
			})
		}
		return nil
	}))
	return nil
}

// apply returns the file that the host has got, and the warnings.
func (r *rowReport) apply(t *testing.T, recipe recipes.Recipe) (sent, warnings string) {
	t.Helper()
	r.dir = t.TempDir()
	result, err := runner.New(clientHosts(t, "web"), runner.Options{}).Apply(t.Context(), recipe)
	if err != nil {
		t.Fatal(err)
	}
	content, _ := os.ReadFile(filepath.Join(r.dir, "out")) // not every recipe sends one
	return string(content), strings.Join(result.Warnings, "\n")
}

func TestRowsThatBuildAddsAfterAResultComeOnce(t *testing.T) {
	t.Parallel()
	for name, r := range map[string]*rowReport{
		"for the program":            {rows: &rowList{}, twoResults: true},
		"for a host":                 {rows: &rowList{}, sends: true},
		"before a function of After": {rows: &rowList{}, sends: true, after: true},
		"before a local stage":       {rows: &rowList{}, local: true},
		"for a host after that":      {rows: &rowList{}, local: true, sends: true},
		"all together":               {rows: &rowList{}, twoResults: true, local: true, sends: true, after: true},
		"in a map":                   {rows: rowMap{}, twoResults: true, local: true, sends: true},
		"by the recipe's own care":   {rows: newOnceEach(), twoResults: true, local: true, sends: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			want := "a"
			if r.twoResults {
				want = "ab"
			}
			sent, warnings := r.apply(t, r)
			if r.rows.String() != want || r.sends && sent != want || warnings != "" {
				t.Errorf("rows: %s; sent: %s; warnings: %s", r.rows, sent, warnings)
			}
		})
	}
}

func TestRowsOfABoundRecipeComeOnce(t *testing.T) {
	t.Parallel()
	for _, rows := range []rowStore{&rowList{}, rowMap{}} {
		r := &rowReport{rows: rows, twoResults: true, local: true, sends: true}
		sent, warnings := r.apply(t, recipes.Bind("report", r))
		if rows.String() != "ab" || sent != "ab" || warnings != "" {
			t.Errorf("%T: %s; sent: %s; warnings: %s", rows, rows, sent, warnings)
		}
	}
}

func TestRowsBehindALockGetAWarning(t *testing.T) {
	t.Parallel()
	for _, r := range []*rowReport{{rows: &lockedRows{}, sends: true}, {rows: &lockedRows{}, twoResults: true}} {
		_, warnings := r.apply(t, r)
		if !strings.Contains(warnings, "after Play.Result adds to the recipe's field rows") {
			t.Errorf("rows: %s; warnings: %s", r.rows, warnings)
		}
	}
}
