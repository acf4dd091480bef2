package interp

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

type files = map[string]string

// workingCopy is a project whose site.yml has been read. The first letter of a host is its queue.
type workingCopy struct {
	dir       string
	run       *Run
	concealed []string
}

func newCheckout(t *testing.T, content files, adjust ...func(*Options)) *workingCopy {
	t.Helper()
	c := &workingCopy{dir: t.TempDir()}
	all := files{
		"inventory/hosts": "[a]\na1 peer=a2\na2 peer=a1\n[b]\nb1 peer=b2\nb2 peer=b1\n[all:vars]\nanswer=yes\n",
		"site.yml":        "- hosts: all\n",
	}
	maps.Copy(all, content)
	for name, text := range all {
		path := filepath.Join(c.dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	inv, err := inventory.Load(filepath.Join(c.dir, "inventory/hosts"))
	if err != nil {
		t.Fatal(err)
	}
	o := Options{
		Context: t.Context(), Inventory: inv, Localhost: inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}},
		Warn: func(string) {}, Conceal: func(secret string) { c.concealed = append(c.concealed, secret) },
	}
	for _, f := range adjust {
		f(&o)
	}
	c.run = New(o)
	trees, err := c.run.Playbook(filepath.Join(c.dir, "site.yml"))
	if err != nil {
		t.Fatal(err)
	}
	for _, tree := range trees {
		p, err := c.run.Play(tree)
		if err != nil {
			t.Fatal(err)
		}
		_, _ = p.Hosts()
	}
	return c
}

// refusals returns those of all plays, for a run with two queues or with one.
func (c *workingCopy) refusals(several bool) string {
	var all []string
	for _, p := range c.run.plays {
		queue := func(h inventory.Host) string { return map[bool]string{true: h.Name[:1]}[several] }
		if err := p.Distributable(queue, several); err != nil {
			all = append(all, strings.ReplaceAll(err.Error(), c.dir+"/", ""))
		}
	}
	return strings.Join(all, "\n")
}

func TestDistributable(t *testing.T) {
	const pause = "- pause: {prompt: sure}\n"
	for _, c := range []struct {
		play, want string
		always     bool // also with one queue
		more       files
	}{
		{play: "hosts: all, vars_prompt: [{name: pin, default: 1}]", want: "site.yml:1: vars_prompt cannot ask for pin", always: true},
		{play: "hosts: all, tasks: [pause: {prompt: sure}]", want: "site.yml:1: pause cannot wait for input", always: true},
		{play: "hosts: all, tasks: [pause: {prompt: wait, seconds: 1}]"},
		{play: "hosts: all, order: shuffle", want: "site.yml:1: order: shuffle", always: true},
		{play: `hosts: "{{ groups.a | random }}"`, want: "site.yml:1: hosts depends on a random value", always: true},
		{play: `hosts: all, serial: "{{ lookup('env', 'N') or 1 }}"`, want: "site.yml:1: serial depends on", always: true},
		{play: `hosts: "{{ groups.a[0] }}", order: sorted, serial: 1, throttle: 1`},

		{play: "hosts: all, roles: [r]", more: files{"roles/r/tasks/main.yml": "\n" + pause}, want: "roles/r/tasks/main.yml:2: pause", always: true},
		{play: "hosts: all, roles: [r]", more: files{"roles/r/handlers/main.yml": pause}, want: "roles/r/handlers/main.yml:1: pause", always: true},
		{play: "hosts: all, tasks: [include_role: {name: r}]", more: files{"roles/r/handlers/main.yml": pause}, want: "roles/r/handlers/main.yml:1: pause", always: true},
		{play: "hosts: all, tasks: [import_tasks: t.yml]", more: files{"t.yml": pause}, want: "t.yml:1: pause", always: true},
		{play: "hosts: all, tasks: [include_tasks: t.yml]", more: files{"t.yml": "- include_tasks: t.yml\n" + pause}, want: "t.yml:2: pause", always: true},
		{play: "hosts: nobody, tasks: [pause: ]"},

		{play: "hosts: a, tasks: [meta: clear_host_errors]", want: "site.yml:1: clear_host_errors"},
		{play: "hosts: a, tasks: [meta: refresh_inventory]", want: "site.yml:1: refresh_inventory"},
		{play: "hosts: all, strategy: free, max_fail_percentage: 0", want: "max_fail_percentage needs the linear strategy"},
		{play: "hosts: all, strategy: free, any_errors_fatal: true, tasks: [ping: ]", want: "any_errors_fatal needs the linear strategy"},
		{play: "hosts: all, strategy: free, tasks: [meta: end_play]", want: "end_play needs the linear strategy"},
		{play: "hosts: a, strategy: free, any_errors_fatal: true, max_fail_percentage: 0, tasks: [meta: end_play]"},

		{play: "hosts: all, tasks: [{ping: , delegate_to: a1}]", want: "site.yml:1: b1 cannot delegate to a1, which is in another queue"},
		{play: "hosts: b, tasks: [{block: [ping: ], delegate_to: a1}]", want: "b1 cannot delegate to a1"},
		{play: "hosts: b, tasks: [include_tasks: {file: t.yml, apply: {delegate_to: a1}}]", more: files{"t.yml": "- ping:"}, want: "b1 cannot delegate to a1"},
		{play: "hosts: a, tasks: [{ping: , delegate_to: a1}]"},
		{play: "hosts: all, tasks: [{ping: , delegate_to: localhost}, local_action: ping, {debug: , delegate_to: a1}]"},
		{play: `hosts: all, tasks: [{ping: , delegate_to: "{{ peer }}"}, {ping: , delegate_to: "{{ peer }}", loop: "{{ later }}"}]`},
		{play: `hosts: all, tasks: [{ping: , delegate_to: "{{ groups.b[0] }}"}]`, want: "a1 cannot delegate to b1"},
		{play: `hosts: a, tasks: [{ping: , delegate_to: "{{ item }}", loop: "{{ groups.a }}", delegate_facts: true}]`},
		{play: `hosts: a, tasks: [{ping: , delegate_to: "{{ item }}", loop: "{{ groups.all }}"}]`, want: "a1 cannot delegate to b1"},
		{play: `hosts: a, tasks: [{ping: , delegate_to: "{{ item }}", loop: "{{ later }}"}]`, want: "the delegate of a1 is not known before the run"},
		{play: `hosts: a, tasks: [{ping: , delegate_to: "{{ groups.a | random }}"}]`, want: "the delegate of a1 is not known"},
		{play: `hosts: a, tasks: [{ping: , delegate_to: "{{ lookup('pipe', 'echo a1') }}"}]`, want: "the delegate of a1 is not known"},
		{play: `hosts: all, tasks: [{ping: , delegate_to: "{{ groups.a[1] }}", run_once: true}]`},
		{play: `hosts: all, tasks: [{ping: , delegate_to: "{{ groups.b[0] }}", run_once: true}]`, want: "a1 cannot delegate to b1"},
		{play: `hosts: all, serial: 2, tasks: [{ping: , delegate_to: "{{ groups.a[1] }}", run_once: true}]`, want: "b1 cannot delegate to a2"},
		{play: "hosts: a, tasks: [add_host: {name: new, hrun_queue: a}, {ping: , delegate_to: new}]"},
		{play: "hosts: all, tasks: [group_by: {key: g}]}\n- {hosts: g, tasks: [{ping: , delegate_to: a1}]", want: "site.yml:2: b1 cannot delegate to a1"},
		{play: "hosts: all, tasks: [{set_fact: {x: 1}, delegate_to: localhost, delegate_facts: true}]", want: "would set the facts of localhost at once"},
		{play: "hosts: all, tasks: [{set_fact: {x: 1}, delegate_to: b1, delegate_facts: true, run_once: true}]"},
		{play: "hosts: all, tasks: [{set_fact: {x: 1}, delegate_to: b1, delegate_facts: true}]", want: "would set the facts of b1 at once"},
		{play: "hosts: all, tasks: [{set_fact: {x: 1}, delegate_to: b1, delegate_facts: false}]"},
		{play: `hosts: all, tasks: [{set_fact: {x: 1}, delegate_to: "{{ peer }}", delegate_facts: true}]`},
		{play: `hosts: all, tasks: [{debug: , delegate_to: "{{ later }}"}, {ping: , delegate_to: "{{ '' }}"}]`},
		{play: `hosts: all, tasks: [{ping: , delegate_to: "{{ peer }}", loop: "{{ [1, 2] | shuffle }}"}]`},
		{play: `hosts: a, tasks: [{ping: , delegate_to: "{{ item }}", loop: "{{ [groups.a | random] }}"}]`, want: "the delegate of a1 is not known"},
		{play: `hosts: a, tasks: [{ping: , delegate_to: "{{ groups.a | random }}", loop: [1]}]`, want: "the delegate of a1 is not known"},
		{play: `hosts: a, tasks: [{ping: , delegate_to: "{{ later }}"}]`, want: "the delegate of a1 is not known"},
		{play: "hosts: all, strategy: free, tasks: [{ping: , delegate_to: a2, run_once: true}]", want: "b1 cannot delegate to a2"},
		{play: "hosts: a, tasks: [{ping: , delegate_to: new}]", want: "a1 cannot delegate to new"},

		// Any host may get a play that has none yet, but only if an earlier play can change that.
		{play: "hosts: all}\n- {hosts: nobody, tasks: [group_by: {key: g}, pause: ]"},
		{play: "hosts: all, tasks: [group_by: {key: g}]}\n- {hosts: a, tasks: [{ping: , delegate_to: a1}]"},
		{play: "hosts: all, tasks: [group_by: {key: g}]}\n- {hosts: g, tasks: [{ping: , delegate_to: a1, run_once: true}]", want: "b1 cannot delegate to a1"},
		{play: "hosts: all, tasks: [include_role: {name: '{{ any }}'}]}\n- {hosts: g, tasks: [pause: ]", want: "pause cannot", always: true},
		{play: "hosts: all}\n- {hosts: '{{ hostvars.a1.answer }}', tasks: [pause: ]", want: "pause cannot", always: true},
		{play: "hosts: '{{ hostvars.a1.answer }}', tasks: [pause: ]"},

		{play: "hosts: all, tasks: [pause: {minutes: 1}, pause: '{{ later }}']"},
		{play: "hosts: all, any_errors_fatal: true, max_fail_percentage: 0, tasks: [meta: end_play]"},
		{play: "hosts: all, strategy: free, any_errors_fatal: false, tasks: [meta: end_host]"},
		{play: "hosts: all, strategy: free, tasks: [meta: end_batch]", want: "end_batch needs the linear strategy"},
	} {
		content := files{"site.yml": "- {" + c.play + "}\n"}
		maps.Copy(content, c.more)
		for _, several := range []bool{true, false} {
			got := newCheckout(t, content).refusals(several)
			refused := c.want != "" && (several || c.always)
			if refused != (got != "") || refused && !strings.Contains(got, c.want) {
				t.Errorf("%s, with several queues %t:\ngot  %q\nwant %q", c.play, several, got, c.want)
			}
		}
	}
}

func TestDelegateOutsideTheOnlyQueueIsRefused(t *testing.T) {
	c := newCheckout(t, files{"site.yml": "- {hosts: a, tasks: [{ping: , delegate_to: b1}]}"})
	err := c.run.plays[0].Distributable(func(h inventory.Host) string { return h.Name[:1] }, false)
	if err == nil || !strings.Contains(err.Error(), "a1 cannot delegate to b1") {
		t.Errorf("got %v", err)
	}
}

func TestDigestOfInventoryAndSettings(t *testing.T) {
	const hosts = "[a]\na1 version=1 list=[1]\na2 list=[2]\n[b]\na2\n"
	digest := func(old, changed string, adjust ...func(*Options)) string {
		sum, err := newCheckout(t, files{"inventory/hosts": strings.Replace(hosts, old, changed, 1)}, adjust...).run.plays[0].Digest()
		if err != nil {
			t.Fatal(err)
		}
		return sum
	}
	want := digest("", "")
	for old, changed := range map[string]string{"version=1": "version=2", "[2]": "[3]", "[b]": "[c]", "[b]\na2": "[b]\na1"} {
		if digest(old, changed) == want {
			t.Errorf("%q and %q have the same digest", old, changed)
		}
	}
	if digest("[a]\na1", "\n[a]\na1 ansible_user=me ansible_password=hunter2 ansible_become_password=hunter3 ansible_ssh_private_key_file=/key hrun_state=/state") != want {
		t.Error("the digest depends on a login, or on a line number")
	}
	if digest("", "", func(o *Options) { o.Settings.NoInjectedFacts = true }) == want {
		t.Error("the digest does not depend on the settings")
	}
	if digest("", "", func(o *Options) { o.CheckCommands = true }) == want {
		t.Error("the digest does not depend on whether a check runs commands")
	}
}

func TestOptionsDecideWhatIsDistributable(t *testing.T) {
	cache := func(o *Options) { o.Settings.FactCache = ansiblecfg.FactCache{Enabled: true, Dir: "cache"} }
	for want, adjust := range map[string]func(*Options){
		"--step":     func(o *Options) { o.Step = true },
		"fact cache": cache,
		"":           func(o *Options) { cache(o); o.FlushCache = true },
	} {
		if got := newCheckout(t, nil, adjust).refusals(false); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	c := newCheckout(t, files{"site.yml": "- {hosts: all, tasks: [{pause: , tags: [slow]}]}"})
	c.run.plays[0].Adopt(program.Filter{Selects: func(tags []string) bool { return len(tags) == 0 }}, true)
	if got := c.refusals(true); got != "" {
		t.Errorf("a task that the tags leave out is refused: %s", got)
	}
}

func TestDigest(t *testing.T) {
	base := files{
		"site.yml": `- hosts: all
  vars_files: [[settings.yml]]
  roles: [web]
  tasks:
  - include_tasks: steps/one.yml
  - include_tasks: "{{ os }}.tasks.yml"
  - copy: {src: dist/, dest: /srv}
  - copy: {src: "{{ item }}", dest: /srv}
  - copy: {src: there, dest: /srv, remote_src: true}
  - template: {src: "{{ playbook_dir }}/conf/{{ env }}.j2", dest: /etc/x}
  - script: bin/run.sh --now
- import_playbook: more/play.yml
`,
		"more/play.yml": "- hosts: a\n", "steps/one.yml": "- ping:\n", "settings.yml": "a: 1\n", "roles/web/tasks/main.yml": "- ping:\n",
	}
	digest := func(name string) string {
		content := maps.Clone(base)
		if name != "" {
			content[name] += "# changed\n"
		}
		c := newCheckout(t, content)
		if err := errors.Join(os.Chtimes(filepath.Join(c.dir, "settings.yml"), time.Time{}, time.Unix(int64(len(name)), 0)),
			os.Symlink(".", filepath.Join(c.dir, "roles/web/tasks/cycle"))); err != nil {
			t.Fatal(err)
		}
		sum, err := c.run.plays[0].Digest()
		if err != nil {
			t.Fatal(err)
		}
		return sum
	}
	want := digest("")
	for _, name := range strings.Fields(`site.yml more/play.yml more/templates/a.j2 steps/one.yml Debian.tasks.yml settings.yml dist/deep/app conf/prod.j2 bin/run.sh
		roles/web/tasks/main.yml roles/web/templates/a.j2 roles/web/files/a roles/web/vars/Debian.yml roles/web/defaults/main.yml roles/web/library/m.py
		roles/web/filter_plugins/f.py roles/other/tasks/main.yml files/a library/m.py group_vars/all.yml host_vars/a1/x.yml inventory/group_vars/a.yml inventory/host_vars/b1.yml`) {
		if digest(name) == want {
			t.Errorf("the digest does not depend on %s", name)
		}
	}
	for _, name := range strings.Fields(`notes.txt Downloads/film there site.retry .git/HEAD .hrun/history files/.git/HEAD files/a~
		roles/web/.git/HEAD roles/web/meta/.galaxy_install_info roles/web/library/__pycache__/m.pyc roles/web/molecule/default/molecule.yml`) {
		if digest(name) != want {
			t.Errorf("the digest depends on %s, or on the directory or a time", name)
		}
	}
}

func TestDigestHasTheFilesOfLookupsUnlessTheRunMayWriteThem(t *testing.T) {
	const reads = `debug: {msg: "{{ lookup('file', 'key') }} {{ lookup('template', 'motd') }} {{ lookup('password', 'db length=9') }} {{ lookup('file', 'site.yml') }}"}`
	for _, c := range []struct {
		hosts, task string
		several     bool
		want        string
	}{
		{"all", "ping: ", true, "key files/key motd db files/other site.yml"},
		{"all", "ping: ", false, "key files/key motd files/other site.yml"},
		{"all", "{ping: , delegate_to: a1}, {debug: , delegate_to: localhost}", true, "key files/key motd db files/other site.yml"},
		{"all", "fetch: {src: /a, dest: b}", true, "db files/other site.yml"},
		{"all", "local_action: command make", true, "db files/other site.yml"},
		{"all", "{block: [command: make], connection: local}", true, "db files/other site.yml"},
		{"all", `include_tasks: "{{ any }}"`, true, "db files/other site.yml"},
		{"localhost", "command: make", true, "db files/other site.yml"},
	} {
		digest := func(name string) string {
			content := files{"site.yml": "- {hosts: " + c.hosts + ", tasks: [" + c.task + ", " + reads + "]}\n"}
			content[name] += "# changed\n"
			checkout := newCheckout(t, content)
			checkout.refusals(c.several)
			sum, err := checkout.run.plays[0].Digest()
			if err != nil {
				t.Fatal(err)
			}
			return sum
		}
		unchanged := digest("notes")
		counted := slices.DeleteFunc(strings.Fields("key files/key motd db files/other site.yml"), func(name string) bool { return digest(name) == unchanged })
		if got := strings.Join(counted, " "); got != c.want {
			t.Errorf("%+v: the digest depends on %s", c, got)
		}
	}
}

func TestVariablesArePublishedOnlyIfTheyMayBeRead(t *testing.T) {
	const reads = `x: "{{ hostvars.a1.y }}"`
	for _, c := range []struct {
		content files
		want    bool
	}{
		{files{"README": reads}, false},
		{files{"site.yml": "- hosts: all\n- hosts: a\n  vars: {" + reads + "}"}, true},
		{files{"templates/a.j2": reads}, true},
		{files{"inventory/group_vars/new.yml": reads}, true},
		{files{"inventory/hosts": "a1\na2 x='{{ hostvars.a1.y }}'"}, true},
		{files{"site.yml": `- {hosts: all, tasks: [include_role: {name: "{{ any }}"}]}`}, true},
	} {
		if got := newCheckout(t, c.content).run.readsHostVars(); got != c.want {
			t.Errorf("%v: got %t", c.content, got)
		}
	}
}

func TestPlayThatTheRunLeavesOutIsNotRefused(t *testing.T) {
	c := newCheckout(t, files{"site.yml": "- {hosts: all, order: shuffle}"})
	c.run.plays[0].Adopt(program.Filter{}, false)
	if got := c.refusals(true); got != "" {
		t.Error(got)
	}
}
