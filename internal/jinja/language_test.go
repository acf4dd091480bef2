package jinja

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"testing"
)

var library = map[string]string{
	"line":    "line {{ port }} {{ n | d('-') }}\n",
	"header":  "#jinja2: lstrip_blocks: True\n {% if port %}x{% endif %}",
	"macros":  "unseen{% set size, _hidden = 3, 4 %}{% macro show(x) %}<{{ x }}{{ port | d('') }}>{% endmacro %}\n{% macro need() %}{{ port }}{% endmacro %}",
	"change":  "{% set _ = all.append(1) %}{% set port = 1 %}",
	"base":    "({% block a %}a{{ title | d('') }}{% endblock %}|{% block b %}b{% block c %}c{% endblock %}{% endblock %})",
	"middle":  "{% extends 'base' %}{% block a %}m{{ super() }}{% endblock %}",
	"form":    "{% block a required %}{% endblock %}",
	"broken":  "\n\n{{ port + }}",
	"fails":   "\n{{ 1 / 0 }}",
	"itself":  "{% include 'itself' %}",
	"ancient": "{% extends 'ancient' %}",
}

// lazy has variables that cannot be read.
type lazy struct{ *Dict }

func (l lazy) Get(key any) (any, error) {
	switch key {
	case "dangling":
		return nil, fmt.Errorf("vars.yml:3: %w", Undefined{Reason: "other is undefined"})
	case "pending":
		return nil, fmt.Errorf("vars.yml:4: %w", Unknown{"probe"})
	}
	return l.Dict.Get(key)
}

// playbook returns the environment of a task, and the warnings that it collects.
func playbook() (Environment, *[]string) {
	all, warnings := fromJSON(variables).(*Dict), new([]string)
	for key, value := range DictOf("secret", "hunter2", "spelled", `["x", "y"]`, "record", `{"a": 1}`, "query", "q", "odd", DictOf("items", true),
		"unknown", Unknown{"probe"}, "result", DictOf("changed", true, "stdout", Unknown{"probe"}), "mixed", []any{true, Unknown{"probe"}}).All {
		all.Set(key, value)
	}
	return Environment{
		Variables: lazy{all},
		Warn:      func(warning string) { *warnings = append(*warnings, warning) },
		Load: func(name string) (string, string, error) {
			if source, ok := library[name]; ok {
				return source, name + ".j2", nil
			}
			return "", "", fs.ErrNotExist
		},
		Query: func(plugin string, terms []any, options *Dict) ([]any, error) {
			switch builtinName(plugin) {
			case "broken":
				return nil, errors.New("it broke")
			case "later":
				return nil, Unknown{"probe"}
			case "options":
				return []any{options}, nil
			case "first_found":
				return slices.DeleteFunc(slices.Clone(items(terms[0])), is[Undefined])[:1], nil
			}
			return terms, nil
		},
	}, warnings
}

func valueOf(env Environment, source string) (string, error) {
	t, err := Parse(source, Syntax{})
	if err != nil {
		return "", err
	}
	v, err := env.Value(t)
	if is[Omit](v) {
		return "omit", err
	}
	return repr(v), err
}

func TestValue(t *testing.T) {
	for source, want := range map[string]string{
		"{{ port + 1 }}":                    `8081`,
		"{{ port }}\n":                      `8080`,
		"{{ name }}\n":                      `'web01.example.org\n'`,
		"{{ '' }}{{ port }}":                `'8080'`,
		"[{{ port }}]":                      `'[8080]'`,
		"{{ nothing }}":                     `None`,
		"a{{ nothing }}{{ omit }}b":         `'ab'`,
		"{% if not port %}a{% endif %}\n":   `None`,
		"{{ 'a' if false }}":                `''`,
		"{{ (1, (2,)) }}":                   `[1, [2]]`,
		"x{{ db.items() }} {{ [omit, 1] }}": `"x[['port', 5432], ['host', 'db1']] [1]"`,
		"{{ db.keys() + range(2) }}":        `['port', 'host', 0, 1]`,
		"{{ nope | default(omit) }}\n":      `omit`,
		"{{ {'a': omit}.a | default(1) }}":  `1`,
		"{{ 1 if omit else 2 }}":            `1`,
		`{{ 'a\nb\'' }}`:                    `"a\\nb\\'"`,
		"{{ odd['items'] }}":                `True`,

		"{{ nope | lower | default(1) }}":              `1`,
		"{{ nope.a().b | default(1) }}":                `1`,
		"{{ name.split(nope) | default(1) }}":          `1`,
		"{{ undef() | default(1) }}":                   `1`,
		"{{ [dangling is defined, dangling | d(1)] }}": `[False, 1]`,
		"{{ 1 if port else name | nope is nope }}":     `1`,
		"{{ [false and unknown, result.changed] }}":    `[False, True]`,
		"{{ (result | d({})).changed and mixed[0] }}":  `True`,

		"{% set l = [] %}{% for n in names %}{{ l.append(n) }}{% endfor %}{{ l }}":                                       `['b', 'a', 'C']`,
		"{% set l = [1] %}{{ l }}{% do l.append(2) %}{{ l }}":                                                            `'[1][1, 2]'`,
		"{% macro m() %}{{ names }}{% endmacro %}{{ m() + [1] }}":                                                        `['b', 'a', 'C', 1]`,
		"{% for n in range(9) %}{% if n == 1 %}{% continue %}{% elif n == 3 %}{% break %}{% endif %}{{ n }}{% endfor %}": `'02'`,

		"{{ lookup('list', 1) }}":                                                 `1`,
		"{{ lookup('list', 'a', 'b') }}":                                          `'a,b'`,
		"{{ lookup('list', 1, 'b') }}":                                            `[1, 'b']`,
		"{{ [lookup('list'), lookup('list', 1, wantlist=true)] }}":                `[[], [1]]`,
		"{{ [query, query('list', db.keys())] }}":                                 `['q', [['port', 'host']]]`,
		"{{ lookup('options', a=1, errors='strict') }}":                           `{'a': 1}`,
		"{{ [lookup('broken', errors='ignore'), q('broken', errors='ignore')] }}": `[None, []]`,
		"{{ lookup('ansible.builtin.first_found', [nope, 'b']) }}":                `'b'`,
		"{{ lookup('list', nope) | default(1) }}":                                 `1`,
		"{{ lookup('list', '{{ .Name }}') }}":                                     `'{{ .Name }}'`,
		"{{ lookup('list', '{' ~ '{ port }}') }}":                                 `'{{ port }}'`,
	} {
		env, warnings := playbook()
		if got, err := valueOf(env, source); got != want || err != nil || *warnings != nil {
			t.Errorf("%s: %s, %v, %q; want %s", source, got, err, *warnings, want)
		}
	}
}

func TestLegacyValue(t *testing.T) {
	for source, want := range map[string]string{
		"{{ port }}": `8080`, "{{ nothing }}": `None`, "{{ port + 1 }}": `'8081'`, "[{{ port }}]": `[8080]`, "{{ spelled }}": `['x', 'y']`,
	} {
		env, _ := playbook()
		env.Legacy = true
		if got, err := valueOf(env, source); got != want || err != nil {
			t.Errorf("%s: %s, %v; want %s", source, got, err, want)
		}
	}
}

func TestTolerance(t *testing.T) {
	const number, text = "a number is used as text", "text is used as the list or mapping"
	for source, want := range map[string][2]string{
		"{{ 'x' + port }}":                            {`'x8080'`, number},
		"{{ port.startswith('8') }}":                  {`True`, number},
		"{{ port | length }}":                         {`4`, number},
		"{{ port[:2] }}":                              {`'80'`, number},
		"{{ port in ':8080' }}":                       {`True`, number},
		"{% for x in spelled %}<{{ x }}>{% endfor %}": {`'<x><y>'`, text},
		"{{ spelled + [1] }}":                         {`['x', 'y', 1]`, text},
		"{{ record.a }}":                              {`1`, text},
		"{{ record.keys() }}":                         {`['a']`, text},
		"{{ nope is string }}":                        {`False`, "undefined"},
		"{{ lookup('list', 'x{{ port }}') }}":         {`'x8080'`, "deprecated"},
		"\n{{ [lookup('broken', errors='warn')] }}":   {`'\n[None]'`, "line 2 of the template: a lookup failed: it broke"},
	} {
		env, warnings := playbook()
		env.Printed = func(string, any) bool { return true }
		if got, err := valueOf(env, source); got != want[0] || err != nil || len(*warnings) != 1 || !strings.Contains((*warnings)[0], want[1]) {
			t.Errorf("%s: %s, %v, %q; want %q", source, got, err, *warnings, want)
		}
	}
}

func TestUnknown(t *testing.T) {
	for _, expression := range []string{
		"unknown", "pending", "unknown | default(1)", "pending is defined", "result.stdout | d('') | length", "result.get('stdout')", "result",
		"result.values()", "mixed[1] is defined", "mixed | select('defined')", "mixed | last | d", "true in [mixed[-1]]", "mixed.pop() is none",
		"[result] | map(attribute='stdout', default=1)", "[result] | selectattr('stdout', 'defined')", "result | to_json", "'x' ~ mixed",
		"lookup('later', errors='ignore') | d", "lookup('list', result, errors='ignore')", "false or unknown", "result.pop('stdout', 1)",
	} {
		for _, legacy := range []bool{false, true} {
			env, _ := playbook()
			env.Legacy = legacy
			if got, err := valueOf(env, "{{ "+expression+" }}"); err != (Unknown{"probe"}) {
				t.Errorf("%s: %s, %v", expression, got, err)
			}
		}
	}
}

func TestCancel(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	env, _ := playbook()
	env.Budget = &Budget{Context: ctx}
	env.Query = func(string, []any, *Dict) ([]any, error) { cancel(); return nil, ctx.Err() }
	if got, err := valueOf(env, "{% set a = lookup('pipe', errors='ignore') %}"); !errors.Is(err, context.Canceled) {
		t.Errorf("%s, %v", got, err)
	}
}

func TestExpression(t *testing.T) {
	for source, want := range map[string]string{
		"port + 1": `8081`, "spelled": `'["x", "y"]'`, `'a\n'`: `'a\n'`, "port > 1 and\n  name is defined\n": `True`, "{'a': {'b': 1}}": `{'a': {'b': 1}}`,
		"'{{ port }}'": `'{{ port }}'`,
		"\nnope":       "site.yml:8: 'nope' is undefined",
		"port }} {{ 1": `site.yml:7: invalid expression: expected the end, not "}"`,
		"":             "site.yml:7: invalid expression: expected a value at the end",
	} {
		for _, legacy := range []bool{false, true} {
			env, _ := playbook()
			env.Legacy = legacy
			var v any
			parsed, err := ParseExpression(source, Syntax{File: "site.yml", Line: 7})
			if err == nil {
				v, err = env.Value(parsed)
			}
			if err == nil && repr(v) != want || err != nil && err.Error() != want {
				t.Errorf("%q: %s, %v; want %s", source, repr(v), err, want)
			}
		}
	}
}

func TestInspection(t *testing.T) {
	parsed, err := Parse("{{ a | ansible.builtin.lower | uper }}\n{% if q('file', b) is odd %}{{ lookup(c) | map('trimm') | selectattr('a', 'nope') }}{% endif %}"+
		"{{ lookup('file', lookup('my.own.plugin')) | map(attribute='a') | select }}", Syntax{File: "a.yml", Line: 3})
	if err != nil {
		t.Fatal(err)
	}
	want := `a.yml:3: filter uper: not supported (did you mean "upper"?)
a.yml:4: filter trimm: not supported (did you mean "trim"?)
a.yml:4: test nope: not supported (did you mean "none"?)`
	if got := fmt.Sprint(errors.Join(parsed.Unsupported()...)); got != want {
		t.Errorf("unsupported:\n%s", got)
	}
	if got := parsed.Lookups(); !slices.Equal(got, []string{"file", "my.own.plugin"}) {
		t.Errorf("lookups: %q", got)
	}
}

func TestVariablesAreNeverModified(t *testing.T) {
	parsed, err := Parse(`{% do names.sort(), names.append(1), names.pop(0), db.pop('port'), db.update(a=1), users.reverse() %}
		{%- for u in users %}{% do u.clear() %}{% endfor %}{% include 'line' %} {{ [names, db, users] }}`, Syntax{})
	if err != nil {
		t.Fatal(err)
	}
	env, _ := playbook()
	state := func() string {
		return repr(mapped([]any{"names", "db", "users"}, func(key any) any { return get(env.Variables, key) }))
	}
	before := state()
	var group sync.WaitGroup
	for range 4 {
		group.Go(func() {
			if got, err := env.Render(parsed); got != "line 8080 - [['a', 'b', 1], {'host': 'db1', 'a': 1}, [{}, {}]]" {
				t.Errorf("%s, %v", got, err)
			}
		})
	}
	group.Wait()
	if state() != before {
		t.Errorf("the variables are now %s", state())
	}
}

func FuzzValue(f *testing.F) {
	for _, source := range templates(f) {
		f.Add(source)
	}
	for _, source := range library {
		f.Add(source)
	}
	f.Fuzz(func(_ *testing.T, source string) {
		env, _ := playbook()
		env.Query = func(_ string, terms []any, _ *Dict) ([]any, error) { return terms, nil }
		if t, err := Parse(source, Syntax{}); err == nil {
			_, _ = env.Value(t)
		}
	})
}

func BenchmarkValue(b *testing.B) {
	for name, source := range map[string]string{
		"variable":  "{{ name }}",
		"path":      "/etc/{{ db.host }}/{{ nope | default('main') | lower }}.conf",
		"condition": "{{ port is defined and db.port > 1024 and 'a' in names }}",
		"loop":      "{% for i in range(100) %}{% if i is even %}server {{ db.host }}-{{ loop.index }}:{{ port }}\n{% endif %}{% endfor %}",
		"append":    "{% set l = [] %}{% for i in range(100) %}{% do l.append({'host': db.host, 'id': i}) %}{% endfor %}{{ l }}",
	} {
		b.Run(name, func(b *testing.B) {
			env, _ := playbook()
			t, err := Parse(source, Syntax{})
			for b.ReportAllocs(); b.Loop() && err == nil; {
				_, err = env.Value(t)
			}
			if err != nil {
				b.Fatal(err)
			}
		})
	}
}
