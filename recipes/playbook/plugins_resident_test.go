package playbook_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

// withPython writes the module py, which runs its argument and returns what that puts in r. Its
// result also has the ID of the resident that has forked it, or 0. The hosts get the system's
// Python, and a directory for temporary files.
func (l *lab) withPython() {
	needAnsible(l)
	l.write("library/py.py", `#!/usr/bin/python
import os, sys
from ansible.module_utils import basic
from ansible.module_utils.common import respawn
module = basic.AnsibleModule({"code": {"default": ""}, "password": {"no_log": True}}, supports_check_mode=True)
parent = os.getppid()
r = {"resident": parent if os.path.exists("/proc/%d/fd/102" % parent) else 0}
with open(os.environ["dir"] + "/residents", "a") as f:
    f.write("%d\n" % r["resident"] if r["resident"] else "")
exec(module.params["code"])
module.exit_json(**r)
`)
	l.write("group_vars/all.yml", "ansible_python_interpreter: /usr/bin/python3\n")
	l.load()
	l.must(os.Mkdir(l.dir+"/a/tmp", 0o755))
	l.write("a/.bashrc", "")
	l.logsIn(`export dir HOME=$dir TMPDIR=$dir/tmp; . $dir/.bashrc`)
}

// leavesNothing applies a play, in which a resident must have been used.
func (l *lab) leavesNothing(play playbook.Playbook) {
	l.Helper()
	l.apply(play)
	residents := strings.Fields(l.read("a/residents"))
	l.hasEnded(residents)
	if left, _ := os.ReadDir(l.dir + "/a/tmp"); len(residents) == 0 || len(left) > 0 {
		l.Errorf("the residents were %v, and the files %v are left", residents, left)
	}
}

// An interpreter behind a script has no resident, so it shows what a new process has.
func forksAreFresh(l *lab) {
	l.withPython()
	l.must(os.Chmod(l.write("a/python", "#!/bin/sh\nexec /usr/bin/python3\n"), 0o755))
	l.write("look.py", `import gc, locale, pkgutil, signal, stat, tempfile, threading
inside = lambda path: path.replace(sys.path[0], "ZIP")
r["state"] = dict(
    environment=dict(os.environ), directory=os.getcwd(), stdin=sys.stdin.read(), arguments=[inside(a) for a in sys.argv], path=sys.path[1:],
    status=[line for line in open("/proc/self/status") if line.startswith(("Umask", "Uid", "Gid", "Groups", "SigBlk", "SigIgn", "Threads", "Cap"))],
    limits=[line for line in open("/proc/self/limits") if "file locks" not in line],  # that one tells tasks apart
    group=os.getpgrp(), collects=gc.isenabled(),
    children=open("/proc/self/task/%d/children" % os.getpid()).read() if os.path.exists("/proc/thread-self/children") else "",
    locale=locale.setlocale(locale.LC_ALL), encoding=sys.stdout.encoding, temporary=tempfile.gettempdir(), stain=hasattr(basic, "stain"),
    file=inside(basic.__file__), package=[inside(p) for p in sys.modules["ansible.module_utils"].__path__],
    source=len(pkgutil.get_data("ansible.module_utils", "basic.py")), stained="stain" in sys.modules)
import random
r["random"], r["descriptors"] = random.random(), len(os.listdir("/proc/self/fd"))
`)
	l.leavesNothing(l.play(`
vars:
  look: "{{ lookup('file', 'look.py') }}"
  soil: |
    import signal, tempfile
    basic.stain = sys.modules["stain"] = os.environ["STAIN"] = tempfile.tempdir = "/"
    os.chdir("/usr"), os.umask(0), sys.path.append("/stain"), signal.signal(signal.SIGUSR1, signal.SIG_IGN), module.warn("stain")
tasks:
- {py: {code: "{{ look }}"}, register: new, vars: {ansible_python_interpreter: "{{ dir }}/python"}}
- {py: {code: "{{ look }}"}, register: first}
- py: {code: "{{ soil }}"}
- ping:
- {py: {code: "{{ look }}"}, register: forks, loop: [1, 2]}
- assert:
    that: [item.state == new.state, item.warnings is undefined, item.random != first.random]
    fail_msg: "these differ: {{ item.state.items() | reject('in', new.state.items() | list) | map('first') | list }}"
  loop: "{{ forks.results + [first | combine({'random': 0})] }}"
- assert:
    that:
    - first.resident == 0 and new.resident == 0 and forks.results.0.resident > 0
    - forks.results.0.random != forks.results.1.random and forks.results.1.descriptors == 4`))
	if pids := strings.Fields(l.read("a/residents")); len(pids) != 3 || pids[0] != pids[2] {
		l.Errorf("the residents are %v, want one for all", pids)
	}
}

func forksSeeTheLogin(l *lab) {
	l.withPython()
	l.leavesNothing(l.play(`
vars: {look: "r['seen'] = '%s %03o %s' % (os.environ.get('COLOR'), os.umask(0), os.listdir('.') != [])"}
tasks:
- {py: {code: "{{ look }}"}, loop: [red, red, "it's\ngreen", red], environment: {COLOR: "{{ item }}"}, register: own}
- {py: {code: "{{ look }}"}, loop: [1, 2], register: unset}
- shell: echo 'export COLOR=blue; umask 077' >~/.bashrc
- {py: {code: "{{ look }}"}, loop: [1, 2], register: renewed}
- assert:
    that:
    - own.results | map(attribute='seen') | map('regex_replace', ' .*') | list == own.results | map(attribute='item') | list
    - unset.results.1.seen is match('None ') and unset.results.1.resident > 0
    - renewed.results | map(attribute='seen') | unique | list == ['blue 077 True'] and renewed.results.1.resident > 0`))
}

// Ansible imports the package systemd before any module runs, if there is one.
func forksSeeWhatIsInstalled(l *lab) {
	l.withPython()
	if out, err := exec.Command("/usr/bin/python3", "-m", "venv", "--without-pip", l.dir+"/a/venv").CombinedOutput(); err != nil {
		l.Fatalf("%v: %s", err, out)
	}
	var tasks string
	for _, step := range [][2]string{
		{"true", "None"},
		{"mkdir systemd; echo 'version = 1; journal = daemon = 0' >systemd/__init__.py", "1"},
		{"echo 'version = 22; journal = daemon = 0' >systemd/__init__.py", "22"},
		{"rm -r systemd; echo $dir/more >more.pth", "None"},
		{"mkdir $dir/more; echo 'raise ImportError' >$dir/more/systemd.py", "None"},
		{"echo 'version = 3; journal = daemon = 0' >$dir/more/systemd.py", "3"},
	} {
		tasks += `
- shell: "cd $dir/venv/lib/*/site-packages; ` + step[0] + `"
- {py: {code: "{{ look }}"}, loop: [1, 2], register: got}
- assert: {that: ["got.results | map(attribute='seen') | unique | list == ['` + step[1] + `']", got.results.1.resident > 0]}`
	}
	l.leavesNothing(l.play(`
vars:
  ansible_python_interpreter: "{{ dir }}/venv/bin/python"
  look: "r['seen'] = str(getattr(sys.modules.get('systemd'), 'version', None))"
tasks:` + tasks + `
- shell: cd $dir/venv/bin; rm python; printf '#!/bin/sh\necho wrapped >>$dir/log; exec /usr/bin/python3\n' >python; chmod +x python
- {py: , loop: [1, 2]}
- shell: rm $dir/venv/bin/python
- {py: , register: got, failed_when: got.rc != 127}`))
	l.expect(l.read("a/log"), "wrapped wrapped")
}

// The shell has a host name of its own.
func forksSeeTheHostName(l *lab) {
	testenv.NeedRoot(l)
	l.withPython()
	l.write("a/lib/sitecustomize.py", "import platform\nplatform.node()\n")
	l.write("a/.bashrc", `export PYTHONPATH=$dir/lib PYTHONDONTWRITEBYTECODE=1; set -- unshare --uts "$@"`)
	l.leavesNothing(l.play(`
tasks:
- {py: , loop: [1, 2]}
- shell: '[ "$(readlink /proc/self/ns/uts)" != "{{ lookup("pipe", "readlink /proc/self/ns/uts") }}" ] && hostname renamed'
- {py: {code: "import platform; r['name'] = platform.node()"}, register: got, failed_when: got.name != 'renamed'}`))
}

// Only the workers of modules without an action plugin are used again.
func actionPluginsStartAfresh(l *lab) {
	l.withPython()
	l.write("action_plugins/stain.py", `import sys
from ansible.plugins.action import ActionBase
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        stained, sys.stain = hasattr(sys, "stain"), True
        ActionBase._execute_module = None
        return {"failed": stained}
`)
	l.leavesNothing(l.play("\ntasks: [py: , stain: , py: , stain: , stain: , py: ]"))
}

func forksEndLikeProcesses(l *lab) {
	l.withPython()
	l.leavesNothing(l.play(`
vars: {ansible_async_dir: "{{ dir }}/jobs"}
tasks:
- py:
- py:
    code: |
      import atexit, threading, time
      unclosed = open(os.environ["dir"] + "/log", "a")
      threading.Thread(target=lambda: (time.sleep(0.1), unclosed.write("thread "))).start()
      atexit.register(unclosed.write, "atexit ")
- py: {code: "type(module).kept = open(os.environ['dir'] + '/kept', 'w'); module.kept.write('flushed')"}
- {py: {code: "r['text'] = 'x' * len(module.params['password'] * 3)", password: "{{ 'y' * 100000 }}"}, register: large, no_log: true}
- {py: {code: "print('out'), os.write(2, b'e' * 100000), sys.exit(3)"}, register: exits, ignore_errors: true}
- {py: {code: "1 / 0"}, register: raises, ignore_errors: true}
- {py: {code: "import shutil; shutil.rmtree(os.path.dirname(sys.path[0])); os.kill(os.getpid(), 9)"}, register: killed, ignore_errors: true}
- {py: {code: "respawn.has_respawned() or respawn.respawn_module(sys.executable); r.update(respawned=True)"}, register: again}
- {py: {code: "r['checks'] = module.check_mode"}, check_mode: true, register: checked}
- {py: {code: "r['late'] = True"}, async: 600, poll: 1, register: polled}
- {py: {code: "r['late'] = True"}, async: 600, poll: 0, register: job}
- {async_status: {jid: "{{ job.ansible_job_id }}"}, register: job, until: job is finished, retries: 600, delay: 1}
- assert:
    that:
    - large.text | length == 300000 and large.resident > 0
    - exits.rc == 3 and exits.module_stdout == 'out\n' and exits.module_stderr | length == 100000
    - raises is failed and 'division by zero' in raises | string
    - killed.rc == 137
    - again.respawned and checked.checks and checked.resident == large.resident and polled.late and job.late`))
	l.expect(l.read("a/log"), "thread atexit")
	l.expect(l.read("a/kept"), "flushed")
}

func daemonsOutliveTheResident(l *lab) {
	l.withPython()
	l.write("daemon.py", `import subprocess
script = "until [ -e $dir/go ] || [ ! -d $dir ]; do sleep 0.05; done; echo alive >>$dir/log"
r["pid"] = subprocess.Popen(["sh", "-c", script], stderr=subprocess.DEVNULL, close_fds=False, start_new_session=True).pid
open(os.environ["dir"] + "/daemons", "a").write("%d\n" % r["pid"])
`)
	l.leavesNothing(l.play("\ntasks: [{py: {code: \"{{ lookup('file', 'daemon.py') }}\"}, loop: [1, 2, 3]}]"))
	l.write("a/go", "")
	l.hasEnded(strings.Fields(l.read("a/daemons")))
	l.expect(l.read("a/log"), "alive alive alive")
}

// A reboot is like the last two cases at once.
func residentsAreReplaced(l *lab) {
	l.withPython()
	l.apply(l.play(`
tasks:
- py:
- {name: hangs, py: {code: "import time; time.sleep(3600)"}, timeout: 3, ignore_errors: true}
- py:
- name: kills
  py: {code: "open(os.environ['dir'] + '/log', 'a').write('once '); r['resident'] and os.kill(r['resident'], 9)"}
  ignore_errors: true
- {py: , loop: [1, 2], register: got, failed_when: item == 2 and got.resident == 0}
- shell: kill {{ got.results.1.resident }}; while [ -e /proc/{{ got.results.1.resident }}/fd/102 ]; do sleep 0.01; done
- {py: , loop: [1, 2], register: got, failed_when: item == 2 and got.resident == 0}
- meta: reset_connection
- {py: , loop: [1, 2], register: got, failed_when: item == 2 and got.resident == 0}`))
	l.expect(string(l.event("hangs").Result)+" "+string(l.event("kills").Result)+" "+l.read("a/log"), "rescued rescued once")
	l.hasEnded(strings.Fields(l.read("a/residents")))
}

func checksUseAResident(l *lab) {
	l.withPython()
	l.check(l.play("\ntasks: [{py: , loop: [1, 2, 3]}]"))
	pids := strings.Fields(l.read("a/residents"))
	l.hasEnded(pids)
	if len(pids) != 2 {
		l.Errorf("the residents are %v", pids)
	}
}

// The project's version of one of Ansible's libraries is imported by each call.
func ownModuleUtilsAreNotShared(l *lab) {
	l.withPython()
	l.write("module_utils/basic.py", `import json, os
open(os.environ["dir"] + "/log", "a").write("imported ")
print(json.dumps({}))
raise SystemExit
`)
	l.write("library/bare.py", "#!/usr/bin/python\nfrom ansible.module_utils import basic\n")
	l.apply(l.play("\ntasks: [{bare: , loop: [1, 2, 3]}]"))
	l.expect(l.read("a/log"), "imported imported imported")
}

// The second user of the host looks at the resident, and tries to open its descriptors.
func residentsArePrivate(l *lab) {
	testenv.NeedRoot(l)
	l.withPython()
	l.write("a/other.sh", `cd /proc/$1 || exit
tr '\0' ' ' <cmdline
for name in fd/100 fd/101 fd/102 environ mem; do
	(true <$name) 2>/dev/null && echo "reads $name"
	(true >>$name) 2>/dev/null && echo "writes $name"
done
true`)
	l.leavesNothing(l.play(`
tasks:
- py:
- py:
    password: hunter2
    code: |
      import subprocess
      script = open(os.environ["dir"] + "/other.sh").read()
      r["other"] = subprocess.check_output(["sh", "-c", script, "sh", str(parent)], user=65534, group=65534, extra_groups=[], text=True)
      r["holds"] = sorted({os.readlink(entry.path).split(":")[0] for entry in os.scandir("/proc/%d/fd" % parent)})
      r["directory"] = os.readlink("/proc/%d/cwd" % parent)
  register: got
- assert: {that: ["got.other == '/usr/bin/python3 '", "got.holds == ['/dev/null', '/memfd', 'anon_inode', 'pipe']", "got.directory == '/'"]}`))
}

// Another user gets a new login for each call, and keeps no process.
func otherUsersHaveNoResident(l *lab) {
	testenv.NeedRoot(l)
	l.withPython()
	l.write("library/who.py", `#!/usr/bin/python
import os
from ansible.module_utils.basic import AnsibleModule
AnsibleModule({}).exit_json(user=os.getuid(), groups=os.getgroups(), forked=os.path.exists("/proc/%d/fd/102" % os.getppid()))
`)
	l.write("a/groups", "11")
	l.sudo(`shift 5; exec setpriv --reuid 65534 --groups "$(cat $dir/groups)" "$@"`)
	l.apply(l.play(`
tasks:
- {who: , loop: [1, 2], register: before}
- {who: , become: true, become_user: nobody, register: first}
- copy: {content: "12", dest: "{{ dir }}/groups"}
- {who: , become: true, become_user: nobody, register: second}
- {who: , register: after}
- assert:
    that:
    - before.results.1.forked and after.forked and after.user == 0
    - first.user == 65534 and first.groups == [11] and second.groups == [12] and not second.forked`))
}

func TestBridgedActionPluginsStartAfresh(t *testing.T)  { actionPluginsStartAfresh(newLab(t, "a")) }
func TestBridgedForksSeeTheHostName(t *testing.T)       { forksSeeTheHostName(newLab(t, "a")) }
func TestBridgedForksAreFresh(t *testing.T)             { forksAreFresh(newLab(t, "a")) }
func TestBridgedForksSeeTheLogin(t *testing.T)          { forksSeeTheLogin(newLab(t, "a")) }
func TestBridgedForksSeeWhatIsInstalled(t *testing.T)   { forksSeeWhatIsInstalled(newLab(t, "a")) }
func TestBridgedForksEndLikeProcesses(t *testing.T)     { forksEndLikeProcesses(newLab(t, "a")) }
func TestBridgedDaemonsOutliveTheResident(t *testing.T) { daemonsOutliveTheResident(newLab(t, "a")) }
func TestBridgeReplacesResidents(t *testing.T)          { residentsAreReplaced(newLab(t, "a")) }
func TestBridgedChecksUseAResident(t *testing.T)        { checksUseAResident(newLab(t, "a")) }
func TestBridgeSharesNoOwnModuleUtils(t *testing.T)     { ownModuleUtilsAreNotShared(newLab(t, "a")) }
func TestBridgeKeepsResidentsPrivate(t *testing.T)      { residentsArePrivate(newLab(t, "a")) }
func TestBridgeGivesOtherUsersNoResident(t *testing.T) {
	otherUsersHaveNoResident(newSerialLab(t, "a"))
}
