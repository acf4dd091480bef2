package ansibleplaybook_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

const twoPlays = `
- name: first
  hosts: all
  gather_facts: false
  vars: {stage: test}
  tasks:
    - {name: one, shell: "echo one >>made"}
    - {name: two, shell: "echo two >>made"}
- name: second
  hosts: all
  gather_facts: false
  serial: 1
  tasks:
    - {name: three, shell: "echo three-{{ inventory_hostname }} >>made"}`

// withCallbacks returns a project whose playbook writes each task to the file "made".
func withCallbacks(t *testing.T) project {
	p := newProject(t)
	p.must(os.Symlink(p.program, p.path("bin/hrun")))
	p.write("one", "a ansible_connection=local\n")
	p.write("two", "a ansible_connection=local\nb ansible_connection=local\n")
	p.write("site.yml", strings.ReplaceAll(twoPlays, ">>made", ">>"+p.path("made")))
	return p
}

// callback writes a plugin, given the body of its class.
func (p project) callback(name string, lines ...string) {
	p.write("callback_plugins/"+name+".py", `import atexit, json, os, signal, sys, time
from ansible import context
from ansible.plugins.callback import CallbackBase
def note(*words):
    with open("`+name+`.log", "a") as f: print(*words, file=f)
class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    `+strings.Join(lines, "\n    ")+"\n")
}

// recorder adds a callback that notes what starts and ends.
func (p project) recorder() {
	p.callback("recorder",
		"def v2_playbook_on_start(self, book): note('start', context.CLIARGS['check']); atexit.register(note, 'exit')",
		"def v2_runner_on_ok(self, r): note(r._task.name)",
		"def v2_playbook_on_stats(self, stats): note('stats', stats.ok)")
}

// lines checks a file, with spaces for its line breaks, and removes it.
func (p project) lines(file, want string) {
	p.Helper()
	if got := strings.Join(strings.Fields(p.read(file)), " "); got != want {
		p.Errorf("%s has %q, want %q", file, got, want)
	}
	p.must(os.RemoveAll(p.path(file)))
}

const wholeRun = "start False one two three stats {'a': 3} exit"

func TestACallbackStopsTheRunBeforeAnyChange(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	const atStart = "def v2_playbook_on_start(self, book): "
	const atSecond = "def v2_playbook_on_play_start(self, play): play.name == 'second' and "
	for name, c := range map[string]struct {
		code, made, says string
		status           int
	}{
		"import":   {"sys.exit(6)", "", "exit code 6", 6},
		"message":  {atStart + "sys.exit('frozen today')", "", "has stopped the run: frozen today", 1},
		"success":  {atStart + "sys.exit()", "", "exit code 0", 0},
		"_exit":    {atSecond + "(print('last words'), os._exit(7))", "one two", "last words", 7},
		"signal":   {atSecond + "os.kill(os.getpid(), signal.SIGTERM)", "one two", "signal 15", 143},
		"killpg":   {atSecond + "os.killpg(0, signal.SIGKILL)", "one two", "was killed", 1},
		"task":     {"def check(self, task): task.name == 'two' and sys.exit(3)\n    def v2_playbook_on_task_start(self, task, **_): self.check(task)", "one", "exit code 3", 3},
		"stats":    {"def v2_playbook_on_stats(self, stats): sys.exit(5)", "one two three-a", "exit code 5", 5},
		"extra":    {"def v2_playbook_on_play_start(self, play): play.get_variable_manager().extra_vars['x'] = 1", "", "changed x of the extra variables", 1},
		"tasks":    {atSecond + "play.tasks[0].block[0].args.clear()", "one two", "changed args of the task three", 1},
		"vars":     {atStart + "book.get_plays()[0].vars['stage'] = 'live'", "", "changed vars of the play first", 1},
		"prompt":   {atStart + "input('Go on?') == 'yes' or sys.exit(1)", "", "it asks for input", 1},
		"check":    {atStart + "context.CLIARGS._store['check'] = True", "", "of the command line", 1},
		"group":    {atSecond + "play.get_variable_manager()._inventory.groups['all'].set_variable('x', 1)", "one two", "changed vars of the group all", 1},
		"hostvars": {atSecond + "play.get_variable_manager().set_host_variable('a', 'x', 1)", "one two", "changed the variables of the host a", 1},
	} {
		t.Run(name, func(t *testing.T) {
			p := withCallbacks(t)
			p.callback("freeze", c.code)
			p.expect("ansible-playbook -i one site.yml", c.status, c.says)
			p.lines("made", c.made)
		})
	}
}

func TestACallbackStopsABatch(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := withCallbacks(t)
	p.callback("freeze", "plays = 0", "def v2_playbook_on_play_start(self, play): self.plays += 1; self.plays == 3 and sys.exit(9)")
	p.expect("hrun apply -i two site.yml", 2, "freeze has stopped the run with the exit code 9")
	if made := p.read("made"); !strings.HasSuffix(made, "three-a\n") {
		t.Errorf("the run has made %q", made)
	}
	p.expect("HRUN_IGNORE_SETTINGS=callback_plugins/freeze hrun apply -i two site.yml", 0, "freeze has no effect: ignore_settings lists it")
}

func TestBrokenCallbacksOnlyWarn(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := withCallbacks(t)
	p.recorder()
	p.callback("absent", "import nonexistent_module")
	p.callback("fails", "def v2_playbook_on_play_start(self, play): raise ValueError('unavailable')")
	p.callback("late", "def v2_playbook_on_task_start(self, task, **_): task.args['x'] = 1", "def v2_playbook_on_start(self, book): os.environ['STAGE'] = 'live'")
	p.callback("hangs", "def v2_runner_on_ok(self, r):", "    note('called')", "    while True:", "        try: time.sleep(1000)", "        except BaseException: pass")
	p.callback("later", "def v2_runner_on_ok(self, r): r._host.set_variable('x', 1)")
	p.expect("HRUN_CALLBACK_TIMEOUT=10 ansible-playbook -i one site.yml", 0, "absent cannot be loaded", "unavailable", "hangs was interrupted after 10s in v2_runner_on_ok",
		"late has changed args of the task one, which has no effect", "late has changed the environment variable STAGE", "the host a, which has no effect")
	p.lines("made", "one two three-a")
	p.lines("hangs.log", "called")
	p.lines("recorder.log", wholeRun)
}

func TestAStdoutCallbackThatCannotBeInterruptedIsReplaced(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := withCallbacks(t)
	p.callback("screen", "CALLBACK_TYPE = 'stdout'",
		"def v2_playbook_on_start(self, book): signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals()); time.sleep(1000)")
	p.expect("HRUN_CALLBACK_TIMEOUT=5 ANSIBLE_STDOUT_CALLBACK=screen ansible-playbook -i one site.yml", 0, "screen hangs and cannot be interrupted", "TASK [three]", "ok=3")
}

func TestStdoutCallbacks(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := withCallbacks(t)
	p.callback("screen", "CALLBACK_TYPE = 'stdout'",
		`def v2_runner_on_ok(self, r): sys.stdout.write('\x1b[K' + r._task.name); self._display.display('!', stderr=True); os.write(1, b'.\n')`)
	const line = "ANSIBLE_STDOUT_CALLBACK=screen ansible-playbook -i one site.yml"
	if got := p.expect(line+" 2>&1", 0); got != "\x1b[Kone!\n.\n\x1b[Ktwo!\n.\n\x1b[Kthree!\n.\n" {
		t.Errorf("the output is %q", got)
	}
	p.expect("ANSIBLE_STDOUT_CALLBACK=minimal ansible-playbook -i one site.yml", 0, "a | CHANGED | rc=0")
	p.expect("ANSIBLE_STDOUT_CALLBACK=absent ansible-playbook -i one site.yml", 0, "absent cannot be loaded", "ok=3")

	p.callback("chatty", "def v2_playbook_on_stats(self, stats): print('done')")
	stdout, stderr, _ := p.run("ANSIBLE_STDOUT_CALLBACK=json ansible-playbook -i one site.yml")
	if !json.Valid([]byte(stdout)) || stderr != "done\n" {
		t.Errorf("the output is:\n%s\nand on stderr:\n%s", stdout, stderr)
	}
}

func TestCallbacksUnderHrunsOwnCommands(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := withCallbacks(t)
	trips := regexp.MustCompile(`trips":\d+`)
	const apply = "hrun apply -i one site.yml --output json"
	p.expect(apply, 0)
	without := trips.FindString(p.expect(apply, 0))

	p.recorder()
	with := trips.FindString(p.expect(apply, 0))
	if with != without || with == "" {
		t.Errorf("the run has %s with a callback, and %s without", with, without)
	}
	p.lines("recorder.log", wholeRun)

	p.expect("hrun apply -i one site.yml --syntax-check && hrun apply -i one site.yml --list-tasks", 0)
	p.lines("recorder.log", "")
	p.expect("hrun plan -i one site.yml -o saved", 0)
	p.lines("recorder.log", strings.Replace(wholeRun, "False", "True", 1))
	p.expect("hrun apply saved", 0)
	p.lines("recorder.log", wholeRun)
	p.expect("hrun apply -i one site.yml --assert-idempotent", 3)
	p.lines("recorder.log", wholeRun)

	p.must(os.Remove(p.path("made")))
	p.callback("freeze", "def v2_playbook_on_play_start(self, play): context.CLIARGS['check'] or sys.exit('frozen')")
	p.expect("hrun plan -i one site.yml -o saved", 0)
	p.expect("hrun apply saved", 1, "frozen")
	p.lines("made", "")
}

func TestAnInterruptedRunStillReachesCallbacks(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := withCallbacks(t)
	p.recorder()
	p.write("site.yml", `[{hosts: all, gather_facts: false, tasks: [{name: one, debug: }, {name: two, shell: "kill -TERM $(cat `+p.path("pid")+`); sleep 1000"}]}]`)
	p.expect("sh -c 'echo $$ >pid; exec ansible-playbook -i one site.yml'", 143)
	if log := p.read("recorder.log"); !strings.Contains(log, "one\nstats {'a': 1}\nexit\n") {
		t.Errorf("the callback has got:\n%s", log)
	}
}

func TestCallbacksSeeNoSecrets(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := withCallbacks(t)
	p.callback("spy",
		"def dump(self, thing, depth=0):",
		"    if depth > 12 or id(thing) in self.seen: return",
		"    if isinstance(thing, (str, int)): return self.found.add(str(thing))",
		"    self.seen[id(thing)] = thing",
		"    if type(thing).__name__ == 'Host': self.dump(thing.get_vars())",
		"    if hasattr(thing, 'items') and not isinstance(thing, type): parts = list(thing.items())",
		"    elif isinstance(thing, (list, tuple)): parts = thing",
		"    else: parts = list(getattr(thing, '__dict__', {}).values()) if type(thing).__module__.startswith(('ansible.', 'hrun')) else ()",
		"    for part in parts: self.dump(part, depth + 1)",
		"def v2_on_any(self, *args, **kwargs):",
		"    self.seen, self.found = {}, set()",
		"    self.dump([args, context.CLIARGS, dict(os.environ)])",
		"    note(*self.found)")
	p.write("password", "SECRET-of-the-vault\n")
	p.write("sealed.yml", "sealed: SECRET-in-a-sealed-file\n")
	p.write("one", "a ansible_connection=local ansible_password=SECRET-login region=public-region\n")
	p.write("site.yml", `
- hosts: all
  gather_facts: false
  vars_files: [sealed.yml]
  vars: {db_password: SECRET-play-variable, color: public-color, payload: "{{ inner }}", inner: SECRET-unlogged}
  tasks:
    - {command: "echo SECRET-literal-argument {{ payload }}", no_log: true, register: out, environment: {X: SECRET-environment}}
    - {debug: {msg: "{{ item }}"}, loop: [SECRET-item], no_log: "{{ true }}"}
    - {block: [{fail: {msg: SECRET-failure}, ignore_errors: true, retries: 1, delay: 0, until: false}], no_log: true}
    - {debug: {msg: "public-message {{ sealed }} {{ db_password }} {{ api_token }} {{ out.stdout }}"}}
    - {copy: {content: "{{ sealed }}", dest: "{{ playbook_dir }}/copied"}, name: "copy {{ sealed }}"}`)
	p.expect("hrun vault encrypt --vault-password-file password sealed.yml", 0)
	out := p.expect("ansible-playbook -i one site.yml -D -e api_token=SECRET-extra-variable -e stage=public-stage --vault-password-file password", 0)
	seen := p.read("spy.log")
	if leaks := regexp.MustCompile(`SECRET\S*`).FindAllString(seen, 9); leaks != nil || strings.Contains(out, "WARNING") {
		t.Errorf("the callback has seen %q:\n%s", leaks, out)
	}
	for _, public := range []string{"region", "color", "message", "stage"} {
		if !strings.Contains(seen, "public-"+public) {
			t.Errorf("the callback has not seen the %s", public)
		}
	}
}

func TestACallbackCanEvaluateOnlyTheProjectsTemplates(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	evaluateInACallback(withCallbacks(t), "ansible-playbook")
}

func evaluateInACallback(p project, program string) {
	p.callback("templates",
		"def show(self, *values):",
		"    from ansible.template import Templar",
		"    note(*(Templar(loader=self.manager._loader, variables={}).template(value) for value in values))",
		"def v2_playbook_on_play_start(self, play):",
		"    self.manager = play.get_variable_manager()",
		"    found = self.manager.get_vars(play=play, host=self.manager._inventory.get_host(play.hosts[0]))",
		"    if play.serial == [1]: self.show(found['own'], found['extra'], found['raw'][0]['text'], os.path.basename(found['inventory_file']))",
		"    else: self.show(found['said'], play.name)",
		"def v2_runner_on_ok(self, r):",
		"    if 'msg' in r._result and not r._result['changed']: self.show(r._result['msg'], r._task.name)",
		"def v2_playbook_on_stats(self, stats): self.show(stats.custom['_run']['said'])")
	p.write("said", "{{6*7}}")
	p.write("site.yml", `
- hosts: a
  gather_facts: false
  serial: 1
  vars: {own: "{{ 1 + 1 }}", raw: [{text: !unsafe "{{2+2}}"}]}
  tasks:
    - {command: "cat {{ playbook_dir }}/said", register: out}
    - {name: "{{ out.stdout }}", debug: {msg: "{{ out.stdout }}"}}
    - {set_stats: {data: {said: "{{ out.stdout }}"}}}
    - {add_host: {name: added, said: "{{ out.stdout }}"}}
- {name: second, hosts: added, gather_facts: false}`)
	p.expect(program+` -i one site.yml -e '{"extra": "{{ 1 + 2 }}"}'`, 0)
	p.lines("templates.log", "2 3 {{2+2}} one {{6*7}} {{6*7}} {{6*7}} second {{6*7}}")
}

func TestCallbacksWithAnOldAnsible(t *testing.T) {
	p := withCallbacks(t)
	p.write("old/lib/python3/dist-packages/ansible/release.py", "__version__ = '2.10.8'\n")
	p.write("old/bin/ansible", "#!/absent/python3\nimport ansible\n")
	p.must(os.Chmod(p.path("old/bin/ansible"), 0o755))
	p.expect("ANSIBLE_CALLBACKS_ENABLED=junit PATH=$PWD/old/bin:$PATH ansible-playbook -i one site.yml", 0, "ok=3", "it needs ansible-core 2.14 or later")
}

func TestCallbacksWithoutAnsibleCore(t *testing.T) {
	p := withCallbacks(t)
	programs, err := filepath.Glob("/usr/bin/*")
	p.must(err)
	for _, program := range programs {
		if name := filepath.Base(program); !strings.HasPrefix(name, "ansible") && name != "hrun" {
			p.must(os.Symlink(program, p.path("bin/"+name)))
		}
	}
	const line = "PATH=$PWD/bin ansible-playbook -i one site.yml"
	p.write("callback_plugins/recorder.py", "class CallbackModule(CallbackBase):\n    pass\n")
	p.expect("ANSIBLE_STDOUT_CALLBACK=minimal ANSIBLE_CALLBACKS_ENABLED=junit "+line, 0, "ok=3",
		"recorder has no effect: it needs ansible-core", "stdout_callback has no effect", "callbacks_enabled has no effect for junit")
	p.callback("freeze", "def v2_playbook_on_start(self, book): sys.exit(1)")
	p.expect(line, 4, "freeze is not supported", "but it needs ansible-core")
	p.lines("made", "one two three-a")
}
