package runner_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// turnFeatures says what each turn of a [siteLoop] contains.
type turnFeatures struct {
	OwnHandler, SharedHandler, Rolling, IfChanged, Rescue, Once, Delegated, YAML, Fact bool

	OneName bool // for the stages of all sites
	Clash   bool // the shared handler and the rolling update differ for each site, which hrun refuses
}

// randomFeatures returns a combination that hrun accepts.
func randomFeatures(random *rand.Rand) turnFeatures {
	likely := func() bool { return random.IntN(3) > 0 }
	f := turnFeatures{OwnHandler: likely(), SharedHandler: likely(), IfChanged: likely(), Rescue: likely(), Once: likely(), Delegated: likely()}
	f.Fact = !likely()
	f.Rolling = !likely()
	f.YAML = !f.Rolling && likely()
	f.OneName = !f.IfChanged && likely()
	return f
}

// jobs returns the names of those that a turn has for its own site.
func (f turnFeatures) jobs() []string {
	has := map[string]bool{"check": true, "restart": f.OwnHandler, "migrate": f.IfChanged, "try": f.Rescue, "announce": f.Once, "yaml": f.YAML}
	maps.DeleteFunc(has, func(_ string, yes bool) bool { return !yes })
	return slices.Sorted(maps.Keys(has))
}

// siteLoop is a recipe that asks for a result for each site. Its hosts log all that they do.
type siteLoop struct {
	turnFeatures
	dir   string
	hosts []inventory.Host
	sites func() []string
}

func (r siteLoop) path(host, name string) string { return filepath.Join(r.dir, host, name) }

// logging fails if the file "broken" of the host has that line.
func (r siteLoop) logging(host, line string) sh.Script {
	return sh.Lines("! "+sh.Cmd("grep", "-qsxF", line, r.path(host, "broken")), sh.Cmd("echo", line)+" >>"+sh.Word(r.path(host, "log")))
}

func (r siteLoop) job(host, name, site string) command.Run {
	return command.Run{Name: name, Script: r.logging(host, name+" "+site)}
}

// logged is a handler's action.
type logged struct{ Script sh.Script }

func (a logged) Do() sh.Script   { return a.Script }
func (a logged) Paid() sh.Script { return "" }

func (r siteLoop) title(kind, site string) string {
	if r.OneName {
		return kind
	}
	return kind + " " + site
}

func (r siteLoop) Build(p *recipes.Play) error {
	for _, site := range r.sites() {
		var asked recipes.Step
		p.Stage(r.title("ask", site), r.hosts[:1], recipes.RoleFunc(func(h *recipes.Host) error {
			asked = h.Task(command.Run{Name: "ask", Script: sh.Cmd("echo", site)})
			if r.IfChanged && !r.OneName {
				h.Task(r.job(h.Name, "note", site)).IfChanged(asked)
			}
			return nil
		}))
		answer, known := p.Result(asked)
		if !known {
			return nil
		}
		p.Stage(r.title("deploy", site), r.hosts, recipes.RoleFunc(func(h *recipes.Host) error {
			r.deploy(h, site, answer.Stdout)
			return nil
		}))
		if r.Once {
			p.StageOnce(r.title("announce", site), r.hosts[1:], recipes.RoleFunc(func(h *recipes.Host) error {
				h.Do(r.job(h.Name, "announce", site))
				return nil
			}))
		}
	}
	p.Stage("end", r.hosts, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(r.job(h.Name, "end", "all"))
		return nil
	}))
	return nil
}

func (r siteLoop) deploy(h *recipes.Host, site, answer string) {
	if r.Fact {
		printed, known := h.Fact("name of "+site, sh.Cmd("echo", site))
		if !known {
			return
		}
		h.Do(r.job(h.Name, "fact", strings.TrimSpace(printed)))
	}
	written := h.Task(file.Content{Path: r.path(h.Name, site), Body: answer})
	shared := "all"
	if r.Clash {
		shared = site
	}
	if r.OwnHandler {
		written.Notify(h.Handler("restart "+site, logged{r.logging(h.Name, "restart "+site)}))
	}
	if r.SharedHandler {
		written.Notify(h.Handler("reload", logged{r.logging(h.Name, "reload "+shared)}))
	}
	if r.Rolling {
		drain, enable := r.job(h.Name, "drain", shared), r.job(h.Name, "enable", shared)
		h.RollingUpdate(&recipes.Rolling{Name: "update", Before: []tasks.Task{drain}, After: []tasks.Task{enable}})
	}
	if r.IfChanged {
		h.Task(r.job(h.Name, "migrate", site)).IfChanged(written)
	}
	if r.Rescue {
		h.Try(func(h *recipes.Host) error {
			h.Do(r.job(h.Name, "try", site))
			return nil
		}).Rescue(func(h *recipes.Host) error {
			h.Do(r.job(h.Name, "rescue", site))
			return nil
		})
	}
	if r.Delegated && h.Name == "b" {
		h.Task(r.job(h.Name, "register", site)).On(r.hosts[0])
	}
	if r.YAML {
		handler := playbook.Handler(h, `{name: notice, shell: "{{ notice }}"}`, vars.Named("notice", string(r.logging(h.Name, "notice all"))))
		playbook.Task(h, `shell: "{{ script }}"`, vars.Named("script", string(r.logging(h.Name, "yaml "+site)))).Notify(handler)
	}
	h.Do(r.job(h.Name, "check", site))
}

// withGaps returns the orders of a map in which the sites run as listed, although no build after the second turn
// starts with all that have run. Asked counts the turns that have begun.
func withGaps(sites []string, asked *atomic.Int64, random *rand.Rand) func() []string {
	var mu sync.Mutex
	return func() []string {
		mu.Lock()
		defer mu.Unlock()
		n := int(asked.Load())
		if n < 2 || n == len(sites) {
			return sites
		}
		done := slices.Clone(sites[:n])
		random.Shuffle(n, func(i, j int) { done[i], done[j] = done[j], done[i] })
		visited := random.IntN(n)
		return slices.Concat(done[:visited], sites[n:], done[visited:])
	}
}

// siteLab runs a [siteLoop] with the host record.
type siteLab struct {
	*lab
	recipe siteLoop
	asked  atomic.Int64
}

func newSiteLab(t *testing.T, features turnFeatures, hasGaps bool) *siteLab {
	l := &siteLab{lab: newLab(t, "a", "b", "c")}
	sites := []string{"alpha", "beta", "gamma", "delta"}
	l.recipe = siteLoop{features, l.dir, l.host, func() []string { return sites }}
	if hasGaps {
		l.recipe.sites = withGaps(sites, &l.asked, soak.Random(t))
	}
	return l
}

// outcome applies the recipe, and describes what has happened on each host.
func (l *siteLab) outcome(runID string, prune bool) string {
	l.asked.Store(0)
	opts := runner.Options{AllowDestroy: true, Reporter: report.Func(func(e report.Event) {
		if e.Kind == report.Task && e.Task == "command ask" {
			l.asked.Add(1)
		}
	})}
	ctx := program.WithBuild(l.t.Context(), func(b *program.Build) {
		b.HostRecord = &hostrecord.Options{Always: true, Prune: prune, Run: hostrecord.Run{ID: runID, Sources: []string{"sites"}}}
	})
	result, err := l.client(opts).Apply(ctx, l.recipe)
	text := fmt.Sprintf("error: %v\nwarnings: %q\n", err, result.Warnings)
	for _, h := range l.host {
		files, _ := filepath.Glob(l.path(h.Name, "*"))
		pending, _ := filepath.Glob(filepath.Join(h.Connection.State, "owed", "*"))
		text += fmt.Sprintf("%s: %+v\n\tfiles: %s\n\tpending: %d\n\tlog: %q\n", h.Name, result.Hosts[h.Name].Counts, files, len(pending), l.read(h.Name, "log"))
	}
	return strings.ReplaceAll(text, l.dir, "")
}

// A step fails on one host. The next run finishes its work, and prunes.
func TestSkippedTurnsChangeNothingOnTheHosts(t *testing.T) {
	t.Parallel()
	random := soak.Random(t)
	for range soak.Cases(1, 10) {
		f := randomFeatures(random)
		kinds := f.jobs()
		broken := kinds[random.IntN(len(kinds))] + " " + []string{"alpha", "beta", "gamma"}[random.IntN(3)]
		outcomes := map[bool]string{}
		for _, hasGaps := range []bool{false, true} {
			l := newSiteLab(t, f, hasGaps)
			l.write("b", "broken", broken)
			first := l.outcome("first", false)
			l.remove("b", "broken")
			second := l.outcome("second", true)
			outcomes[hasGaps] = first + second
			if !strings.HasPrefix(second, "error: <nil>") {
				t.Errorf("%+v, after %q has failed; gaps: %t\n%s", f, broken, hasGaps, second)
			}
		}
		if outcomes[true] != outcomes[false] {
			t.Errorf("%+v, where %q fails:\n%s\nwithout gaps:\n%s", f, broken, outcomes[true], outcomes[false])
		}
	}
}

func TestSkippedTurnsKeepTheirNames(t *testing.T) {
	t.Parallel()
	for want, features := range map[string]turnFeatures{
		`a different handler called "reload"`:        {SharedHandler: true, Clash: true},
		`a different rolling update called "update"`: {Rolling: true, OwnHandler: true, Clash: true},
		"has a task of this name with IfChanged":     {IfChanged: true, OneName: true},
	} {
		got := newSiteLab(t, features, true).outcome("only", false)
		if !strings.Contains(got, want) || strings.Contains(got, "check beta") {
			t.Errorf("want an error with %q after the first turn:\n%s", want, got)
		}
	}
}
