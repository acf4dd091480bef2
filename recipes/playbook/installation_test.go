package playbook_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// newPackagedSystem returns a host whose lists offer the package web, its dependency, and two that conflict.
func newPackagedSystem(t *testing.T) scratchSystem {
	s := newScratchSystem(t)
	debiantest.Publish(t, s.host,
		debiantest.Package{Name: "web", Version: "1", Control: "Depends: engine\n", Scripts: map[string]string{
			"postinst": "#!/bin/sh\n# not /etc/remark\necho root >/etc/aliases\nuseradd proxy\n",
		}},
		debiantest.Package{Name: "engine", Version: "1", Files: map[string]string{"etc/sites/default": "a\n"}},
		debiantest.Package{Name: "rival", Version: "1", Control: "Conflicts: other\n"},
		debiantest.Package{Name: "other", Version: "1"})
	s.apply(s.play("\ntasks: [apt: {update_cache: true}]"))
	return s
}

func TestCheckKnowsWhatAPackageBrings(t *testing.T) {
	s := newPackagedSystem(t)
	s.foresees(s.play(`
tasks:
- {name: web, apt: {name: web}}
- {name: not pulled in, apt: {name: telnet, state: absent}}
- {name: facts, package_facts: {}}
- {name: is absent, assert: {that: "'other' not in ansible_facts.packages and ansible_facts.packages.base[0].version != ''"}}
- {name: may be there, debug: {}, when: "'engine' in ansible_facts.packages"}
- {name: all names, debug: {msg: "{{ ansible_facts.packages | list }}"}}
- {name: other, apt: {name: other}}
- {name: pulled in, apt: {name: engine}}
- {name: shipped, file: {path: /etc/sites/default, state: absent}}
- {name: scripted, stat: {path: /etc/aliases}}
- {name: unrelated, stat: {path: /etc/remark}}
- {name: unrelated too, file: {path: /etc/securetty, state: absent}}
- {name: own directory, file: {path: /opt/site, state: directory}}
- {name: optional, file: {path: /etc/optional, mode: "0600"}, failed_when: false}
- {name: own group, group: {name: staffers}}
- {name: its user, user: {name: proxy, create_home: false}}`),
		"web=planned not pulled in=ok facts=ok is absent=ok may be there=waiting all names=waiting other=planned pulled in=waiting "+
			"shipped=waiting scripted=waiting unrelated=ok unrelated too=ok own directory=planned optional=waiting own group=planned its user=waiting",
		"web=changed not pulled in=ok facts=ok is absent=ok may be there=ok all names=ok other=changed pulled in=ok "+
			"shipped=changed scripted=ok unrelated=ok unrelated too=ok own directory=changed optional=ok own group=changed its user=ok")
	if left, _ := filepath.Glob(filepath.Join(s.host.Root, "tmp/tmp.*")); len(left) > 0 {
		t.Errorf("the check has left %s", left)
	}
}

func TestPackageFactsWaitForWhatAnInstallationRemoves(t *testing.T) {
	s := newPackagedSystem(t)
	s.apply(s.play("\ntasks: [apt: {name: other}]"))
	s.foresees(s.play(`
tasks:
- {name: rival, apt: {name: rival}}
- {name: facts, package_facts: {}}
- {name: is gone, debug: {}, when: "'other' not in ansible_facts.packages"}`),
		"rival=planned facts=waiting is gone=waiting", "rival=changed facts=ok is gone=ok")
}

func TestUncertainPackageHasNoDefault(t *testing.T) {
	s := newPackagedSystem(t)
	s.check(s.play(`
tasks:
- {name: web, apt: {name: web}}
- {name: facts, package_facts: {}}
- {name: default, debug: {msg: "{{ ansible_facts.packages.engine | default(0) }}"}}
- {name: get, debug: {msg: "{{ packages.get('engine', 0) }}"}}
- {name: count, debug: {msg: "{{ hostvars.a.ansible_facts.packages | length }}"}}
- {name: select, debug: {msg: "{{ ['engine'] | select('in', ansible_facts.packages) }}"}}
- {name: intersect, debug: {msg: "{{ ['engine'] | intersect(ansible_facts.packages) }}"}}`))
	s.expect(s.verdicts(), "web=planned facts=ok default=waiting get=waiting count=waiting select=waiting intersect=waiting")
}

func TestTaskThatFailsAfterAStepCountsOnce(t *testing.T) {
	s := newPackagedSystem(t)
	site := s.play("\ntasks: [{apt: {name: missing, update_cache: true}, ignore_errors: true}]")
	s.planAndApply(site)
	if got := s.apply(site).Hosts["a"]; got.OK != 0 || got.Rescued != 1 {
		t.Errorf("the counts are %+v, want one rescued task", got)
	}
}

func TestPackageThatCannotBeListedMayBringAnything(t *testing.T) {
	const rest = `
- {name: web, apt: {name: web}}
- {name: package, apt: {name: telnet, state: absent}}
- {name: file, stat: {path: /etc/securetty}}`
	s := newPackagedSystem(t)
	s.check(s.play("\ntasks:\n- {name: source, apt_repository: {repo: 'deb copy:/new ./', update_cache: false}}" + rest))
	s.expect(s.verdicts(), "source=planned web=planned package=waiting file=waiting")

	if err := os.Remove(filepath.Join(s.host.Root, "repo/engine_1_all.deb")); err != nil {
		t.Fatal(err)
	}
	s.check(s.play("\ntasks:" + rest))
	s.expect(s.verdicts(), "web=planned package=ok file=waiting")
}

func TestSavedPlanOutlastsThePackageLists(t *testing.T) {
	s := newPackagedSystem(t)
	const tasks = `
tasks:
- {name: valid, apt: {cache_valid_time: 3600}}
- {name: recent, apt: {update_cache: true}}
- {name: web, apt: {name: web}}`
	made := s.saved(s.play(tasks))
	s.expect(s.verdicts(), "valid=ok recent=ok web=planned")
	s.apply(s.play("\ntasks:\n- command: find /etc/apt /var/lib/apt -exec touch -d @1 {} +\n- command: touch -d '2 hours ago' /var/lib/apt/lists"))
	site := s.play(tasks)
	made.Made = time.Now()
	if err := s.applyPlan(made, site); err == nil {
		t.Fatal("a new plan is applied to old lists")
	}
	made.Made = made.Made.Add(-2 * time.Hour)
	if err := s.applyPlan(made, site); err != nil {
		t.Fatal(err)
	}
}
