package vars_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

const older = `
one: 1
sum: "{{ 0 + 1 }}"
same: "{{ one }}"
chain: "{{ sum }}"
inner: {one: 1, sum: "{{ 1 + 1 }}"}
copy: "{{ inner }}"
nothing: null
empty: "{% if false %}x{% endif %}"
written: '["w"]'
printed: '["{{ "p" }}"]'
indented: ' ["{{ "i" }}"]'
json: "{{ ['j'] | to_json }}"
`

func TestOnlyWhatATemplatePrintedGetsItsOlderType(t *testing.T) {
	w := start(t, setup{extra: []string{"base=9000"}})
	const refused = "error: cannot apply +"
	values(t, w.play(vars.State{}.WithSet("result", jinja.DictOf("rc", int64(1))), older),
		"base + sum", "'90001'", "'x' + chain", "'x1'", "'x' + copy.sum", "'x2'", "'x' + (nope | d(sum))", "'x1'",
		"empty | length", "0", "empty.split()", "[]", "printed | join", "'p'", "printed + [1]", "['p', 1]",

		"base + one", `error: convert the text with "| int"`, "'x' + same", refused, "'x' + inner.one", refused, "'x' + result.rc", refused,
		"'x' + (nope | d(1))", refused, "one | length", "error: not iterable", "one in base", "error: expected text",
		"one[:1]", "error: not iterable", "one.startswith('1')", "error: no such method", "nothing | length", "error: not iterable",
		"written + [1]", refused, "written | join", `'["w"]'`, "indented + [1]", refused, "json + [1]", refused)
	got, err := w.play(vars.State{}, older).Value(text("{{ sum }}{% for i in [0] %}{{ 'x' + loop.index }}{% endfor %}"))
	is(t, "loop.index", got, err, refused)

	for source, want := range map[string]string{"{{ written }}": "['w']", `["w"]`: "error: expected a list", "{{ json }}": "error: expected a list"} {
		got, err := w.play(vars.State{}, older).List(text(source))
		is(t, source, got, err, want)
	}
}

func TestFactsAndItemsKeepWhetherTheyWerePrinted(t *testing.T) {
	w := start(t, setup{})
	if _, err := w.play(vars.State{}, older).Value(parse(`{a: "{{ 0 + 1 }}", b: 1}`)); err != nil {
		t.Fatal(err)
	}
	values(t, w.play(vars.State{}.WithSet("a", int64(1)).WithSet("b", int64(1)), older), "'x' + a", "'x1'", "'x' + b", "error: cannot apply")
	for _, loop := range [][2]string{{`["{{ sum }}"]`, "'x1'"}, {"[1]", "error: cannot apply"}} {
		items, err := w.play(vars.State{}, older).List(parse(loop[0]))
		if err != nil {
			t.Fatal(err)
		}
		values(t, w.View("a", vars.State{}, vars.Scope{Locals: jinja.DictOf("item", items[0])}), "'x' + item", loop[1])
	}
}

func TestAnItemWithEffectsIsEvaluatedOnce(t *testing.T) {
	w := start(t, setup{})
	v := w.play(vars.State{}, `
through: "{{ lookup('pipe', 'echo x >>log; echo b') }}"
all: [a, "{{ through }}", "{{ omit }}"]
itself: ["{{ itself }}"]`)
	values(t, v, "all[0]", "'a'")
	if _, err := os.Stat(filepath.Join(w.dir, "log")); err == nil {
		t.Error("the command of an item that is not read has run")
	}
	values(t, v, "all", "['a', 'b']", "all[:2] | join", "'ab'", "all | select('eq', 'b')", "['b']", "itself | string", "error: contains itself")
	log, err := os.ReadFile(filepath.Join(w.dir, "log"))
	is(t, "log", string(log), err, `'x\n'`)
}

func TestManagedSetting(t *testing.T) {
	for setting, want := range map[string]string{
		"Made from {{{{ template_path | basename }}}} for {{{{ inventory_hostname }}}}": "'Made from m.j2 for a'",
		"{file} {{kept}}": "'t/m.j2 {kept}'",
		"{other}":         "error: the setting ansible_managed",
	} {
		w := start(t, setup{files: map[string]string{"ansible.cfg": "[defaults]\nansible_managed = " + setting}})
		got, err := w.play(vars.State{}, "").Render(w.write("t/m.j2", "{{ ansible_managed }}"), map[string]any{"src": "t/m.j2"})
		is(t, setting, got, err, want)
	}
}

func TestClaimedVersion(t *testing.T) {
	w := start(t, setup{files: map[string]string{"ansible.cfg": "[hrun]\nansible_version = 2.17"}})
	v := w.play(vars.State{}, "")
	v.ExplainVersion(value.Place{})
	values(t, v, "[ansible_version.full, ansible_version.minor, 1 + 1]", "['2.17.0', 17, 2]")
	v.ExplainVersion(value.Place{})
	if len(w.warnings) != 1 || !strings.Contains(w.warnings[0], "which is 2.17.0; to claim another release, set HRUN_ANSIBLE_VERSION") {
		t.Errorf("warnings: %q", w.warnings)
	}
}

func TestGroupVarsOverrideTheGroupsOfAnInventory(t *testing.T) {
	w := start(t, setup{extra: []string{"forced=extra"}, files: map[string]string{
		"ansible.cfg": "[defaults]\nhash_behaviour = merge",
		"hosts": "[web]\na own=host parts=\"{'host': 1}\"\nb\n" +
			"[web:vars]\nlevel=web\nown=web\nforced=web\nansible_user=web\nparts={'from': 'web'}\n",
		"group_vars/all.yml": "{level: all, own: all, forced: all, ansible_user: all, parts: {from: all}}",
	}})
	v := w.play(vars.State{}, "")
	values(t, v, "[level, own, forced, hostvars.b.level, parts]", "['all', 'host', 'extra', 'all', {'from': 'all', 'host': 1}]")
	login, err := v.Login(vars.LoginKeywords{})
	is(t, "user", login.Host.Connection.User, err, "'all'")
}

func TestOutputUpToTheLimit(t *testing.T) {
	w := start(t, setup{})
	const loop = "{% macro m() %}{{ 'x' * 1023 }}{% endmacro %}{% for i in range(count) %}{{ m() }}y{% endfor %}"
	for count, want := range map[string]string{"65536": "67108864", "65537": "error: too much data"} {
		got, err := w.play(vars.State{}, "count: "+count).Text(text(loop))
		is(t, count, len(got), err, want)
	}
}

func TestAPluginWarnsOnce(t *testing.T) {
	w := start(t, setup{})
	for line := range 3 {
		vars.PluginScope{View: w.play(vars.State{}, ""), Place: value.Place{File: "a.yml", Line: line + 1}}.Warn("cannot load it")
	}
	if len(w.warnings) != 1 || !strings.Contains(w.warnings[0], "a.yml:1") {
		t.Errorf("warnings: %q", w.warnings)
	}
}
