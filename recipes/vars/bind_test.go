package vars_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// host is the host a with some variables, in YAML's flow style.
type host struct {
	variables, extra string
	facts            string // empty if they are not gathered
	dir              string // of the playbook; may be empty
}

func (c host) build(t *testing.T, role onAll) (*recipes.Play, error) {
	t.Helper()
	from := inventory.Sources{VaultPasswords: func() ([]inventory.Password, error) { return []inventory.Password{"key"}, nil }}
	if c.extra != "" {
		from.Extra = []string{c.extra}
	}
	if c.dir != "" {
		from.PlayDirs = []string{c.dir}
	}
	inv, err := from.Load(write(t, t.TempDir()+"/hosts.yml", "all:\n  hosts:\n    a: {"+c.variables+"}\n"))
	if err != nil {
		t.Fatal(err)
	}
	known := recipes.Facts{}
	if c.facts != "" {
		known.Add("a", "ansible_facts", c.facts)
	}
	return recipes.BuildContext(t.Context(), known, inv, nil, role)
}

// expect runs a role, and compares what it returns or the error of the build, which need only hold the text.
func (c host) expect(t *testing.T, want string, role func(*recipes.Host) (string, error)) {
	t.Helper()
	var got string
	_, err := c.build(t, func(h *recipes.Host) (err error) { got, err = role(h); return err })
	if part, fails := strings.CutPrefix(want, "error: "); fails && !strings.Contains(fmt.Sprint(err), part) || !fails && (err != nil || got != want) {
		t.Errorf("%+v: got %q, %v; want %q", c, got, err, want)
	}
}

func render(h *recipes.Host, template string, values ...vars.Struct) string {
	return vars.Render(h, fstest.MapFS{"t.j2": {Data: []byte(template)}}, "t.j2", values...)
}

func TestBindFacts(t *testing.T) {
	for _, c := range []struct {
		host
		want string
	}{
		{host{facts: `{"os_family": "Debian"}`}, `Debian true [ungrouped] false ""`},
		{host{facts: `{"os_family": "Debian", "lsb": {"id": "x"}}`}, `Debian false [ungrouped] false ""`},
		{host{facts: `{}`}, "error: ansible_os_family: the host has no such fact"},
	} {
		c.expect(t, c.want, func(h *recipes.Host) (string, error) {
			var s struct {
				vars.Flat `prefix:"ansible_"`
				Method    string
				OSFamily  string             `yaml:"ansible_os_family"`
				LSB       *map[string]string `yaml:"ansible_lsb"`
				Groups    []string           `yaml:"group_names"`
				Become    bool               `yaml:"ansible_become"`
			}
			err := vars.Bind(h, &s)
			return fmt.Sprintf("%s %t %v %t %q", s.OSFamily, s.LSB == nil, s.Groups, s.Become, s.Method), err
		})
	}
}

func TestBindTags(t *testing.T) {
	for _, c := range []struct {
		host
		want string
	}{
		{host{}, `a: b: c|none|false|/srv|04755`},
		{host{variables: "conf: x, home: /opt, mode: '0644', late: 1, unset: 2"}, `a: b: c|x|true|/srv|0644`},
		{host{extra: "home=/opt"}, `a: b: c|none|false|/opt|04755`},
		{host{extra: "conf=x"}, "error: conf: it cannot be an extra variable"},
		{host{variables: "mode: u+x"}, `error: mode: "u+x" is not an octal mode`},
		{host{variables: "mode: 99999"}, `error: mode: "99999" is not an octal mode`},
		{host{variables: "late: '{{ typo }}'"}, "error: hosts.yml:3: late: 'typo' is undefined"},
		{host{variables: "text: [a]"}, "error: text: it is a list"},
		{host{variables: "user: null"}, "error: user: it is required, and must not be null"},
		{host{variables: "sites: [{port: 1}]"}, `error: "[0].name": it is required`},
	} {
		c.expect(t, c.want, func(h *recipes.Host) (string, error) {
			s := struct {
				vars.Flat
				Text   string `default:"a: b: c"`
				Conf   string `hrun:"assigned"`
				Shown  string `default:"{{ conf | default('none') }}"`
				Late   *int   `default:"{{ unset }}"`
				Home   string `hrun:"fixed,required"`
				User   string `hrun:"required" default:"www"`
				Mode   fs.FileMode
				Sites  []vhost
				Broken vars.YAML
			}{Home: "/srv", Mode: 0o4755, Broken: "{{ nothing reads this"}
			err := vars.Bind(h, &s)
			return fmt.Sprintf("%s|%s|%t|%s|%#o", s.Text, s.Shown, s.Late != nil, s.Home, uint32(s.Mode)), err
		})
	}
}

func TestWhatTemplatesSeeOfChanges(t *testing.T) {
	given := host{variables: "web_port: '81', web_user: me, web_proxy: p, web_env: {z: 1, a: 2}, web_vhosts: [{z: 1, listen: '80', name: a}]", extra: "web_name=cli"}
	for _, c := range []struct {
		change         func(*webState)
		template, want string
	}{
		{func(*webState) {}, "{{ [web_port, web_conf, web_seen is defined] }}", "['81', '', False]"},
		{func(s *webState) { s.Port++ }, "{{ [web_port, web_url] }}", "[82, 'http://cli:82']"},
		{func(s *webState) { s.Name = "{{ 1 }}" }, "{{ web_name }} {{ web_home }}", "{{ 1 }} /srv/{{ 1 }}"},
		{func(s *webState) { s.Env["b"] = "3" }, "{{ web_env }}", "{'z': 1, 'a': 2, 'b': '3'}"},
		{func(s *webState) { s.Proxy = nil }, "{{ web_proxy is none }}", "True"},
		{func(s *webState) { s.Vhosts[0].Name = "b" }, "{{ web_vhosts }}", "[{'z': 1, 'listen': '80', 'name': 'b'}]"},
		{func(s *webState) { s.Vhosts[0].Listen = nil }, "{{ web_vhosts }}", "[{'z': 1, 'name': 'a'}]"},
		{func(s *webState) { s.Vhosts = append(s.Vhosts, vhost{Name: "b", Extra: "{{ web_port }}"}) }, "{{ web_vhosts[1] }}", "{'name': 'b', 'extra': '81'}"},
		{func(s *webState) { s.Conf = "/c" }, "{{ hostvars.a.web_conf }}", "/c"},
		{func(s *webState) { s.Options = "\n\t\ta:\n\t\t\t- 1\n\t" }, "{{ web_options }}", "{'a': [1]}"},
		{func(s *webState) { s.Options = "[a" }, "", "error: web_options: the YAML:"},
	} {
		given.expect(t, c.want, func(h *recipes.Host) (string, error) {
			s := &webState{}
			err := vars.Bind(h, s)
			c.change(s)
			other := *s // as a method with a value receiver has it
			if got := render(h, c.template, &other); got != render(h, c.template, s) {
				t.Errorf("%s is %q for a copy", c.template, got)
			}
			return render(h, c.template, s), err
		})
	}
}

func TestBindLeavesOutWhatIsOmitted(t *testing.T) {
	host{variables: "web_aliases: [a, '{{ omit }}'], web_env: {a: b, c: '{{ omit }}'}, web_user: '{{ omit }}'"}.expect(t, "[a] map[a:b] <nil>", func(h *recipes.Host) (string, error) {
		var s Web
		err := vars.Bind(h, &s)
		return fmt.Sprint(s.Aliases, s.Env, s.User), err
	})
}

func TestStructsThatWereNotBound(t *testing.T) {
	host{variables: "web_port: 1, web_home: /opt, item: 0"}.expect(t, "a http://n:2 /srv/n None 4 [2]", func(h *recipes.Host) (string, error) {
		s := &webState{Web: Web{Name: "n", Port: 2}}
		return render(h, "{{ inventory_hostname }} {{ web_url }} {{ web_home }} {{ none | string if nothing is none }} {{ item }} {{ ports }}",
			vars.Named("web_port", 9), s, vars.Named("item", 3), vars.Named("item", 4), vars.Named[*int]("nothing", nil),
			vars.Named("ports", vars.YAML("['{{ web_port }}']"))), nil
	})
}

func TestARoleThatIsBoundTwice(t *testing.T) {
	host{}.expect(t, "http://one:0 http://two:0", func(h *recipes.Host) (string, error) {
		one, two := &Web{Name: "one"}, &Web{Name: "two"}
		err := errors.Join(vars.Bind(h, one), vars.Bind(h, two))
		return render(h, "{{ web_url }} ", one) + render(h, "{{ web_url }}", two), err
	})
}

func TestEval(t *testing.T) {
	for want, eval := range map[string]func(*recipes.Host) any{
		"[1 2]":                      func(h *recipes.Host) any { return vars.Eval[[]int](h, "{{ ['1', 2] }}") },
		"true":                       func(h *recipes.Host) any { return vars.Eval[*int](h, "{{ none }}") == nil },
		`[{"a": 1.0e+20} "1" null]`:  func(h *recipes.Host) any { return vars.Eval[[]vars.YAML](h, "{{ [{'a': 1e20}, '1', none] }}") },
		`error: "x" is not an integ`: func(h *recipes.Host) any { return vars.Eval[int](h, "x") },
		"error: bind_test.go:":       func(h *recipes.Host) any { return vars.When(h, "typo") },
		"error: 'typo' is undefined": func(h *recipes.Host) any { return vars.Eval[[]int](h, "{{ typo }}")[0] },
	} {
		host{}.expect(t, want, func(h *recipes.Host) (string, error) { return fmt.Sprint(eval(h)), nil })
	}
}

func TestNothingFollowsFromAMissingFact(t *testing.T) {
	ran := t.TempDir() + "/ran"
	role := func(h *recipes.Host) error {
		cpus := vars.Eval[[]int](h, "{{ [ansible_processor_vcpus] }}")
		h.Do(file.Content{Path: "/etc/a", Body: render(h, "{{ 8 // cpus[0] }}", vars.Named("cpus", cpus))})
		h.Do(file.Content{Path: vars.Eval[string](h, "/b{{ lookup('pipe', 'touch ' ~ ran) }}", vars.Named("ran", ran)), Body: "b"})
		h.Do(file.Content{Path: "/etc/c", Body: fmt.Sprint(cpus[0])})
		return nil
	}
	play, err := host{}.build(t, role)
	if _, missing := os.Stat(ran); err != nil || len(play.Needs()) != 1 || len(play.Stages[0].Hosts[0].Work) != 0 || missing == nil {
		t.Errorf("without facts: %v, and the lookup's file: %v", err, missing)
	}
	if play, err = (host{facts: `{"processor_vcpus": 2}`}).build(t, role); err != nil || len(play.Stages[0].Hosts[0].Work) != 3 {
		t.Errorf("with facts: %v", err)
	}

	defer func() {
		if recover() == nil {
			t.Error("a panic that follows from no missing fact was dropped")
		}
	}()
	_, _ = host{}.build(t, func(h *recipes.Host) error { panic(vars.Eval[string](h, "real")) })
}

func TestTheDirectoryOfTheGoFileIsTheRole(t *testing.T) {
	own, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	c := host{dir: t.TempDir()}
	write(t, c.dir+"/templates/mine.j2", "{% extends 'base.j2' %}{% block b %}{{ template_path }}{% endblock %}")
	files := fstest.MapFS{"templates/base.j2": {Data: []byte("<{% block b %}{% endblock %}>")}}
	c.expect(t, own+" vars true <mine.j2> <"+c.dir+"/templates/mine.j2>", func(h *recipes.Host) (string, error) {
		return strings.Join([]string{
			vars.Eval[string](h, "{{ role_path }} {{ role_name }}"),
			fmt.Sprint(vars.When(h, "'package vars' in lookup('file', 'vars.go')")),
			vars.Render(h, files, "mine.j2"), vars.Render(h, files, filepath.Join(c.dir, "templates/mine.j2")),
		}, " "), nil
	})
}

func TestErrorsQuoteNoSecret(t *testing.T) {
	encrypted, err := ansiblevault.Encrypt("hunter2!", "key", []byte("salt"), "")
	if err != nil {
		t.Fatal(err)
	}
	vault := fmt.Sprintf("!vault %q", encrypted)
	for _, c := range []struct{ variables, template string }{
		{variables: "port: " + vault},
		{variables: "mode: " + vault},
		{variables: "port: '{{ v | upper }}', v: " + vault},
		{variables: "port: '{{ phrase }}', phrase: hunter2!"},
		{variables: "port: 'x{{ phrase | upper }}', phrase: hunter2!"},
		{variables: "phrase: 'a{{ 1 hunter2 }}'"},
		{variables: "phrase: 'a{% hunter2'"},
		{variables: "sites: [{name: a, listen: '{{ v }}'}], v: " + vault},
		{variables: "sites: [{name: a, password: 'a{{ 1 hunter2 }}'}]"},
		{"phrase: hunter2!", "{{ phrase }}"},
		{"phrase: hunter2!", "{{ phrase | upper }}"},
		{"v: " + vault, "{{ v }}"},
	} {
		_, err := host{variables: c.variables}.build(t, func(h *recipes.Host) error {
			var s struct {
				vars.Flat
				Port   int
				Mode   fs.FileMode
				Sites  []vhost
				Phrase sh.Secret
			}
			if err := vars.Bind(h, &s); err != nil || c.template == "" {
				return err
			}
			vars.Eval[int](h, c.template, &s)
			return nil
		})
		if err == nil || strings.Contains(strings.ToLower(err.Error()), "hunter2") {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestRebindFollowsWhatTheRoleHasAssigned(t *testing.T) {
	for variables, want := range map[string]string{
		"":                          "/new/log /new/run mine /new/log",
		"log: /fixed":               "/fixed /new/run mine /fixed",
		`log: "{{ home }}/other"`:   "/new/other /new/run mine /new/other",
		`port: "{{ base | d(1) }}"`: "error: port",
	} {
		host{variables: variables}.expect(t, want, func(h *recipes.Host) (string, error) {
			s := struct {
				vars.Flat
				Home string
				Port int
				Base *string `hrun:"assigned"`
				Log  string  `default:"{{ home }}/log"`
				Run  *string `default:"{{ base }}/run"`
				Own  string  `default:"{{ home }}/own"`
			}{Home: "/old"}
			if err := vars.Bind(h, &s); err != nil || s.Run != nil {
				return "bound wrongly", err
			}
			s.Home, s.Base, s.Own = "/new", new("/new"), "mine"
			vars.Rebind(h, &s)
			return fmt.Sprint(s.Log, " ", *s.Run, " ", s.Own, " ", render(h, "{{ log }}", &s)), nil
		})
	}
}

func TestOmitCountsAsNotSet(t *testing.T) {
	const omit = "'{{ unset | default(omit) }}'"
	const defaults = "80 true 80/tcp [a] map[] <nil>|80 80/tcp"
	for _, c := range []struct {
		host
		want string
	}{
		{host{}, defaults},
		{host{variables: "port: " + omit + ", tls: " + omit + ", names: " + omit + ", limit: " + omit}, defaults},
		{host{variables: "port: " + omit + ", rule: " + omit}, defaults},
		{host{variables: "port: 1", extra: `{"port": "{{ omit }}"}`}, defaults},
		{host{variables: "port: 1, rule: " + omit}, "1 true 1/tcp [a] map[] <nil>|1 1/tcp"},
		{host{variables: "port: null"}, "0 true /tcp [a] map[] <nil>| /tcp"},
		{host{variables: "names: [x, " + omit + "], env: {k: " + omit + ", l: v}"}, "80 true 80/tcp [x] map[l:v] <nil>|80 80/tcp"},
	} {
		c.expect(t, c.want, func(h *recipes.Host) (string, error) {
			s := struct {
				vars.Flat
				Port  int
				TLS   bool
				Rule  string `default:"{{ port }}/tcp"`
				Names []string
				Env   map[string]string
				Limit *int
			}{Port: 80, TLS: true, Names: []string{"a"}}
			if err := vars.Bind(h, &s); err != nil {
				return "", err
			}
			vars.Rebind(h, &s)
			return fmt.Sprintf("%v %v %v %v %v %v|", s.Port, s.TLS, s.Rule, s.Names, s.Env, s.Limit) + vars.Eval[string](h, "{{ port }} {{ rule }}", &s), nil
		})
	}
	host{variables: "user: " + omit}.expect(t, "error: user: it is required, but not set", func(h *recipes.Host) (string, error) {
		return "", vars.Bind(h, &struct {
			vars.Flat
			User string `hrun:"required"`
		}{})
	})
}

func TestOmitStaysInThePlaceOfZero(t *testing.T) {
	host{variables: "uid: '{{ omit }}', tls: '{{ omit }}'"}.expect(t, "[] false", func(h *recipes.Host) (string, error) {
		s := struct {
			vars.Flat
			UID int
			TLS bool
		}{}
		err := vars.Bind(h, &s)
		return fmt.Sprint(vars.Eval[[]int](h, "{{ [uid] }}", &s), vars.When(h, "tls", &s)), err
	})
}

func TestRebindFollowsOmit(t *testing.T) {
	host{variables: "port: '{{ 443 if tls else omit }}'"}.expect(t, "80 443 80", func(h *recipes.Host) (string, error) {
		s := struct {
			vars.Flat
			Port int
			TLS  bool
		}{Port: 80}
		err := vars.Bind(h, &s)
		got := fmt.Sprint(s.Port)
		for range 2 {
			s.TLS = !s.TLS
			vars.Rebind(h, &s)
			got += fmt.Sprint(" ", s.Port)
		}
		return got, err
	})
}
