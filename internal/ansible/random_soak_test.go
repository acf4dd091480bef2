//go:build lab && soak

package ansible_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/registry"
	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
	"github.com/hrun-dev/hrun/internal/jinja"
)

var (
	seed   = flag.Uint64("seed", 1, "of TestSoakRandomArguments")
	rounds = flag.Int("rounds", 6, "of TestSoakRandomArguments, each with three calls of every family of modules")
)

// family is modules that work on the same things. Booleans and choices are drawn from their schemas.
// Other parameters need samples, by "MODULE.NAME" or by their name alone.
type family struct {
	modules     []string
	reset, show string // scripts
	samples     map[string][]any
}

func families() []family {
	paths := []any{"/srv/s/text", "/srv/s/text", "/srv/s/new", "/srv/s/dir", "/srv/s/link", "/srv/s/missing/new"}
	modes := []any{"0600", "0755", "u=rw,go=r", "g+w", "a+X"}
	patterns := []any{"^a", "b = .*", "nothing"}
	return []family{{
		modules: []string{"file", "copy", "template", "assemble", "lineinfile", "blockinfile", "replace", "ini_file"},
		reset: `rm -rf /srv/s; mkdir -p /srv/s/dir; cd /srv/s
printf 'a = 1\n[main]\nb = 2\n' >text; echo inner >dir/inner; ln -s text link`,
		show: `cd /srv/s; { find . -printf '%p %y %m %u:%g %l\n'; grep -r '' .; } | sed 's/\.[0-9]*\.[-0-9]*@[0-9:]*~/.BACKUP/' | sort -s -t: -k1,1`,
		samples: map[string][]any{
			"path": paths, "dest": paths, "file.src": {"/srv/s/text", "dir", "nowhere"}, "assemble.src": {"{{ playbook_dir }}/parts"},
			"src": {"{{ playbook_dir }}/parts/one"}, "content": {"", "a = 1\n"}, "delimiter": {"--"}, "validate": {"grep -q a %s"},
			"mode": modes, "directory_mode": modes, "owner": {"root", "daemon"}, "group": {"root", "2"},
			"line": {"a = 1", "c = 3"}, "regexp": patterns, "search_string": {"b ="}, "insertafter": patterns, "insertbefore": {"BOF", "^b"},
			"block": {"", "x\ny"}, "marker": {"; {mark}"}, "replace": {"", "z"}, "after": {"main"}, "before": {"main"},
			"section": {"main", "other"}, "option": {"a", "b", "c"}, "value": {"2", "3"}, "values": {[]any{"2", "4"}},
		},
	}, {
		modules: []string{"user", "user", "group"},
		reset: `userdel -rf ann; userdel -rf bob; groupdel ann; groupdel bob; groupdel crew; rm -rf /home/ann /home/bob /srv/home
useradd -m -u 1500 ann; groupadd -g 1600 crew`,
		show: `grep -E 'ann|bob|crew' /etc/passwd /etc/group; grep -E '^(ann|bob)' /etc/shadow | cut -d: -f1,2,4-
find /home /srv/home -printf '%p %m %U:%G\n' | sort`,
		samples: map[string][]any{
			"user.name": {"ann", "bob"}, "group.name": {"crew", "bob"}, "uid": {1500, 1501}, "gid": {1600, 1601}, "group": {"crew", "users"},
			"groups": {"", "crew", []any{"adm", "crew"}}, "comment": {"", "A B"}, "shell": {"/bin/sh", "/bin/bash"}, "home": {"/srv/home"},
			"password": {"!", "$6$salt$hash"}, "expires": {-1, 2000000000}, "password_expire_max": {0, 90}, "password_expire_min": {1},
			"umask": {"077"}, "local": nil, "generate_ssh_key": nil,
		},
	}, {
		modules: []string{"cron"},
		reset:   `rm -f /etc/cron.d/drawn; crontab -r -u daemon; printf 'A="1"\n#Ansible: A\n5 * * * * true\n' | crontab -`,
		show:    `crontab -l; echo; crontab -l -u daemon; echo; cat /etc/cron.d/drawn`,
		samples: map[string][]any{
			"name": {"A", "B"}, "job": {"true", "echo 1"}, "user": {"root", "daemon"}, "cron_file": {"drawn"},
			"minute": {5, "*/2"}, "weekday": {"1-5"}, "insertafter": {"A"}, "insertbefore": {"A", "C"},
		},
	}}
}

// draw returns arguments that hrun does not bridge. It refuses a few of them, and so must Ansible.
func (f family) draw(m module.Module, random *rand.Rand) map[string]any {
	for {
		args := map[string]any{}
		for _, p := range m.Params {
			values, listed := f.samples[m.Names[0]+"."+p.Name]
			if !listed {
				values, listed = f.samples[p.Name]
			}
			switch {
			case listed || p.NoEffect || p.OnlyEmpty || p.Fallback:
			case p.Choices != nil:
				values = jinja.FromGo(p.Choices).([]any)
			case p.Type == module.Boolean:
				values = []any{true, false}
			}
			if len(values) > 0 && (p.Required || random.IntN(3) == 0) {
				args[p.Name] = values[random.IntN(len(values))]
			}
		}
		bound, err := m.Bind(jinja.FromGo(args).(*jinja.Dict))
		if err == nil {
			err = m.Rehearse(bound)
		}
		if err == nil || !module.IsUnsupported(err) && random.IntN(20) == 0 {
			return args
		}
	}
}

// randomPlaybook returns a case whose rounds each start from scratch, so that a difference does not spread.
func randomPlaybook(random *rand.Rand) string {
	var tasks []string
	add := func(name, action string, args any, more string) {
		text, _ := json.Marshal(args) // they are plain values
		tasks = append(tasks, fmt.Sprintf("  - {name: %q, %s: %s%s}\n", name, action, text, more))
	}
	all := registry.Modules()
	for range *rounds {
		for _, f := range families() {
			add("reset", "raw", f.reset, ", failed_when: false")
			for range 3 {
				name := f.modules[random.IntN(len(f.modules))]
				args := f.draw(all[slices.IndexFunc(all, func(m module.Module) bool { return m.Names[0] == name })], random)
				add(fmt.Sprint(name, " ", args), name, args, ", ignore_errors: true")
			}
			add("look", "raw", "exec 2>/dev/null; "+f.show, ", failed_when: false, register: state")
			add("state", "debug", map[string]any{"msg": "{{ state.stdout_lines | join(' ; ') }}"}, "")
		}
	}
	return `# test: current
# test: installed cron
-- parts/one --
a = {{ 1 + 1 }}
-- parts/two --
two
-- site.yml --
- hosts: all
  gather_facts: false
  tasks:
` + strings.Join(tasks, "")
}

func TestSoakRandomArguments(t *testing.T) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "random"), 0o755); err != nil {
		t.Fatal(err)
	}
	text := randomPlaybook(rand.New(rand.NewPCG(*seed, 0)))
	if err := os.WriteFile(filepath.Join(dir, "random", "arguments.txtar"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	cases := playbooktest.Load(t, dir, func(playbooktest.Case) bool { return true })
	if t.Run("Ansible", func(t *testing.T) { playbooktest.Record(t, cases, true) }) {
		t.Run("hrun", func(t *testing.T) { playbooktest.Replay(t, cases) })
	}
}
