package jinja

import "testing"

func render(source string, s Syntax) (string, error) {
	s.File, s.IsFile = "main.j2", true
	t, err := Parse(source, s)
	if err != nil {
		return "", err
	}
	env, _ := playbook()
	return env.Render(t)
}

func TestRender(t *testing.T) {
	for _, c := range []struct {
		source, want string
		Syntax
	}{
		{source: "", want: ""},
		{source: "{{ name }}\n", want: "web01.example.org\n"},
		{source: "{{ port }}\n", want: "8080"},
		{source: "{% if not port %}a{% endif %}\n", want: ""},
		{source: "{{ nothing }}\n\n", want: "\n\n"},
		{source: `{"a": {{ names | to_json }}, "b": true}`, want: `{"a": ["b", "a", "C"], "b": true}`},
		{source: `{{ "a\tb\"" }}`, want: "a\tb\""},
		{source: "a\r\n{% if port %}\r\nb\r{% endif %}\r\nc\r\n", want: "a\nb\nc\n"},
		{source: "\ufeff{{ port }}", want: "\ufeff8080"},
		{source: "\ufeff#jinja2: trim_blocks: False\r\n{% if port %}\r\na{% endif %}", want: "\ufeff\na"},
		{source: "caf\xe9 {{ '\xe9' }} {# \xff #}{%- raw %}\xfe{% endraw %}", want: "caf\xe9 \xe9 \xfe"},
		{source: "{% set größe = 1 %}{{\u00a0größe }}", want: "1"},
		{"a\n{{ 'b\nc' }}\n", "a\r\nb\r\nc\r\n", Syntax{Newline: "\r\n"}},
		{"{% if port %}\na{# b #}\n{% endif %}", "\na\n", Syntax{KeepBlockNewlines: true}},
		{" {% if port %}\n\t{# a #}\n {{ 1 }} {% endif %}\n {%+ raw %}b\n {% endraw %}", " 1  b\n", Syntax{LstripBlocks: true}},
		{"<% if port %>\n<%= port -%> {{ a }}<%# b %><% endif %>", "8080{{ a }}",
			Syntax{BlockStart: "<%", BlockEnd: "%>", VariableStart: "<%=", VariableEnd: "%>", CommentStart: "<%#", CommentEnd: "%>"}},
		{source: "#jinja2:variable_start_string:'[[', variable_end_string:']]'\n{{ a }} [[ names[[0][0]]]]\n", want: "{{ a }} b\n"},
		{source: "#jinja2: lstrip_blocks: \"True\", newline_sequence: '\\r\\n'\n  {% if port %}a\nb{% endif %}", want: "a\r\nb"},
		{source: "#jinja2: line_statement_prefix: '%', line_comment_prefix: '%%'\n % for n in [1,\n 2]:\n\n{{ n }}% a  %% b\n%% c\n% endfor\nz", want: "1% a\n\n2% a\n\nz"},
		{source: "#jinja2: line_statement_prefix: '#'\n# if port\na {# b #}#\n# endif", want: "a #\n"},

		{source: "{% for n in 'ab' %}{% include 'line' %};{% endfor %}", want: "line 8080 a;line 8080 b;"},
		{source: "{% include ['no', nope, 'line'] %}{% include 'no' ignore missing with context %}", want: "line 8080 -"},
		{source: "{% include 'header' %}", want: "#jinja2: lstrip_blocks: True\n x"},
		{source: "{% set all = [] %}{% include 'change' %}{{ all }}{{ port }}", want: "[1]8080"},
		{source: "{% import 'macros' as m %}{{ m.show(1) }}{{ m.size }}{{ m._hidden is defined }}", want: "<1>3False"},
		{source: "{% from 'macros' import size, show as s with context %}{{ s(size) }}", want: "<38080>"},
		{source: "1{% extends 'base' %}2{% set title %}T{% endset %}{% block c %}C{{ super() }}{% endblock %}", want: "1(aT|bCc)"},
		{source: "{% extends 'middle' %}{% block a %}{{ super() }},{{ super.super() }},{{ self.c() }}{% endblock %}", want: "(ma,a,c|bc)"},
		{source: "{% if port %}{% extends 'form' %}{% endif %}{% block a %}x{% endblock a %}", want: "x"},
		{source: "{% for n in 'a' %}{% block a scoped %}{{ n }}{% endblock %}{% block b %}{{ n is defined }}{% endblock %}{% endfor %}", want: "aFalse"},
	} {
		if got, err := render(c.source, c.Syntax); got != c.want || err != nil {
			t.Errorf("%q: %q, %v; want %q", c.source, got, err, c.want)
		}
	}
}

func TestRenderErrors(t *testing.T) {
	const wide = "{% for i in range(10 ** 6) %}"
	const convert = `; convert the text with "| int" to add them, or join them with ~`
	for source, want := range map[string]string{
		"a\r\n\r\n{{ nmae }}":                                  `main.j2:3: 'nmae' is undefined (did you mean "name"?)`,
		"#jinja2: trim_blocks: True\n{{ [\n1,\nprot.a] }}":     `main.j2:4: 'prot' is undefined (did you mean "port"?)`,
		"{% for user in users %}{{ usr | upper }}{% endfor %}": `main.j2:1: 'usr' is undefined (did you mean "user"?)`,
		"{{ db.user.name }}":                                   "main.j2:1: db.user is undefined: db has no attribute 'user'",
		"{{ db[secret] }}":                                     "main.j2:1: db[secret] is undefined",
		"{{ dangling }}":                                       "main.j2:1: vars.yml:3: other is undefined",
		"{{ undef(hint='set it') }}":                           "main.j2:1: set it",
		"{{ name\n | uper }}":                                  `main.j2:2: filter uper: not supported (did you mean "upper"?)`,
		"{{ name is defnied }}":                                `main.j2:1: test defnied: not supported (did you mean "defined"?)`,
		"{{ secret.startwith('a') }}":                          `main.j2:1: secret.startwith is undefined: text has no such method (did you mean "startswith"?)`,
		"{{ odd.items }}":                                      "main.j2:1: items is a Python method; call it, or write ['items'] for an existing key",
		"{{ namespace }}":                                      "main.j2:1: namespace is not set, and is also the name of a function",
		"{{ secret + 1 }}":                                     "main.j2:1: cannot apply + to text and an integer" + convert,
		"{{ secret() }}":                                       "main.j2:1: text cannot be called",
		"{{ db.pop(secret) }}":                                 "main.j2:1: method pop of a mapping: the mapping has no such key",
		"{{ lookup('broken') }}":                               "main.j2:1: lookup(): it broke",
		"{{ lookup('list', nope, errors='ignore') }}":          "main.j2:1: 'nope' is undefined",
		"{% set db.a = 1 %}":                                   "main.j2:1: cannot set db.a: only a namespace has attributes that can be set, not a mapping",
		"{% for a, b in names %}{% endfor %}":                  "main.j2:1: cannot unpack 1 values into 2 names",
		"{% macro m(a) %}\n{{ a }}{% endmacro %}\n{{ m() }}":   "main.j2:2: the macro m was called without the argument a",
		"{% macro m() %}{% endmacro %}\n{{ m(b=1) }}":          "main.j2:2: the macro m takes no argument b",
		"{% include 'no' %}":                                   "main.j2:1: file does not exist",
		"{% include 'fails' ignore missing %}":                 "fails.j2:2: division by zero",
		"{% include 'broken' %}":                               `main.j2:1: broken.j2:3: invalid template: expected a value, not "}}", at column 11`,
		"{% import 'macros' as m %}{{ m.need() }}":             `macros.j2:2: 'port' is undefined here; import or include this template "with context"`,
		"{% extends 'form' %}":                                 "form.j2:1: the block a is required, but no template fills it",

		"\n{% for a in b %}\n":     "main.j2:2: invalid template: {% endfor %} is missing, at column 4",
		"{% if a %}\n{% endfor %}": "main.j2:2: invalid template: expected {% endif %}, not {% endfor %}, at column 4",
		"{% if a %}{% elsif b %}":  `main.j2:1: invalid template: unknown statement "elsif" (did you mean "elif"?), at column 14`,
		"{{ (a }}":                 `main.j2:1: invalid template: expected ")", not "}}", at column 7`,
		"{{ a 'hunter2' }}":        `main.j2:1: invalid template: expected "}}", not a string or a number, at column 6`,
		"${#a}":                    "main.j2:1: invalid template: #} is missing, at column 2",
		"{{ \xe9 }}":               `main.j2:1: invalid template: unexpected "\xe9", at column 4`,
		"{% break %}":              "main.j2:1: invalid template: {% break %} is outside a loop, at column 4",
		"#jinja2: line_statement_prefix: '%'\n% if (a\n": "main.j2:2: invalid template: the end of the line is missing, at column 2",
		"#jinja2: trim: True\n":                          `main.j2:1: the #jinja2: header does not support the setting "trim"`,
		"\xff\xfe{\x00{\x00a\x00}\x00":                   "main.j2:1: the template is in UTF-16; save it as UTF-8",

		"{% include 'itself' %}":                                                            "itself.j2:1: " + errRecursion.Error(),
		"{% extends 'ancient' %}":                                                           "ancient.j2:1: " + errRecursion.Error(),
		"{% macro m() %}{{ m() }}{% endmacro %}{{ m() }}":                                   "main.j2:1: " + errRecursion.Error(),
		"{% for a in [1] recursive %}{{ loop([1]) }}{% endfor %}":                           "main.j2:1: " + errRecursion.Error(),
		"{% do names.append(names) %}{{ names }}":                                           "main.j2:1: " + errTooDeep.Error(),
		"{% do db.update(a=[db]) %}{{ db | to_json }}":                                      "main.j2:1: " + errTooDeep.Error(),
		"{{ 9 ** 9999999999 }}":                                                             "main.j2:1: " + ErrRange.Error(),
		"{{ '%9999999999d' % 1 }}":                                                          "main.j2:1: " + errTooLarge.Error(),
		"{{ '{:.9999999999f}'.format(1) }}":                                                 "main.j2:1: method format of text: " + errTooLarge.Error(),
		"{{ name.center(10 ** 12) }}":                                                       "main.j2:1: method center of text: " + errTooLarge.Error(),
		"{% set s = name * 1000 %}" + wide + "{{ s }}{% endfor %}":                          "main.j2:1: " + errTooLarge.Error(),
		wide + "{% do names.extend(names) %}{% endfor %}":                                   "main.j2:1: method extend of a list: " + errTooLarge.Error(),
		"{% set r = range(9999) %}{% for a in r %}{% for b in r %}{% endfor %}{% endfor %}": "main.j2:1: " + errTooLong.Error(),
	} {
		if got, err := render(source, Syntax{}); err == nil || err.Error() != want {
			t.Errorf("%q: %.80q, %v; want %s", source, got, err, want)
		}
	}
}
