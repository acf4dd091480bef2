package checktest_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/undo"
	"github.com/hrun-dev/hrun/internal/undo/restore"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The seeds take turns: one each kills no run, the apply, the undo, and both.
func TestUndoModules(t *testing.T) { testUndo(t, filePlaybook, playbooks()) }

func TestUndoTasks(t *testing.T) { testUndo(t, fileRecipe, goRecipes()) }

func testUndo(t *testing.T, generate func(dice, string) scenario, l language) {
	first, last := seedsUpTo(t, soak.Cases(4, 300))
	for seed := first; seed <= last; seed++ {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			t.Parallel()
			at, killer := oneMachine(t)
			d := newDice(uint64(seed))
			s := reversible(generate(d, at.root), isFileCommand)
			if os.Geteuid() == 0 {
				s.start = append(s.start, "chown -h 4:5 "+tree{d}.file(), "chown 5:4 "+pick(d, ".", "etc"), "chmod g+s "+pick(d, ".", "etc"))
			} else {
				t.Log("without root, all files have one owner")
			}
			host, _ := at.inventory.Host("a")
			u := undoTrial{t: t, at: at, hosts: []inventory.Host{host}, killer: killer, onHost: seed%5 == 0}
			if seed&1 != 0 {
				u.killApply = d.Float64()
			}
			if seed&2 != 0 {
				u.killUndo = d.Float64()
			}
			u.try(s, l)
		})
	}
}

// isFileCommand matches the generated commands, which alter files that no record knows.
func isFileCommand(s step) bool {
	if s.task == nil {
		return strings.HasPrefix(s.action, "shell:") && (strings.Contains(s.action, "creates") || strings.Contains(s.action, "removes"))
	}
	_, is := s.task("a").(command.Command)
	return is
}

// reversible returns the scenario with a harmless step in the place of each that an undo cannot reverse, and without backups.
func reversible(s scenario, irreversible func(step) bool) scenario {
	var clean func([]step) []step
	clean = func(steps []step) (all []step) {
		for _, st := range steps {
			switch task := st.task; {
			case irreversible(st) && task == nil:
				st.action = call("debug", "msg", "left out")
			case irreversible(st):
				st.task = func(string) tasks.Task { return recipes.Message{Name: st.name, Text: "left out"} }
			case task != nil:
				st.task = func(host string) tasks.Task { return withoutBackup(task(host)) }
			}
			st.block, st.rescue, st.always = clean(st.block), clean(st.rescue), clean(st.always)
			all = append(all, st)
		}
		return all
	}
	s.stages = slices.Clone(s.stages)
	for i := range s.stages {
		s.stages[i].steps = clean(s.stages[i].steps)
	}
	return s
}

func withoutBackup(t tasks.Task) tasks.Task {
	if content, is := t.(file.Content); is {
		content.Backup = false
		return content
	}
	return t
}

// undoTrial applies a scenario and undoes it.
type undoTrial struct {
	t      *testing.T
	at     site
	hosts  []inventory.Host // that have a record
	killer *killer          // may be nil if no run is killed
	onHost bool             // the host undoes the run by itself
	force  bool             // see [undoTrial.forceIfUnrecorded]

	// These say after which part of its processes a run is killed. 0 means never.
	killApply, killUndo float64

	atEvent func() // runs at each event of a run; may be nil

	log []string // of all runs
}

func (u *undoTrial) try(s scenario, l language) {
	work := l.recipe(u.t, u.at, s)
	defer func() {
		if u.t.Failed() {
			text := fmt.Sprintf("in each host's directory:\n%s\nthe work:\n%s\n%s",
				strings.Join(slices.Concat(s.start, s.drift), "\n"), l.source(u.at.root, s), strings.Join(u.log, "\n"))
			u.t.Log(strings.ReplaceAll(text, u.at.root, "$ROOT"))
		}
	}()
	var before, applied []string
	apply := func(killAt int) {
		u.at.reset()
		u.at.begin(s.start)
		if s.converged {
			_, _ = u.run("earlier", work, (*runner.Job).Apply) // it may fail
			u.at.begin(s.drift)
		}
		before = u.state()
		u.killer.arm(killAt)
		_, _ = u.run("apply", work, (*runner.Job).Apply) // a run that has failed is undone too
		u.force = false
		if killAt > 0 {
			u.forceIfUnrecorded()
		}
	}
	apply(0)
	killAt := u.killer.point(u.killApply)
	if killAt > 0 {
		if u.killer.size("started") == 0 {
			u.t.Fatal("the killer has seen no program")
		}
		apply(killAt)
	}
	if u.killUndo > 0 {
		u.killer.arm(0)
		_ = u.undo("undo-to-count", "apply")
		point := u.killer.point(u.killUndo)
		apply(killAt)
		u.killer.arm(point)
		_ = u.undo("undo-killed", "apply")
		u.t.Logf("the undo was killed: %t", u.killer.hasKilled())
	}
	u.killer.arm(0)

	applied = u.state()
	if _, err := u.run("check", u.recipe("apply"), (*runner.Job).Check); err != nil {
		u.t.Errorf("the check of the undo fails: %v", err)
	}
	u.expect("the check of the undo", applied)
	if err := u.undo("undo", "apply"); err != nil {
		u.t.Errorf("the undo fails: %v", err)
	}
	u.expect("the undo", before)
	if again, err := u.run("check", u.recipe("apply"), (*runner.Job).Check); err != nil || again.Pending() != nil {
		u.t.Errorf("a second undo has work, or fails: %v", err)
	}
	if u.t.Failed() || u.killApply+u.killUndo > 0 {
		return
	}
	id := "undo"
	if u.onHost {
		id = "undo-apply"
	}
	if _, err := u.run("redo", u.recipe(id), (*runner.Job).Apply); err != nil {
		u.t.Errorf("the undo of the undo fails: %v", err)
	}
	u.expect("the undo of the undo", applied)
}

// forceIfUnrecorded follows an apply that may have been killed between a write and its record. An undo cannot
// tell who has written such a file, and so needs force. The host's own undo has none.
func (u *undoTrial) forceIfUnrecorded() {
	u.t.Logf("the apply was killed: %t", u.killer.hasKilled())
	u.killer.arm(0)
	_, err := u.run("check", u.recipe("apply"), (*runner.Job).Check)
	u.force = err != nil && strings.Contains(err.Error(), "interrupted before it could record")
}

func (u *undoTrial) recipe(id string) recipes.Recipe {
	return undo.Recipe{Run: id, Hosts: u.hosts, Force: u.force}
}

func (u *undoTrial) undo(id, undone string) error {
	if !u.onHost || u.force {
		_, err := u.run(id, u.recipe(undone), (*runner.Job).Apply)
		return err
	}
	script := "hrun_state=" + sh.Word(u.hosts[0].Connection.State) + "\n" + restore.OnHost() + sh.Cmd("undo_runs", undone)
	results, err := runner.New(u.at.inventory, u.at.options).Exec(u.t.Context(), u.hosts[0].Name, script)
	u.log = append(u.log, "on the host: "+results[u.hosts[0].Name].Stdout+results[u.hosts[0].Name].Stderr)
	return err
}

// run runs a recipe under an ID.
func (u *undoTrial) run(id string, r recipes.Recipe, action func(*runner.Job, context.Context, ...report.Reporter) (runner.Result, error)) (runner.Result, error) {
	recorded := hostrecord.Options{Always: true, Run: hostrecord.Run{ID: id}}
	if undoing, is := r.(undo.Recipe); is {
		recorded.Run.Undoes = undoing.Run
	}
	ctx := program.WithBuild(u.t.Context(), func(b *program.Build) { b.HostRecord = &recorded })
	job, err := runner.New(u.at.inventory, u.at.options).Prepare(ctx, r)
	if err != nil {
		u.t.Fatalf("the scenario is invalid: %v", err)
	}
	u.log = append(u.log, id+":")
	return action(job, ctx, report.Func(func(e report.Event) {
		if u.atEvent != nil {
			u.atEvent()
		}
		if e.Kind == report.Task {
			u.log = append(u.log, "  "+show(e))
		} else if e.Kind == report.Warning {
			u.log = append(u.log, "  "+e.Warning)
		}
	}))
}

var (
	linkCount   = lazyregexp.New(`^((?:\w+: )?\S+ \S{10} \S+:\S+) \d+ `)
	notRestored = lazyregexp.New(`^(\w+: )?\S+\.log[ :]|/owed/|/\.hrun\.`)
	hardLinked  = lazyregexp.New(`/(db|hard|new)\.conf -`)
)

// state leaves out what an undo does not restore: the number of hard links, the logs of commands, pending
// handlers, and the staging directories that the next run removes.
func (u *undoTrial) state() (lines []string) {
	for _, line := range u.at.state() {
		if !notRestored().MatchString(line) {
			lines = append(lines, linkCount().ReplaceAllString(line, "$1 "))
		}
	}
	return lines
}

// expect compares the hosts with a state. If a file has lost a hard link, the other name may keep the mode that
// the run had given both, and the undo must have said so.
func (u *undoTrial) expect(what string, want []string) {
	differences := difference(want, u.state())
	if slices.ContainsFunc(u.log, func(line string) bool { return strings.Contains(line, "had other hard links") }) {
		differences = slices.DeleteFunc(differences, hardLinked().MatchString)
	}
	if len(differences) > 0 {
		u.t.Errorf("%s leaves another state:\n%s", what, strings.ReplaceAll(strings.Join(differences, "\n"), u.at.root, "$ROOT"))
	}
}

// oneMachine returns a scratch site whose hosts share a record, as they share their files.
func oneMachine(t *testing.T) (site, *killer) {
	at := scratchSite(t)
	var hosts strings.Builder
	for _, name := range []string{"a", "b", "localhost"} {
		fmt.Fprintf(&hosts, "%s ansible_connection=local hrun_state=%s\n", name, filepath.Join(at.project, "state", "shared"))
	}
	var err error
	at.inventory, err = inventory.Load(write(t, at.project, "hosts", hosts.String()))
	must(t, err)
	k := newKiller(t)
	at.options = k.options()
	return at, k
}
