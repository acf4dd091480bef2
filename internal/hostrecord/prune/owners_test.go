package prune_test

import (
	"context"
	"encoding/base64"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/expect"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// withLeftover returns a lab in which bob's file is one.
func withLeftover(t *testing.T) *lab {
	l := newLab(t)
	l.tasks(admins + `[alice, bob]}}`)
	l.apply()
	l.tasks(admins + `[alice]}}`)
	return l
}

func TestListingIsNotDrift(t *testing.T) {
	l := withLeftover(t)
	l.expect("drift", string(l.check().Drift()), string(report.InSync))
	l.expect("pending with pruning", strings.Join(l.check(prunes).Pending(), " "), "a")
	l.apply()
	l.expect("after an apply", l.listed(), "sudoers-bob")
	l.expect("pruned", l.pruned(), "sudoers-bob")
	l.expect("afterwards", l.listed(), "")
}

func TestHostWithoutTasksIsPruned(t *testing.T) {
	l := withLeftover(t)
	l.tasks(admins + `[]}}`)
	l.expect("pruned", l.pruned(), "sudoers-alice, sudoers-bob")
}

func TestAnotherCheckoutFindsIt(t *testing.T) {
	l := withLeftover(t)
	moved := filepath.Join(t.TempDir(), "clone")
	l.must(os.Rename(l.project, moved))
	l.project = moved
	l.expect("listed", l.listed(), "sudoers-bob")
}

func TestRunsWithNothingNewCostNoRoundTrip(t *testing.T) {
	l := newLab(t)
	l.tasks(admins + `[alice, bob]}}, {FILE(f), when: false}`)
	l.apply()
	with := l.apply().Hosts["a"].Trips + l.check().Hosts["a"].Trips
	l.extra = []string{"hrun_record=false"}
	if without := l.apply().Hosts["a"].Trips + l.check().Hosts["a"].Trips; with != without {
		t.Errorf("%d round trips with the record, and %d without", with, without)
	}
}

func TestPruningNeedsConsent(t *testing.T) {
	l := withLeftover(t)
	before := l.tree()
	ctx, job := l.job(prunes)
	_, err := job.Apply(ctx)
	if consent, ok := errors.AsType[*runner.ConsentError](err); !ok || !strings.Contains(consent.Losses[0], "a:"+l.root+"/sudoers-bob") {
		t.Errorf("without a way to ask: %v", err)
	}
	declined := errors.New("no")
	ctx, job = l.job(prunes, func(o *settings) { o.Confirm = func(context.Context, []string) error { return declined } })
	if _, err = job.Apply(ctx); !errors.Is(err, declined) {
		t.Errorf("after a refusal: %v", err)
	}
	l.expect("removed", missing(before, l.tree()), "")
}

func TestOnlyWhatWasReviewedIsRemoved(t *testing.T) {
	l := newLab(t)
	l.tasks(`{FILE({{ item }}), loop: [edited, gone, late, again]}`)
	l.apply()
	l.write(l.root+"/late", "y")
	l.tasks(`{command: "echo {{ r | reverse }}", register: c}, {copy: {content: x, dest: "{{ c.stdout | reverse }}/again"}}`)
	before := l.tree()
	l.apply(prunes, func(o *settings) {
		o.Confirm = func(context.Context, []string) error {
			l.write(l.root+"/edited", "y")
			l.write(l.root+"/late", "x")
			return nil
		}
	})
	l.expect("removed", missing(before, l.tree()), "gone")
}

func (l *lab) plan(change ...func(*settings)) plan.Plan {
	l.Helper()
	ctx, job := l.job(change...)
	made, _, err := job.Plan(ctx)
	l.must(err)
	return made
}

func TestSavedPlan(t *testing.T) {
	l := newLab(t)
	l.write("roles/d/tasks/main.yml", expand(`[{file: {path: "{{ r }}/d", state: directory}}, {FILE(d/f)}]`))
	l.tasks(`{command: "true"}, {import_role: {name: d}}, {FILE(late)}`)
	l.apply()
	l.write(l.root+"/late", "y")
	l.tasks(`{command: "true"}`)
	before := l.tree()
	apply := func(made plan.Plan, change ...func(*settings)) error {
		ctx, job := l.job(change...)
		_, err := job.ApplyPlan(ctx, made)
		return err
	}
	l.must(apply(l.plan(), prunes, consents))
	l.expect("by a plan without pruning", missing(before, l.tree()), "")

	made := l.plan(prunes)
	l.write(l.root+"/late", "x")
	if err := apply(made); !errors.As(err, new(*plan.StaleError)) {
		t.Errorf("with one more leftover than the plan has: %v", err)
	}
	l.expect("by a stale plan", missing(before, l.tree()), "")
	l.write(l.root+"/late", "y")
	l.must(apply(made))
	l.expect("by the plan", missing(before, l.tree()), "d, d/f")
}

func TestPartialRuns(t *testing.T) {
	l := newLab(t)
	l.tasks(`{FILE(f), tags: one}, {FILE(g), tags: two}`)
	l.options.Filter.Tags = []string{"two"}
	l.apply()
	l.tasks(`{FILE(f), tags: [one, two]}`)
	l.expect("with tags", l.listed(), "")
	ctx, job := l.job(prunes, consents)
	if _, err := job.Apply(ctx); err == nil || !strings.Contains(err.Error(), "only a full run") {
		t.Errorf("pruning with tags: %v", err)
	}
	l.options.Filter.Tags = nil
	l.expect("in full", l.listed(), "g")
}

func TestFailedHostIsNotPruned(t *testing.T) {
	l := withLeftover(t)
	l.tasks(admins + `[alice]}}, {command: "false"}`)
	before := l.tree()
	ctx, job := l.job(prunes, consents)
	if _, err := job.Apply(ctx); err == nil {
		t.Error("the run has succeeded")
	}
	l.expect("removed", missing(before, l.tree()), "")
}

func TestExtraVariables(t *testing.T) {
	l := newLab(t)
	const release = `{copy: {content: x, dest: "{{ r }}/release-{{ version | default(1) }}"}}`
	l.tasks(release + `, {FILE(old)}`)
	for _, extra := range []string{"version=2", "version=3", "ansible_timeout=5"} {
		l.extra = []string{extra}
		l.apply()
	}
	l.tasks(release)
	l.extra = nil
	const other = " (it is from a run with other extra variables or facts)"
	l.expect("without -e", l.listed(), "old, release-2"+other+", release-3"+other)
	l.extra = []string{"version=4"}
	l.expect("pruned with a new value", l.pruned(), "")
	l.expect("picked", l.picked("release-2"), "release-2")
}

// The second owner finds the file in sync, so the record has no change of it.
func TestLastOwnerReleases(t *testing.T) {
	for name, become := range map[string]func(l *lab, second bool){
		"playbook": func(l *lab, second bool) { l.playbook = map[bool]string{false: "site.yml", true: "other.yml"}[second] },
		"playbook of the same name": func(l *lab, second bool) {
			l.playbook = map[bool]string{false: "web/site.yml", true: "db/site.yml"}[second]
		},
		"project": func(l *lab, second bool) { l.extra = map[bool][]string{true: {"hrun_record=blog"}}[second] },
		"name":    func(l *lab, second bool) { l.hosts(map[bool]string{false: "a", true: "b"}[second]) },
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			for _, second := range []bool{false, true} {
				become(l, second)
				l.tasks(`{FILE(f)}`)
				l.apply()
			}
			become(l, false)
			l.tasks(`{FILE(g)}`)
			l.expect("listed for the first", l.listed(), "f"+claimedByOthers)
			l.expect("picked by the first", l.picked("f"), "")
			l.expect("pruned by the first", l.pruned(), "")
			become(l, true)
			l.tasks(`{FILE(f)}`)
			l.apply()
			become(l, false)
			l.tasks(`{FILE(g)}`)
			l.expect("listed once the second has run again", l.listed(), "")
			become(l, true)
			l.tasks(`{FILE(g)}`)
			l.expect("pruned by the second", l.pruned(), "f")
		})
	}
}

func TestTwoNamesInOneRun(t *testing.T) {
	l := newLab(t)
	l.hosts("a", "b")
	l.options.Serial = recipes.Batches{recipes.Hosts(1)}
	l.tasks(`{FILE(old)}, {FILE({{ item }}), loop: "{{ ['f'] if inventory_hostname == 'a' else [] }}"}`)
	l.apply()
	l.tasks(`{FILE({{ item }}), loop: "{{ ['f'] if inventory_hostname == 'b' else [] }}"}`)
	l.expect("listed", l.listed(), "old")
	l.expect("pruned", l.pruned(), "old")
}

func TestDelegatedTaskOutsideTheLimit(t *testing.T) {
	l := newLab(t)
	l.hosts("a", "b")
	l.tasks(`{FILE(of-{{ inventory_hostname }}), delegate_to: a}, {FILE(old), delegate_to: a}`)
	l.apply()
	l.tasks(`{FILE(g), delegate_to: a}`)
	l.options.Limit = "a"
	l.expect("within the limit", l.pruned(), "of-a")
	l.options.Limit = ""
	l.expect("without one", l.pruned(), "of-b, old")
}

func TestDamagedClaims(t *testing.T) {
	l := withLeftover(t)
	l.write(filepath.Join(l.state, "record-1/claims", strings.Repeat("a", 40)), "claims 1\npath - 1 - - 1 \"/f")
	if got := l.listed(); !strings.Contains(got, "leftovers were not looked for") || strings.Contains(got, "bob") {
		t.Errorf("listed: %s", got)
	}
	l.expect("drift", string(l.check().Drift()), string(report.InSync))
	l.expect("drift with --prune", string(l.check(prunes).Drift()), string(report.DriftUnknown))
	l.expect("pruned", l.pruned(), "")
}

type recipe func(*recipes.Host)

func (r recipe) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		r(h)
		return nil
	}))
}

func TestRecipe(t *testing.T) {
	l := newLab(t)
	write := func(names ...string) recipe {
		return func(h *recipes.Host) {
			for _, name := range names {
				h.Task(file.Content{Path: filepath.Join(l.root, name), Body: "x", Mode: 0o644})
			}
		}
	}
	l.recipe = write("alice", "bob")
	l.apply()
	l.recipe = write("alice")
	l.expect("listed", l.listed(), "bob")
	l.expect("pruned", l.pruned(), "bob")
}

// undeclared is a user's task without Effects, which has the probe and the plan of another.
type undeclared struct{ tasks.Task }

func (u undeclared) String() string { return "my " + u.Task.String() }

// computing is like undeclared, but its probe does not spell out any path.
type computing struct{ undeclared }

func (c computing) Probe() sh.Script {
	return `eval "$(` + sh.Cmd("echo", base64.StdEncoding.EncodeToString([]byte(c.Task.Probe()))) + ` | base64 -d)"`
}

func TestTaskWithoutEffectsKeepsAllThatIsNotPicked(t *testing.T) {
	l := newLab(t)
	content := func(name string) tasks.Task {
		return file.Content{Path: filepath.Join(l.root, name), Body: "x", Mode: 0o644}
	}
	do := func(all ...tasks.Task) { l.recipe = recipe(func(h *recipes.Host) { h.Do(all...) }) }
	do(content("a b"), content("bob"), content("carol"))
	l.apply()

	do(undeclared{content("a b")}, content("carol"))
	l.expect("listed", l.listed(), "bob (my file a b does not declare its Effects, and so may manage it)")
	do(computing{undeclared{content("a b")}})
	l.expect("pruned", l.pruned(), "")

	before := l.tree()
	l.apply(consents, func(s *settings) { s.record.PrunePaths = []string{l.root + "/bob"} })
	l.expect("picked", missing(before, l.tree()), "bob")

	do(content("a b"), expect.That{Condition: condition.Command{Name: "has space", Script: sh.Cmd("df", l.root)}})
	l.expect("pruned beside a built-in task", l.pruned(), "carol")
}
