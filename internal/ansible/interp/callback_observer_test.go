package interp_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
)

// transcript is an observer that runs callbacks, and notes what it is told.
type transcript struct {
	lines   []string
	offered observe.Project
	plays   []observe.Play
	tasks   []observe.Task
	results []observe.Result
}

func (l *lab) observed() *transcript {
	o := &transcript{}
	l.observer = o
	return o
}

func (o *transcript) note(words ...any) {
	o.lines = append(o.lines, strings.Join(strings.Fields(fmt.Sprintln(words...)), " "))
}

func (*transcript) Takes() (others, stdout bool) { return true, false }
func (o *transcript) Offer(p observe.Project)    { o.offered = p }
func (*transcript) Running() bool                { return true }
func (*transcript) Follows() bool                { return true }
func (*transcript) Lockstep() bool               { return false }
func (*transcript) Terse() bool                  { return true }

func (o *transcript) Load()                                     { o.note("load") }
func (o *transcript) Read(p observe.Play)                       { o.plays = append(o.plays, p) }
func (o *transcript) Play(p observe.Play, hasHosts bool)        { o.note("play", p.Name, hasHosts) }
func (o *transcript) Retry(_ string, left int)                  { o.note(left, "left") }
func (o *transcript) Attempt(_ string, n int, _ observe.Result) { o.note("attempt", n) }
func (o *transcript) Notify(t observe.Task)                     { o.note("notify", t.Title) }
func (o *transcript) Halt(byPercentage bool)                    { o.note("halt", byPercentage) }
func (o *transcript) Item(_ string, r observe.Result)           { o.outcome("item", r) }
func (o *transcript) Result(_ string, r observe.Result)         { o.outcome("end", r) }

func (o *transcript) Start(t observe.Task) {
	o.tasks = append(o.tasks, t)
	o.note(t.Title, namesOf(map[string]bool{"handler": t.Handler, "flushes": t.Flushes}))
}

func (o *transcript) Include(_ string, i observe.Include) {
	o.note("included", filepath.Base(i.Name), *cmp.Or(i.Label, new("")))
}

func (o *transcript) outcome(kind string, r observe.Result) {
	o.results = append(o.results, r)
	o.note(kind, r.Label, r.Delegate, r.Path, namesOf(map[string]bool{"skipped": r.Skipped, "fails": r.Fails, "hidden": r.Hidden, "speaks": r.Speaks}))
}

func TestObserverFollowsEachTask(t *testing.T) {
	forEach(t, "a", map[string]example{
		"plain":    {"ping: , debug: ", "ping; end; debug; end speaks"},
		"quiet":    {"assert: {that: true, quiet: true}", "assert; end"},
		"loop":     {"{ping: , loop: [1, 2], when: item == 1, loop_control: {label: 'n{{ item }}'}}", "ping; item n1; item n2 skipped; end"},
		"delegate": {"{ping: , delegate_to: localhost}", "ping; end localhost"},
		"no_log":   {"{ping: , loop: [localhost], delegate_to: '{{ item }}', no_log: true}", "ping; item (censored due to no_log) hidden; end hidden"},
		"secret":   {"{name: '{{ db_password }}', ping: , loop: ['{{ db_password }}'], vars: {db_password: Zx81-kq7Lp0w}}", "(secret); item (secret); end"},
		"diff":     {"{stat: {path: /x}, diff: true}, stat: {path: /x}, {stat: {path: /x}, diff: true, no_log: true}", "stat; end /x; stat; end; stat; end hidden"},
		"retries":  {"{ping: , until: false, retries: 2, ignore_errors: true}", "ping; attempt 1; 2 left; attempt 2; 1 left; end"},
		"tasks":    {"{include_tasks: roles/r/tasks/main.yml, loop: [x]}", "include_tasks; included main.yml x; item x; end; ping; end"},
		"role":     {"include_role: {name: r}", "include_role : r; included r; end; r : ping; end"},
		"Go role":  {"import_role: {name: app}, {import_role: {name: app}, when: false}", "app : command one80; end; app : Go role; end skipped"},
		"handler":  {"{raw: echo, notify: h}, {raw: echo, notify: h}, meta: flush_handlers", "raw; notify h; end; raw; end; meta flushes; end; h handler; end"},
		"fatal":    {"{fail: , any_errors_fatal: true}", "fail; end fails; halt false"},
		"lost":     {"{ping: , any_errors_fatal: true, " + down + "}", "ping; end fails; halt false"},
	}, func(l *lab, tasks string) string {
		o := l.observed()
		l.write("roles/r/tasks/main.yml", "[ping: ]")
		l.goRole("roles/app", logPort)
		_, _ = l.try(applies, l.play("\nhandlers: [{name: h, ping: }]\ntasks: ["+tasks+"]")) // some of the plays fail
		return strings.TrimPrefix(strings.Join(o.lines, "; "), "load; play all true; ")
	})
}

func TestObserverFollowsPlaysAndBatches(t *testing.T) {
	l := newLab(t, "a", "b", "c")
	l.limit = "a,b"
	o := l.observed()
	l.fails("Failed", l.plays("- hosts: all\n  serial: 1\n- hosts: c\n- hosts: a\n  max_fail_percentage: 0\n  tasks: [fail: ]"))
	l.contains(strings.Join(o.lines, "; "), "load; play all true; play all true; play c false; play a true; fail; end fails; halt true")
}

func TestObserverGetsOnlyTheValuesThatItMayShow(t *testing.T) {
	forEach(t, "a", map[string]example{
		"result":   {"ping: ", "[changed failed ping]"},
		"no_log":   {"{ping: , no_log: true}", "[changed]"},
		"set_fact": {"{set_fact: {x: 1}, loop: [1]}", "[ansible_loop_var changed failed item][changed msg skipped]"},
		"planned":  {"command: echo", "[changed cmd failed]"},
	}, func(l *lab, task string) (keys string) {
		o := l.observed()
		l.check(l.tasks(task))
		for _, r := range o.results {
			keys += fmt.Sprint(slices.Sorted(maps.Keys(r.Values)))
		}
		return keys
	})
}

func TestCallbacksGetThePlayWithoutItsSecrets(t *testing.T) {
	l := newLab(t, "a", "b")
	l.limit = "a"
	o := l.observed()
	l.apply(l.plays(`[{hosts: ["{{ some }}", a], serial: 5, tags: ["{{ some }}", "{{ dir }}"], vars: {some: [b], db_password: Zx81-kq7Lp0w}}]`))
	play := o.plays[0]
	l.expect(fmt.Sprint(play.Patterns(), play.Tags(play.Tree.Tags[0]), play.Tags(play.Tree.Tags[1])), "[b a] [b] [{{ dir }}]")
	around := play.Surroundings()
	l.expect(fmt.Sprint(around.Groups["all"], around.Limit, around.Files), "[a b] [a] ["+l.dir+"/site.yml]")
	l.contains(play.Define(strings.Clone), "hosts:[b a]", "name:b,a", "serial:[5]", "some:[b]", "db_password:(secret)")
	l.contains(o.tasks[0].Define(strings.Clone), "gather_facts")
}

func TestCallbacksSeeNoUnusualTextThatOnlyHiddenTasksUse(t *testing.T) {
	l := newSerialLab(t, "a")
	l.must(os.Chmod(l.write("bin/ansible", "#!/never/started/python3\nimport ansible\n"), 0o755))
	t.Setenv("PATH", filepath.Join(l.dir, "bin"))
	l.write("callback_plugins/audit.py", "class CallbackModule(CallbackBase):\n    CALLBACK_TYPE = 'aggregate'\n")
	l.useConfig("[defaults]\ncallbacks_enabled = audit")
	l.setVariables("{argument: Zx81-kq7Lp1w, looped: [Zx81-kq7Lp2w], exported: Zx81-kq7Lp3w, shared: Zx81-kq7Lp4w, unused: Zx81-kq7Lp5w}")
	l.extra("given=six")
	o := l.observed()
	l.apply(l.tasks(`debug: {msg: '{{ shared }}'},
  {block: [{debug: {msg: '{{ argument ~ shared }}'}, loop: '{{ looped }}', environment: {E: '{{ exported }}'}}], no_log: true}`))
	if len(o.offered.Plays) != 1 {
		t.Fatalf("offered: %+v", o.offered)
	}
	listed := o.offered.Variables("a", strings.Clone)
	for name, text := range map[string]string{"argument": "Zx81", "looped": "Zx81", "exported": "Zx81", "given": "six"} {
		if strings.Contains(fmt.Sprint(listed[name]), text) {
			t.Errorf("%s is listed as %v", name, listed[name])
		}
	}
	l.contains(listed, "shared:Zx81", "unused:Zx81", "inventory_file:"+l.dir+"/hosts")
	l.expect(fmt.Sprint(o.offered.Extra(strings.Clone)), "map[given:six]")
}
