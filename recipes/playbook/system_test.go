package playbook_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// scratchSystem is a lab whose host is a scratch root with the real apt and useradd.
type scratchSystem struct {
	*lab
	host *taskstest.Host
}

const enterRoot = `mount --bind /usr "$0/usr" && mount -o remount,bind,ro "$0/usr" && mount --bind "$0/fakes" "$0/usr/local/sbin" &&
mount --rbind /proc "$0/proc" && mount --rbind /dev "$0/dev" && mount --bind "$0/kernel" "$0/proc/sys" &&
TMPDIR=/tmp exec chroot "$0" "$@"`

const (
	fakeCrontab = `user=root; if [ "$1" = -u ]; then user=$2; shift 2; fi
id "$user" >/dev/null || exit
file=/var/spool/cron/$user
if [ "$1" = - ]; then cat >$file; elif [ -e $file ]; then cat $file; else echo "no crontab for $user" >&2; exit 1; fi`

	fakeSystemctl = `for unit; do :; done
case $1 in
show)
	[ "$3" = "${3#Names,}" ] || exit 1
	echo "Id=$unit"
	if [ -e /etc/systemd/system/$unit ]; then echo LoadState=loaded; else echo LoadState=not-found; fi
	if [ -e /run/$unit.active ]; then echo ActiveState=active; else echo ActiveState=inactive; fi
	if [ -e /run/$unit.enabled ]; then echo UnitFileState=enabled; else echo UnitFileState=disabled; fi ;;
start | restart) : >/run/$unit.active ;;
stop) rm /run/$unit.active ;;
enable) : >/run/$unit.enabled ;;
esac`

	fakeSysctl = `if [ "$1" = -w ]; then echo "$2"; else cat "$2"; fi |
while IFS== read -r name value; do echo "$value" >/proc/sys/$name; done`
)

func newScratchSystem(t *testing.T) scratchSystem {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "apt-get", "dpkg", "useradd")
	s := scratchSystem{newLab(t, "a"), debiantest.NewHost(t, "dash")}
	for name, text := range map[string]string{
		"etc/login.defs": "USERGROUPS_ENAB yes\n", "etc/shadow": "root:*:1::::::\n", "home/.keep": "", "var/spool/cron/.keep": "",
		"etc/systemd/system/web.service": "", "kernel/one": "0\n", "kernel/two": "0\n",
		"kernel/three": "0\n", "etc/sysctl.conf": "three=3\n",
		"var/cache/debconf/config.dat": "", "var/cache/debconf/templates.dat": "",
		"etc/pam.d/login": "# PAM\nauth required pam_a.so\nauth required pam_b.so\n",
	} {
		debiantest.Write(t, s.host, name, text)
	}
	for name, script := range map[string]string{"crontab": fakeCrontab, "systemctl": fakeSystemctl, "sysctl": fakeSysctl} {
		debiantest.Write(t, s.host, "fakes/"+name, "#!/bin/sh\n"+script+"\n")
		if err := os.Chmod(filepath.Join(s.host.Root, "fakes", name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	s.options.Dialers = transport.ByKind{inventory.Local: local.Prefix(func(inventory.Host) []string {
		return []string{"unshare", "-m", "sh", "-c", enterRoot, s.host.Root}
	})}
	s.apply(s.play("\ntasks: [command: test -e /fakes/crontab]")) // the tests must not reach this machine's own root
	return s
}

// verdicts is like results, but has one entry for a task with several steps.
func (s scratchSystem) verdicts() string {
	var all []string
	for _, e := range s.events {
		if entry := e.Task + "=" + string(e.Result); e.Kind == report.Task && (all == nil || all[len(all)-1] != entry) {
			all = append(all, entry)
		}
	}
	return strings.Join(all, " ")
}

// foresees expects the verdicts of a check, and then those of applying its saved plan.
func (s scratchSystem) foresees(site playbook.Playbook, checked, applied string) {
	s.Helper()
	made := s.saved(site)
	s.expect(s.verdicts(), checked)
	if err := s.applyPlan(made, site); err != nil {
		s.Fatalf("applying the plan: %v", err)
	}
	s.expect(s.verdicts(), applied)
}

// exactly is foresees for a check that knows all that apply does.
func (s scratchSystem) exactly(site playbook.Playbook, checked string) {
	s.Helper()
	s.foresees(site, checked, strings.ReplaceAll(checked, "=planned", "=changed"))
}

// clean expects a check that finds nothing planned or waiting.
func (s scratchSystem) clean(site playbook.Playbook) {
	s.Helper()
	s.check(site)
	if got := s.verdicts(); strings.Contains(got, "=planned") || strings.Contains(got, "=waiting") {
		s.Errorf("the converged host is not clean: %s", got)
	}
}

func TestCheckPlansFromNewAccounts(t *testing.T) {
	s := newScratchSystem(t)
	site := s.play(`
tasks:
- {name: web, group: {name: web}}
- {name: db, group: {name: db}}
- {name: ann, user: {name: ann, group: web, groups: db}, register: ann}
- {name: bob, user: {name: bob, groups: [web, db]}}
- {name: owned, file: {path: /opt/site, state: directory, owner: bob, group: web}}
- {name: job, cron: {name: job, job: a, user: ann}}
- {name: join web, user: {name: root, groups: web, append: true}}
- {name: join db, user: {name: root, groups: db, append: true}}
- {name: joined, user: {name: root, groups: web, append: true}}
- {name: gid, debug: {msg: "{{ ann.group }}"}}
- {name: members, getent: {database: group, key: web}}
- {name: other entry, getent: {database: group, key: root}}
- {name: in a home, lineinfile: {path: /home/bob/.profile, line: a, create: true}}`)
	const known = "web=planned db=planned ann=planned bob=planned owned=planned job=planned join web=planned join db=planned joined=ok "
	s.foresees(site, known+"gid=waiting members=waiting other entry=ok in a home=waiting",
		strings.ReplaceAll(known, "planned", "changed")+"gid=ok members=ok other entry=ok in a home=changed")
	s.clean(site)
}

func TestCheckPlansSeveralEntriesOfOneFile(t *testing.T) {
	s := newScratchSystem(t)
	const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJ"
	site := s.play(`
tasks:
- {name: job a, cron: {name: a, job: a}}
- {name: job b, cron: {name: b, job: b, user: root}}
- {name: job a again, cron: {name: a, job: a, user: root}}
- {name: file a, cron: {name: a, job: a, user: root, cron_file: /opt/jobs}}
- {name: file b, cron: {name: b, job: b, user: root, cron_file: /opt/jobs}}
- {name: key a, authorized_key: {user: root, key: ` + key + `a}}
- {name: key b, authorized_key: {user: root, key: ` + key + `b}}
- {name: key a again, authorized_key: {user: root, key: ` + key + `a}}
- {name: one, sysctl: {name: one, value: "1", sysctl_set: true}}
- {name: two, sysctl: {name: two, value: "2"}}
- {name: two again, sysctl: {name: two, value: "2"}}
- {name: only in the file, sysctl: {name: three, value: "3"}}
- {name: core, pam_limits: {domain: a, limit_type: soft, limit_item: core, value: "0", dest: /opt/limits}}
- {name: nproc, pam_limits: {domain: a, limit_type: soft, limit_item: nproc, value: "9", dest: /opt/limits}}`)
	s.exactly(site, "job a=planned job b=planned job a again=ok file a=planned file b=planned key a=planned key b=planned key a again=ok "+
		"one=planned two=planned two again=ok only in the file=ok core=planned nproc=planned")
	s.clean(site)
}

func TestCheckDoesNotKnowTheTimeStampOfAPAMFile(t *testing.T) {
	s := newScratchSystem(t)
	s.foresees(s.play(`
tasks:
- {name: a, pamd: {name: login, type: auth, control: required, module_path: pam_a.so, new_control: optional}}
- {name: b, pamd: {name: login, type: auth, control: required, module_path: pam_b.so, new_control: optional}}`),
		"a=planned b=waiting", "a=changed b=changed")
}

func TestCheckFollowsAService(t *testing.T) {
	s := newScratchSystem(t)
	s.foresees(s.play(`
tasks:
- {name: edit, copy: {dest: /etc/systemd/system/web.service, content: new}}
- {name: reload, systemd: {daemon_reload: true}}
- {name: enable, systemd: {name: web, enabled: true}}
- {name: start, systemd: {name: web.service, state: started}}
- {name: both, systemd: {name: web, state: started, enabled: true}, register: both}
- {name: status, debug: {var: both.status.ActiveState}}
- {name: restart, systemd: {name: web, state: restarted}}
- {name: add, copy: {dest: /etc/systemd/system/db.service, content: new}}
- {name: new unit, systemd: {name: db, state: started, daemon_reload: true}, register: db}
- {name: its result, debug: {var: db.changed}}`),
		"edit=planned reload=ok enable=planned start=planned both=ok status=waiting restart=planned "+
			"add=planned new unit=waiting its result=waiting",
		"edit=changed reload=ok enable=changed start=changed both=ok status=ok restart=changed "+
			"add=changed new unit=changed its result=ok")
}

func TestCheckOfPackages(t *testing.T) {
	s := newScratchSystem(t)
	debiantest.Publish(t, s.host,
		debiantest.Package{Name: "lib", Version: "1"}, debiantest.Package{Name: "app", Version: "1", Control: "Depends: lib\n"})
	if err := os.Chtimes(filepath.Join(s.host.Root, "var/lib/apt/lists"), time.Time{}, time.Unix(1, 0)); err != nil {
		t.Fatal(err)
	}
	site := s.play(`
tasks:
- {name: update, apt: {update_cache: true, cache_valid_time: 3600}}
- {name: valid, apt: {update_cache: true, cache_valid_time: 3600}}
- {name: installed, apt: {name: base, update_cache: true}}
- {name: early, file: {path: /opt/gone, state: absent}}
- {name: app, apt: {name: app}}
- {name: dependency, apt: {name: lib}}
- {name: still installed, apt: {name: base}}
- {name: its user, user: {name: app}}
- {name: latest, apt: {name: app, state: latest}}
- {name: again, apt: {update_cache: true}}
- {name: upgrade, apt: {upgrade: dist, update_cache: true}}
- {name: unused, apt: {autoremove: true}}
- {name: facts, package_facts: {}}`)
	s.foresees(site,
		"update=planned valid=ok installed=ok early=ok app=planned dependency=waiting still installed=ok its user=waiting "+
			"latest=waiting again=planned upgrade=waiting unused=waiting facts=waiting",
		"update=changed valid=ok installed=ok early=ok app=changed dependency=ok still installed=ok its user=changed "+
			"latest=ok again=ok upgrade=ok unused=ok facts=ok")
	s.clean(site)
}

func TestCheckPlansIndependentSources(t *testing.T) {
	s := newScratchSystem(t)
	s.exactly(s.play(`
tasks:
- {name: a, apt_repository: {repo: "deb copy:/a ./", filename: a, update_cache: false}}
- {name: b, apt_repository: {repo: "deb copy:/b ./", filename: b, update_cache: false}}
- {name: c, yum_repository: {name: c, description: c, baseurl: "file:///c", reposdir: /opt, file: all, mode: "600"}}
- {name: d, yum_repository: {name: d, description: d, baseurl: "file:///d", reposdir: /opt, file: all}}
- {name: installed, apt: {name: base}}
- {name: x, debconf: {name: base, question: base/x, vtype: string, value: a}}
- {name: z, debconf: {name: base, question: base/z, vtype: string, value: a}}`),
		"a=planned b=planned c=planned d=planned installed=ok x=planned z=planned")
}

func TestCheckOfWorkThatAnEarlierStepDoes(t *testing.T) {
	l := newLab(t, "a")
	l.check(l.play(`
tasks:
- {name: lists, dnf: {update_cache: true}}
- {name: mount, mount: {path: "{{ dir }}/data", src: none, fstype: tmpfs, state: mounted, fstab: "{{ dir }}/fstab"}}
- {name: below, copy: {dest: "{{ dir }}/data/a", content: a}}
- {name: beside, copy: {dest: "{{ dir }}/a", content: a}}`))
	l.expect(l.results(), "lists=ok mount=planned mount=waiting below=waiting beside=planned")
}

func TestPlannedLocalFactsLeaveTheOthersKnown(t *testing.T) {
	l := newLab(t, "a")
	l.check(l.play(`
tasks:
- {name: write, copy: {dest: "{{ dir }}/app.fact", content: "1"}}
- {name: gather, setup: {fact_path: "{{ dir }}", gather_subset: min}}
- {name: system, debug: {msg: "{{ ansible_system }}"}}
- {name: local, debug: {msg: "{{ ansible_local.app | default(0) }}"}}
- {name: in the mapping, debug: {msg: "{{ ansible_facts.ansible_local.app | default(0) }}"}}`))
	l.expect(l.results(), "write=planned gather=ok system=ok local=waiting in the mapping=waiting")
}
