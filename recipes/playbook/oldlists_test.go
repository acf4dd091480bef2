package playbook_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// upToDate has the Go tasks that refresh old lists.
type upToDate struct{}

func (u upToDate) Build(p *recipes.Play) error {
	p.Stage("packages", p.Inventory.Hosts(), u)
	return nil
}

func (upToDate) On(h *recipes.Host) error {
	h.Task(packages.Lists{})
	h.Task(packages.Set{Latest: []string{"other"}})
	h.Task(packages.Upgraded{})
	return nil
}

func TestOldPackageListsAreNoDrift(t *testing.T) {
	s := newPackagedSystem(t)
	const tasks = `
handlers: [{name: note, copy: {content: "", dest: /opt/upgraded}}]
tasks:
- {name: valid, apt: {update_cache: true, cache_valid_time: 3600}}
- {name: always, apt: {update_cache: true}}
- {name: present, apt: {name: other, update_cache: true}}
- {name: latest, apt: {name: other, state: latest, update_cache: true}, notify: note}
- {name: upgrade, apt: {upgrade: true, update_cache: true}}`
	do := func(script string) { s.apply(s.play("\ntasks:\n- shell: " + script)) }
	drifts := func(want ...report.Drift) {
		t.Helper()
		for i, r := range []recipes.Recipe{s.play(tasks), upToDate{}} {
			if got := s.check(r).Drift(); got != want[i] {
				t.Errorf("the check finds %s, want %s: %s", got, want[i], s.verdicts())
			}
		}
	}
	const age = "touch -d '1 day ago' /var/lib/apt/lists"
	s.apply(s.play(tasks))
	do(age)
	drifts(report.InSync, report.InSync)

	// A plan still allows for what newer lists offer, whichever check it comes from.
	for i, plan := range []func() error{
		func() error { _, made := s.plan(s.play(tasks)); return s.applyPlan(made, s.play(tasks)) },
		func() error { return s.applyPlan(s.saved(s.play(tasks)), s.play(tasks)) },
	} {
		version := strconv.Itoa(2 + i)
		debiantest.Publish(t, s.host, debiantest.Package{Name: "other", Version: version})
		do(age)
		if err := plan(); err != nil {
			t.Fatal(err)
		}
		do("dpkg-query -W other | grep " + version + " && rm /opt/upgraded")
	}

	// Such a check may not even mention the lists.
	do(age)
	install := s.play("\ntasks: [apt: {name: engine, update_cache: true}]")
	if err := s.applyPlan(s.saved(install), install); err != nil {
		t.Fatal(err)
	}

	// An upgrade that the old lists know of is drift.
	debiantest.Publish(t, s.host, debiantest.Package{Name: "other", Version: "4"})
	do("apt-get update && " + age)
	drifts(report.Drifted, report.Drifted)

	// Without lists, there is nothing to judge by.
	do("rm /var/lib/apt/lists/*_Packages* && " + age)
	drifts(report.Drifted, report.DriftUnknown)
}

func TestOldPackageListsHideNoUpgrade(t *testing.T) {
	s := newPackagedSystem(t)
	do := func(script string) { s.apply(s.play("\ntasks:\n- shell: " + script)) }
	const age = "find /etc/apt -exec touch -d '2 days ago' {} + && touch -d '1 day ago' /var/lib/apt/lists"
	do("apt-get install -y other engine")
	debiantest.Publish(t, s.host, debiantest.Package{Name: "other", Version: "2"})
	do(age)
	// Each task has a stage of its own, and the second is a rolling update.
	inGo := func(all ...tasks.Task) recipes.Recipe {
		return recipe(func(p *recipes.Play) error {
			for i, task := range all {
				p.Stage(strconv.Itoa(i), p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
					if i > 0 {
						h.RollingUpdate(&recipes.Rolling{Name: "upgrade", Before: []tasks.Task{command.Run{Name: "drain", Script: "true"}}})
					}
					h.Task(task)
					return nil
				}))
			}
			return nil
		})
	}
	patient := packages.Upgraded{CacheAge: 48 * time.Hour}
	site := s.play(`
tasks:
- {name: no refresh, apt: {name: other, state: latest}}
- {name: refresh, apt: {update_cache: true}}
- {name: present, apt: {name: other}}
- {name: current, apt: {name: engine, state: latest}}
- {name: upgrade, apt: {upgrade: true}}`)
	s.check(site)
	s.expect(s.verdicts(), "no refresh=ok refresh=ok present=ok current=ok upgrade=planned")
	for _, c := range []struct {
		recipe recipes.Recipe
		want   report.Drift
	}{
		{inGo(packages.Set{Latest: []string{"other"}}), report.Drifted},
		{inGo(packages.Refresh{}, packages.Request{Names: []string{"other"}, State: packages.Latest}), report.Drifted},
		{inGo(patient), report.InSync}, // its run keeps the lists
		{inGo(packages.Lists{}, patient), report.Drifted},
	} {
		if got := s.check(c.recipe).Drift(); got != c.want {
			t.Errorf("the check finds %s, want %s: %s", got, c.want, s.verdicts())
		}
	}
	if !strings.Contains(s.verdicts(), "drain=planned") {
		t.Errorf("the check foresees no rolling update: %s", s.verdicts())
	}
	do(`test -z "$(apt-cache madison other | grep ' 2 '; find /tmp /var -name Packages -o -name use)"`)

	// The plan of such a check has the upgrade.
	upgrade := inGo(packages.Upgraded{})
	saved := s.saved(upgrade)
	s.expect(s.verdicts(), "packages upgraded=planned")
	if err := s.applyPlan(saved, upgrade); err != nil {
		t.Fatal(err)
	}
	do("dpkg-query -W other | grep 2")

	// If a source does not answer, the check cannot tell.
	do("echo 'deb [trusted=yes] copy:/missing ./' >>/etc/apt/sources.list && " + age)
	for _, r := range []recipes.Recipe{upgrade, inGo(packages.Lists{}, patient)} {
		if got := s.check(r).Drift(); got != report.DriftUnknown {
			t.Errorf("without new lists, the check finds %s: %s", got, s.verdicts())
		}
	}
}

func TestOldPackageListsAreRenewedInTheTasksEnvironment(t *testing.T) {
	s := newPackagedSystem(t)
	s.apply(s.play(`
tasks:
- apt: {name: other}
- shell: find /etc/apt -exec touch -d '2 days ago' {} + && touch -d '1 day ago' /var/lib/apt/lists
- copy: {dest: /etc/own.conf, content: ""}`))
	debiantest.Publish(t, s.host, debiantest.Package{Name: "other", Version: "2"})
	debiantest.Write(t, s.host, "fakes/apt-get", `#!/bin/sh
case $* in *update) [ "$ROUTE" = proxy ] || exit 100 ;; esac
exec /usr/bin/apt-get "$@"`)
	s.must(os.Chmod(filepath.Join(s.host.Root, "fakes/apt-get"), 0o755))
	route := map[string]string{"ROUTE": "proxy"}
	inGo := recipe(func(p *recipes.Play) error {
		p.Stage("upgrade", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			h.Task(packages.Refresh{Environment: route})
			h.Task(packages.Request{Names: []string{"other"}, State: packages.Latest, Environment: route})
			return nil
		}))
		return nil
	})
	if got := s.check(inGo).Drift(); got != report.Drifted {
		t.Errorf("in Go, the check finds %s: %s", got, s.verdicts())
	}
	for variables, want := range map[string]report.Drift{
		"OTHER: x":     report.DriftUnknown,
		"ROUTE: proxy": report.Drifted,
		"ROUTE: proxy, APT_CONFIG: /etc/own.conf": report.DriftUnknown, // it would hide the new lists
	} {
		site := s.play("\nenvironment: {" + variables + "}\ntasks: [apt: {update_cache: true}, apt: {name: other, state: latest}]")
		if got := s.check(site).Drift(); got != want {
			t.Errorf("with %s, the check finds %s, want %s: %s", variables, got, want, s.verdicts())
		}
	}
}

func TestOldPackageListsAreRenewedOnlyIfNoHookMatters(t *testing.T) {
	s := newPackagedSystem(t)
	s.apply(s.play(`
tasks:
- apt: {name: other}
- shell: touch -d '1 day ago' /var/lib/apt/lists`))
	site := s.play("\ntasks: [apt: {update_cache: true, upgrade: dist}]")
	for hook, want := range map[string]report.Drift{
		`APT::Update::Post-Invoke-Success {"touch /var/lib/apt/periodic/update-success-stamp 2>/dev/null || true";};`: report.InSync,

		`APT::Update::Pre-Invoke {"touch /opt/hooked";};`:                  report.DriftUnknown,
		`apt::update::post-invoke {"touch /opt/hooked";};`:                 report.DriftUnknown,
		`Binary::apt-get::APT::Update::Pre-Invoke {"touch /opt/hooked";};`: report.DriftUnknown,
	} {
		debiantest.Write(t, s.host, "etc/apt/apt.conf.d/hook", hook+"\n")
		if got := s.check(site).Drift(); got != want {
			t.Errorf("with %s, the check finds %s, want %s: %s", hook, got, want, s.verdicts())
		}
	}
	if _, err := os.Stat(filepath.Join(s.host.Root, "opt/hooked")); err == nil {
		t.Error("a check has run a hook")
	}
}

// The source announces an index that it lacks, so an update fails if it asks for that.
func TestOldPackageListsAreRenewedWithoutOtherIndexes(t *testing.T) {
	s := newPackagedSystem(t)
	s.apply(s.play("\ntasks: [apt: {name: other}]"))
	debiantest.Publish(t, s.host, debiantest.Package{Name: "other", Version: "2"})
	s.apply(s.play(`
tasks:
- shell: |
    sed -i 's/^Types: deb/& deb-src/' /etc/apt/sources.list.d/toy.sources
    sed -n 's/Packages$/Sources/p' /repo/Release >/tmp/line && cat /tmp/line >>/repo/Release
    touch -d '1 day ago' /var/lib/apt/lists`))
	if got := s.check(s.play("\ntasks: [apt: {update_cache: true, upgrade: dist}]")).Drift(); got != report.Drifted {
		t.Errorf("the check finds %s, want the upgrade: %s", got, s.verdicts())
	}
	s.apply(s.play("\ntasks: [shell: '! apt-get update']"))
}

func TestOldPackageListsDoNotFailACheck(t *testing.T) {
	s := newPackagedSystem(t)
	debiantest.Publish(t, s.host, debiantest.Package{Name: "newcomer", Version: "1"})
	s.apply(s.play("\ntasks:\n- shell: touch -d '1 day ago' /var/lib/apt/lists"))
	site := s.play("\ntasks: [{name: refresh, apt: {update_cache: true}}, {name: install, apt: {name: 'newcom*'}}]")
	s.check(site)
	s.expect(s.verdicts(), "refresh=ok install=waiting")
	s.apply(site)
}

func TestOldPackageListsLeaveAHiddenTaskUnchecked(t *testing.T) {
	s := newScratchSystem(t)
	debiantest.Write(t, s.host, "fakes/rpm", "#!/bin/sh\n")
	if err := os.Chmod(filepath.Join(s.host.Root, "fakes/rpm"), 0o755); err != nil {
		t.Fatal(err)
	}
	for _, hidden := range []string{"false", "true"} {
		site := s.play("\ntasks: [{zypper: {name: '*', state: latest, update_cache: true}, no_log: " + hidden + "}]")
		if got := s.check(site).Drift(); got != report.DriftUnknown {
			t.Errorf("with no_log %s, the check finds %s: %s", hidden, got, s.verdicts())
		}
	}
}
