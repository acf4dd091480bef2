package vars_test

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
	"github.com/hrun-dev/hrun/inventory"
)

// world is a run in a directory of its own.
type world struct {
	*vars.Run
	t                 *testing.T
	dir               string
	warnings, secrets []string
}

type setup struct {
	files   map[string]string // "hosts" is the inventory
	extra   []string
	flags   func(inventory.Host) inventory.Host
	options vars.Options
}

func start(t *testing.T, s setup) *world {
	t.Helper()
	w := &world{t: t, dir: t.TempDir()}
	w.write("hosts", "a\nb\n")
	for name, text := range s.files {
		w.write(name, text)
	}
	sources := inventory.Sources{Extra: s.extra, VaultPasswords: func() ([]inventory.Password, error) { return []inventory.Password{"key"}, nil }}
	config, err := sources.ReadConfig(map[bool]string{true: filepath.Join(w.dir, "ansible.cfg")}[s.files["ansible.cfg"] != ""], func(string) string { return "" })
	sources.Config = config
	if err == nil && s.options.Inventory == nil {
		s.options.Inventory, err = sources.Load(filepath.Join(w.dir, "hosts"))
	}
	if err != nil {
		t.Fatal(err)
	}
	if s.flags != nil {
		s.options.Inventory = s.options.Inventory.Map(s.flags)
	}
	s.options.Warn = func(text string) { w.warnings = append(w.warnings, text) }
	s.options.Conceal = func(text string) { w.secrets = append(w.secrets, text) }
	w.Run = vars.New(s.options)
	return w
}

func (w *world) write(name, text string) string {
	path := filepath.Join(w.dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		w.t.Fatal(err)
	}
	return path
}

func parse(text string) value.Node {
	n, err := value.ParseYAML([]byte(text), value.Place{File: "play.yml"})
	if err != nil {
		panic(err)
	}
	return n
}

func text(s string) value.Node {
	return value.Node{Place: value.Place{File: "task.yml", Line: 7}, Kind: value.Text, Text: s}
}

// play returns the view of host a with some variables.
func (w *world) play(st vars.State, yaml string) *vars.View {
	return w.View("a", st, vars.Scope{Play: []value.Node{parse(yaml)}, Search: []string{w.dir}})
}

// is compares a value as Python prints it, or else a part of the error after "error: ".
func is(t *testing.T, what string, got any, err error, want string) {
	t.Helper()
	if part, fails := strings.CutPrefix(want, "error: "); fails {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("%s: %v, %v; want an error with %q", what, got, err, part)
		}
		return
	}
	printed, _ := jinja.String([]any{jinja.FromGo(got)})
	if err != nil || printed != "["+want+"]" {
		t.Errorf("%s: %s, %v; want %s", what, printed, err, want)
	}
}

// values takes pairs of an expression and what it should be.
func values(t *testing.T, v *vars.View, pairs ...string) {
	t.Helper()
	for pair := range slices.Chunk(pairs, 2) {
		got, err := v.Value(text("{{ " + pair[0] + " }}"))
		is(t, pair[0], got, err, pair[1])
	}
}

func TestPrecedence(t *testing.T) {
	// Each level sets the variables from its own number on, so variable N is won by level N.
	level := func(n int) (all *jinja.Dict, yaml string) {
		all = &jinja.Dict{}
		for i := n; i <= 8; i++ {
			all.Set(fmt.Sprint("v", i), int64(n))
			yaml += fmt.Sprintf("v%d: %d\n", i, n)
		}
		return all, yaml
	}
	layer := func(n int) value.Node { _, yaml := level(n); return parse(yaml) }
	_, listed := level(2)
	facts, _ := level(3)
	set, _ := level(6)
	st := vars.State{}
	for name, v := range set.All {
		st = st.WithSet(name.(string), v)
	}
	w := start(t, setup{files: map[string]string{"host_vars/a": listed}, extra: []string{"v8=8"}})
	sc := vars.Scope{Defaults: []value.Node{layer(0), layer(1)}, Play: []value.Node{layer(4)}, Params: []value.Node{layer(7)}}
	values(t, w.View("a", st.WithIncluded(layer(5)).WithFacts(facts), sc), "[v0, v1, v2, v3, v4, v5, v6, v7, v8]", "[0, 1, 2, 3, 4, 5, 6, 7, '8']")
	for _, host := range []string{"", "localhost", "stranger"} {
		values(t, w.View(host, vars.State{}, sc), "[v2, v8]", "[1, '8']")
	}
}

func TestStateIsImmutable(t *testing.T) {
	w, states := start(t, setup{}), []vars.State{{}}
	for i := range 200 {
		states = append(states, states[i].WithSet(fmt.Sprint("n", i*7%200), int64(i)).WithSet("last", int64(i)))
	}
	for _, i := range []int{1, 50, 200} {
		values(t, w.play(states[i], "{}"), "[last, query('varnames', '^n[0-9]') | length, n0]", fmt.Sprintf("[%d, %d, 0]", i-1, i))
	}
}

func TestTypes(t *testing.T) {
	w := start(t, setup{files: map[string]string{"hosts": "[g]\na h1=1 h2=yes h3=[1]\n[g:vars]\ng1=1\ng2=True\n"}})
	values(t, w.play(vars.State{}, `{n: [0644, 1e3, 1.0e+3, yes, 1:30, "1:30", -1:00.5, 2020-01-01, 0o7, 0b11, 1_000, 089, ~], source: {env: HOME}}`),
		"n", "[420, '1e3', 1000.0, True, 90, '1:30', -60.5, '2020-01-01', '0o7', 3, 1000, '089', None]",
		"[h1, h2, h3, g1, g2]", "[1, 'yes', [1], 1, True]", "source", "{'env': 'HOME'}")
	for _, v := range []any{nil, true, int64(3), 2.0, "{{ x }}", []any{"a", jinja.DictOf(int64(1), "{{ y }}", "{{ k }}", nil)}, jinja.DictOf("{{ k }}", "1")} {
		got, err := w.play(vars.State{}, "{}").Value(vars.Written(v))
		want, _ := jinja.String([]any{v})
		is(t, "written", got, err, want[1:len(want)-1])
	}
}

func TestLaziness(t *testing.T) {
	yaml := `
d: {ok: 1, bad: "{{ nope }}", twice: "{{ d.ok * 2 }}", gone: "{{ omit }}"}
some: {gone: "{{ omit }}", list: [1, "{{ omit }}"]}
ping: "{{ pong }}"
pong: "{{ ping }}"
ring: {n: 1, next: "{{ other }}"}
other: {back: "{{ [ring] }}"}
all: "{{ vars }}"
open: "{{ x"
b0: [x, x]
`
	for i := 1; i < 40; i++ {
		yaml += fmt.Sprintf("b%d: ['{{ b%d }}', '{{ b%[2]d }}']\n", i, i-1)
	}
	v := start(t, setup{}).play(vars.State{}, yaml)
	values(t, v, "d.twice", "2", "d.bad | default(5)", "5", "d", "error: play.yml:2: d.bad: ", "some", "{'list': [1]}",
		"ping", "error: ping refers to itself", "ring.next.back[0].n", "1", "ring | to_json", "error: contains itself",
		"open", "error: play.yml:9: open: ", "nope", "error: task.yml:7: ", "b39", "error: too much data")
	got, err := v.Value(parse(`{"{{ 'k' }}": {"{{ 'k' }}": "{{ d.ok }}"}, o: "{{ omit }}"}`))
	is(t, "keys", got, err, `{'k': {"{{ 'k' }}": 1}}`)
	items, err := v.List(parse(`["{{ some }}"]`))
	if gone, _ := items[0].(*jinja.Dict).Lookup("gone"); err != nil || gone != (jinja.Omit{}) {
		t.Errorf("an item has lost omit: %v, %v", gone, err)
	}
	got, err = v.List(text("[{{ d.ok }}, 2]"))
	is(t, "spelled", got, err, "[1, 2]")
	got, err = v.List(text("{{ d.ok }}"))
	is(t, "no list", got, err, "error: task.yml:7: expected a list")
}

func TestMergedHashes(t *testing.T) {
	w := start(t, setup{files: map[string]string{"ansible.cfg": "[defaults]\nhash_behaviour = merge\n", "host_vars/a": "m: {in: {a: 1, b: 1}}"}})
	values(t, w.play(vars.State{}.WithSet("m", jinja.DictOf("c", true)), "m: {in: {b: 2}}"), "m", "{'in': {'a': 1, 'b': 2}, 'c': True}")
}

func TestHostDataIsNeverEvaluated(t *testing.T) {
	w := start(t, setup{})
	const code = "1 == 1"
	st := vars.State{}.WithSet("out", code).WithSet("braces", "{{ 1 + 1 }}").WithSet("quote", "' or '1").WithSet("n", "3").WithSet("l", []any{code}).
		WithFacts(jinja.DictOf("ansible_fact", code, "ansible_host", "evil", "ansible_ssh_common_args", "-oProxyCommand=x", "hrun_via", "b"))
	w.Publish("b", st)
	w.write("text", code)
	v := w.play(st, "{own: 1 == 1, via: '{{ out }}', raw: !unsafe '1 == 1', name: own, deep: {in: '{{ out }}'}}")
	values(t, v, "braces", "'{{ 1 + 1 }}'", "hostvars.b.braces", "'{{ 1 + 1 }}'", "lookup('vars', 'braces')", "'{{ 1 + 1 }}'",
		"[ansible_host, ansible_facts.host, hrun_via is defined]", "['a', 'evil', False]", "[via, deep.in] | length", "2")
	for _, template := range []string{"out", "via", "deep.in", "raw", "ansible_fact", "ansible_facts.fact", "hostvars.b.out", "l[0]", "lookup('file', 'text')"} {
		for _, condition := range []string{"{{ %s }}", "true and {{ %s }}", "{%% if true %%}{{ %s }}{%% endif %%}"} {
			got, err := v.Condition(text(fmt.Sprintf(condition, template)))
			is(t, template, got, err, "error: task.yml:7: untrusted template or expression")
		}
	}
	for condition, want := range map[string]string{
		"{{ own }}": "True", "not {{ own }}": "False", "{{ name }} is defined": "True", "{{ n }} > 2": "True", "{{ out == 'x' }}": "False",
		"'{{ quote }}' == 'x'": "False", `"a{{ quote }}b" == 'a' ~ quote ~ 'b'`: "True", "out in {{ l }}": "True", "out": "True", "": "True",
		"{% if n %}false{% endif %}": "False", "nope": "error: task.yml:7: ",
	} {
		got, err := v.Condition(text(condition))
		is(t, condition, got, err, want)
	}
	for loop, want := range map[string]string{"['2 == 2']": "True", "'{{ l }}'": "error: from a host"} {
		items, _ := v.List(parse(loop))
		got, err := w.View("a", st, vars.Scope{Locals: jinja.DictOf("item", items[0])}).Condition(text("{{ item }}"))
		is(t, loop, got, err, want)
	}
	if l, err := v.Login(vars.LoginKeywords{}); err != nil || l.Host.Connection.Address+fmt.Sprint(l.Host.Connection.Via, l.Host.Connection.SSHOptions) != "[] []" {
		t.Errorf("facts have changed the login: %+v, %v", l.Host.Connection, err)
	}
}

func TestUnknown(t *testing.T) {
	w, unknown := start(t, setup{}), jinja.Unknown{Cause: "a command"}
	st := vars.State{}.WithSet("r", unknown).WithSet("part", jinja.DictOf("known", true, "rest", unknown))
	sc := vars.Scope{Params: []value.Node{vars.Written(jinja.DictOf("param", unknown)), parse("via: ['{{ r }}']")}, Ahead: true}
	v := w.View("a", st.WithUnknownNames(unknown.Cause), sc)
	values(t, v, "part.known", "True")
	for _, e := range []string{"r is defined", "via | default(1)", "param", "part", "nope is defined", "ansible_facts.x | default(1)",
		"query('varnames', 'x')", "lookup('pipe', 'touch " + w.dir + "/ran')"} {
		if got, err := v.Value(text("{{ " + e + " }}")); !errors.As(err, new(jinja.Unknown)) {
			t.Errorf("%s: %v, %v", e, got, err)
		}
	}
	if _, err := os.Stat(w.dir + "/ran"); err == nil {
		t.Error("a command has run ahead")
	}
}

// encrypted returns a text as ansible-vault encrypts it with the password "key".
func encrypted(text string) string {
	derived, _ := pbkdf2.Key(sha256.New, "key", []byte("salt"), 10_000, 64+aes.BlockSize)
	block, _ := aes.NewCipher(derived[:32])
	padding := aes.BlockSize - len(text)%aes.BlockSize
	sealed := []byte(text + strings.Repeat(string(rune(padding)), padding))
	cipher.NewCTR(block, derived[64:]).XORKeyStream(sealed, sealed)
	mac := hmac.New(sha256.New, derived[32:64])
	mac.Write(sealed)
	return fmt.Sprintf("%s1.1;AES256\n%s\n", value.VaultHeader, hex.EncodeToString(fmt.Appendf(nil, "%x\n%x\n%x", "salt", mac.Sum(nil), sealed)))
}

func TestSecrets(t *testing.T) {
	w := start(t, setup{files: map[string]string{"group_vars/all": encrypted("listed: from-inventory"), "t.j2": "user={{ 'bob' | upper }} {{ pw }}\n"}})
	file, err := w.InspectYAML(w.write("vault.yml", encrypted("{db: {pass: from-file}, on: true, same: '{{ inventory_hostname }}'}")))
	if err != nil {
		t.Fatal(err)
	}
	play := parse(fmt.Sprintf("{pw: !vault %q, empty: !vault %q, unread: !vault %q, url: 'db://u:{{ pw }}@server.test/x'}", encrypted("s3cret-word"), encrypted(""), encrypted("unread")))
	v := w.View("a", vars.State{}, vars.Scope{Play: []value.Node{file, play}, Search: []string{w.dir}})
	values(t, v, "[empty, same, pw | length, pw | ternary('chosen', 'other'), pw | upper, listed.title()]", "['', 'a', 11, 'chosen', 'S3CRET-WORD', 'From-Inventory']",
		"url | urlsplit('hostname')", "'server.test'", "url | indent", "'db://u:s3cret-word@server.test/x'", "lookup('template', 't.j2') | trim", "'user=BOB s3cret-word'")
	hash, err := v.Text(text("{{ ('salt' ~ pw) | hash('sha1') }}"))
	slices.Sort(w.secrets)
	if want := slices.Sorted(slices.Values([]string{"from-file", "from-inventory", "From-Inventory", "s3cret-word", "S3CRET-WORD", hash})); err != nil || !slices.Equal(w.secrets, want) {
		t.Errorf("concealed %q, %v; want %q", w.secrets, err, want)
	}
}

func TestNumberOfAnySizeInASecretIsConcealed(t *testing.T) {
	const number = "123456789012345678901234567890"
	w := start(t, setup{})
	values(t, w.play(vars.State{}, fmt.Sprintf("document: !vault %q", encrypted(`{"pin": `+number+`}`))), "(document | from_json).pin > 1", "True")
	if !slices.Contains(w.secrets, number) {
		t.Errorf("concealed %q", w.secrets)
	}
}

func TestDifferences(t *testing.T) {
	for _, legacy := range []bool{false, true} {
		w := start(t, setup{options: vars.Options{ListDifferences: true, Legacy: legacy}})
		for range 2 {
			v := w.play(vars.State{}, "n: 4710\nnext: '{{ n + 1 }}'\nsame: 'x{{ n }}'\ndice: 'x{{ 99999 | random }}'\nrun: \"{{ lookup('pipe', 'echo x >>ran; echo y') }}\"")
			values(t, v, "[next | int, same, dice | first, run]", "[4711, 'x4710', 'x', 'y']")
		}
		if want := []string{"play.yml:2: this is a number in Ansible 2.19 and later, but text in 2.18 [ansible-version]"}; !slices.Equal(w.warnings, want) {
			t.Errorf("warnings: %q", w.warnings)
		}
		if ran, _ := os.ReadFile(w.dir + "/ran"); string(ran) != "x\nx\n" {
			t.Errorf("the command has printed %q", ran)
		}
	}
}

func TestFiles(t *testing.T) {
	w := start(t, setup{files: map[string]string{
		"role/templates/sub/t.j2": "{{ ansible_managed }} {{ template_path }} {% include 'near.j2' %} {% include 'far.j2' %}\n", "role/templates/sub/near.j2": "near",
		"templates/far.j2": "{{ x }}", "role/files/f": "", "files/f": "", "g": "", "role/vars/v.yml": "", "bad.j2": "\n{{ nope }}", "self.j2": "{{ lookup('template', 'self.j2') }}",
	}})
	v := w.View("a", vars.State{}.WithSet("x", "far"), vars.Scope{Search: []string{w.dir + "/role", w.dir}})
	for name, want := range map[string]string{"f": "'/role/files/f'", "files/f": "'/role/files/f'", "g": "'/g'", "h": "error: role/files/h", "": "error: could not find"} {
		path, err := v.Find("files", name)
		is(t, name, strings.TrimPrefix(path, w.dir), err, want)
	}
	for name, want := range map[string]string{"role/templates/sub/t.j2": `'Ansible managed t near far\n'`, "bad.j2": "error: bad.j2:2: ", "self.j2": "error: levels deep"} {
		got, err := v.Render(filepath.Join(w.dir, name), map[string]any{"src": "t", "trim_blocks": "no"})
		is(t, name, got, err, want)
	}
	terms, _ := v.Terms(parse(`["{{ nope }}.yml", v.yml]`))
	found, err := v.Lookup("include_vars", "first_found", terms)
	is(t, "first_found", found, err, "['"+w.dir+"/role/vars/v.yml']")
	found, err = v.Lookup("debug", "items", terms)
	is(t, "items", found, err, "error: nope")
	for _, content := range []string{"1", "22"} {
		n, err := w.InspectYAML(w.write("changing.yml", content))
		is(t, "read again", n.Text, err, "'"+content+"'")
	}
}

func TestConfinedInventory(t *testing.T) {
	inv, err := inventory.Parse("hosts", []byte("a\n"))
	if err != nil {
		t.Fatal(err)
	}
	w := start(t, setup{options: vars.Options{Inventory: inv}})
	v, errs := w.play(vars.State{}, "{}"), map[string]error{}
	for _, e := range []string{"lookup('pipe', 'true')", "lookup('env', 'HOME')", "lookup('file', 'hosts')", "'/' is exists", "'~' | expanduser"} {
		_, errs[e] = v.Value(text("{{ " + e + " }}"))
	}
	_, errs["include"] = v.Value(text("{% include 'hosts' %}"))
	_, errs["read"] = w.InspectYAML(w.dir + "/hosts")
	_, errs["keyword"] = v.Login(vars.LoginKeywords{Connection: "local"})
	_, errs["proxy"] = w.play(vars.State{}, "ansible_ssh_common_args: -o ProxyCommand=true").Login(vars.LoginKeywords{})
	_, errs["localhost"] = w.View("localhost", vars.State{}, vars.Scope{}).Login(vars.LoginKeywords{})
	_, errs["add"] = w.AddHost("n", nil, jinja.DictOf("ansible_connection", "local"))
	for what, err := range errs {
		if !errors.Is(err, source.ErrConfined) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func TestStringsOfAProgramAreFinal(t *testing.T) {
	given, _ := inventory.NewValue(map[string]string{"k": "{{ 1 }}"})
	inv, err := inventory.New(inventory.Host{Name: "a", Vars: inventory.Vars{"given": given}})
	if err != nil {
		t.Fatal(err)
	}
	values(t, start(t, setup{options: vars.Options{Inventory: inv}}).play(vars.State{}, "{}"), "given.k", "'{{ 1 }}'")
}

// BenchmarkTask is what a task costs among many hosts and variables.
func BenchmarkTask(b *testing.B) {
	inv, err := inventory.Sources{}.Parse("hosts", []byte("[web]\nh[1:5000] ansible_user=u\n"))
	if err != nil {
		b.Fatal(err)
	}
	var sc vars.Scope
	for role := range 20 {
		var yaml strings.Builder
		for i := range 50 {
			fmt.Fprintf(&yaml, "r%d_%d: x{{ inventory_hostname }}\n", role, i)
		}
		sc.Defaults = append(sc.Defaults, parse(yaml.String()))
	}
	run, args := vars.New(vars.Options{Inventory: inv}), parse(`{a: "{{ r3_4 }}", b: "{{ hostvars[groups.web[0]].ansible_user }}"}`)
	for b.Loop() {
		v := run.View("h7", vars.State{}, sc)
		_, err := v.Value(args)
		if _, loginErr := v.Login(vars.LoginKeywords{}); errors.Join(err, loginErr) != nil {
			b.Fatal(err, loginErr)
		}
	}
}
