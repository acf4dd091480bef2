package jinja

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/ansibletest"
)

const variables = `{"name": "web01.example.org", "port": 8080, "nothing": null, "names": ["b", "a", "C"], "db": {"port": 5432, "host": "db1"},
	"users": [{"name": "ann", "uid": 2, "admin": true}, {"name": "bob", "uid": 1}]}`

type example struct {
	Template, Variables string
	Native              bool
}

// evaluate returns the value as Python prints it.
func (e example) evaluate() (printed string, err error) {
	env := Environment{Variables: fromJSON(e.Variables).(Mapping), Budget: &Budget{}, Native: e.Native}
	env.Lookup = func(_, term string) (string, error) {
		switch term {
		case "LC_ALL":
			return "C.UTF-8", nil
		case "testdata/evaluate.py":
			data, err := os.ReadFile(term)
			return string(data), err
		}
		return "", fs.ErrNotExist
	}
	value, err := env.Evaluate(e.Template)
	if err == nil {
		err = try(func() { printed = repr(value) })
	}
	return printed, err
}

func templates(t testing.TB) []string {
	data, err := os.ReadFile("testdata/templates.txt")
	if err != nil {
		t.Fatal(err)
	}
	return mapped(lines(string(data)), strings.NewReplacer("⏎", "\n").Replace)
}

// combinations applies every operation to values of every type, and to an undefined one.
func combinations() (all []example) {
	few := []string{`null`, `true`, `0`, `-7`, `2`, `2.5`, `""`, `"a"`, `"a.B a"`, `[]`, `["a", 2, "A", 2]`, `{"a": [1], "B": null}`}
	many := append([]string{
		`false`, `1`, `-0.5`, `2.675`, `1e22`, `9223372036854775807`, `" 012 "`, `"1_0.5e1"`, `"0x1f"`, `"Yes"`, `"True"`, `"it's"`, `"'q'"`, `"/a//b c/"`, `"YQ=="`,
		`"\"é'\\\u0007\u00a0\u007f😀"`, `"Straße"`, `"a\n\n b\r\nc\n"`, `"[1, 2.0]"`, `"{\"b\": 1, \"a\": []}"`, `"{1}"`, `"1.2.3"`, `"1,2"`,
		`[3, 1.5, true]`, `["b", "a", "B"]`, `[[1, [2]], null, "null", "NULL", [1, [2]]]`, `[{"key": 1, "value": 2}]`, `{}`,
	}, few...)
	var unary, binary []string
	expand := func(into *[]string, format, names string) {
		for name := range strings.FieldsSeq(names) {
			*into = append(*into, "{{ ["+fmt.Sprintf(format, name)+"] }}")
		}
	}
	expand(&unary, "x | %s", `default(1) d(1,true) mandatory ternary(1,2) ternary(1,2,3) bool int int(5) float string list abs round round(2)
		round(1,'ceil') round(0,'floor') to_json to_json(indent=0) to_nice_json from_json lower upper capitalize trim split indent indent(2,true,true)
		quote urlencode basename dirname expanduser b64encode b64decode hash md5 sha1 checksum regex_escape length first last reverse join sort
		sort(true,true) min max sum unique unique(true) flatten flatten(1,false) map('string') select reject('string') combine dict2items items2dict
		regex_replace('a*','-') regex_replace('^|a','-') regex_replace('.$','-') regex_replace('^.*$','-',multiline=true) regex_findall('\w*') regex_search('\d+')`)
	expand(&unary, "x is %s", `defined undefined none true false boolean integer float number string mapping iterable sequence truthy falsy even odd any all`)
	expand(&unary, "%s", `-x +x not(x) x.a|d x.count|d x[1:] x[::-1] x.lstrip() x.rstrip() x.split(none,1) x.rsplit('.',1) x.splitlines() x.values()|list
		'%s'%x '%5d'%x '%.2f'%x x.endswith(('a','s')) '%r'%[x|d] '%-6.2s|'%x '%+08.1e'%x '%g'%x '%#x'%x '%.3d'%x '%(a)s'%x '{}'.format(x) '{!r:>9}'.format(x|d)
		'{:*^8}'.format(x) '{:+09,}'.format(x) '{:.3}'.format(x) '{:.1%}'.format(x) '{:#06_b}'.format(x) '{:G}'.format(x) '{0[0]}'.format(x)
		x.title() x.swapcase() x.casefold() x.zfill(6) x.center(8,'-') x.center(7) x.ljust(4) x.rjust(4) x.expandtabs() x.rsplit(none,1) x.splitlines(true)
		x.isalnum() x.isalpha() x.isascii() x.isdecimal() x.isdigit() x.isidentifier() x.islower() x.isnumeric() x.isprintable() x.isspace() x.istitle()
		x.isupper() x.find('a',1) x.count('a',-3,9) x.startswith('a',4) x.copy() x.pop(),x x.popitem(),x x.sort(),x x.reverse(),x x.clear(),x`)
	expand(&binary, "x %s y", `+ - * / // % ** ~ == != < >= in and or`)
	expand(&binary, "x | %s(y)", `union intersect difference zip join split trim combine`)
	expand(&binary, "x is %s(y)", `contains subset superset match search version`)
	expand(&binary, "%s", `x[y]|d x[:y] x.get(y) x.index(y) x.find(y) x.join(y) x.startswith(y) x|replace(y,1) x.count(y) x.rindex(y) x.partition(y)
		x.rpartition(y) x.removeprefix(y) x.removesuffix(y) x.append(y),x x.extend(y),x x.insert(y,0),x x.remove(y),x x.pop(y),x x.update(y),x x.setdefault(y,1),x`)
	assignments := func(name string, values []string) []string {
		return append(mapped(values, func(v string) string { return `"` + name + `": ` + v }), `"other": 0`)
	}
	for _, x := range assignments("x", many) {
		for _, template := range unary {
			all = append(all, example{template, "{" + x + "}", false})
		}
		for _, template := range []string{"{{ x }}", "{{ x }} ", "[{{ x }}]"} {
			all = append(all, example{template, "{" + x + "}", false}, example{template, "{" + x + "}", true})
		}
	}
	for _, template := range binary {
		for _, x := range assignments("x", few) {
			for _, y := range assignments("y", few) {
				all = append(all, example{template, "{" + x + ", " + y + "}", false})
			}
		}
	}
	return all
}

// A template has Ansible's value or fails, and each one works for some values.
func TestSameAsAnsible(t *testing.T) {
	all := combinations()
	for _, template := range templates(t) {
		all = append(all, example{template, variables, false}, example{template, variables, true})
	}
	var answers []*string
	ansibletest.Ask(t, "testdata/evaluate.py", all, &answers)
	works, same, refused := map[string]bool{}, 0, 0
	for i, e := range all {
		switch got, err := e.evaluate(); {
		case answers[i] == nil && err != nil:
		case answers[i] == nil:
			t.Errorf("%v: %s, but Ansible fails", e, got)
		case err == nil && got == *answers[i]:
			works[e.Template] = true
			same++
		case err == nil, e.Variables == variables, errors.As(err, new(Undefined)): // a default elsewhere would hide the last
			t.Errorf("%v: %s, %v; Ansible has %s", e, got, err, *answers[i])
		default:
			refused++
		}
	}
	for _, e := range all {
		if !works[e.Template] {
			t.Fatalf("%s never has a value", e.Template)
		}
	}
	t.Logf("%d cases: %d have the same value, %d fail only here", len(all), same, refused)
	if refused > same/10 {
		t.Error("too many cases fail")
	}
}

func TestErrors(t *testing.T) {
	for template, want := range map[string]string{
		"{{ db[name].x }}":                                  "db[name] is undefined",
		"{{ name | int(radix=16) }}":                        "filter int: the argument radix is not supported",
		"{{ name + port }}":                                 "cannot apply + to text and an integer",
		"{{ db.values }}":                                   "values is a Python method",
		"{{ lookup('password', name) }}":                    "lookup(): only the plugins",
		"{{ lookup('env', '{' ~ '{ name }}') }}":            "lookup(): {{ }} inside a term",
		"{{ $labels.job }}":                                 `invalid template: unexpected "$"; to keep the text as it is, tag it !unsafe`,
		"{% if port %}":                                     "invalid template: {% endif %} is missing",
		"{% include name %}":                                "other templates cannot be loaded here",
		"a{{ omit }}":                                       "omit cannot be part of text",
		"{{ 10 ** 4300 }}":                                  ErrRange.Error(),
		"{{ name * 10 ** 12 }}":                             errTooLarge.Error(),
		"{{ range(10 ** 12) }}":                             "range(): " + errTooLarge.Error(),
		strings.Repeat("{% set name = [name, name] %}", 60): errTooLarge.Error(),
		"{{" + strings.Repeat("(", 1000) + "}}":             "the template is nested too deeply",
	} {
		if got, err := (example{template, variables, false}).evaluate(); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%.60s: %s, %v; want %s", template, got, err, want)
		}
	}
}

// No template panics.
func FuzzEvaluate(f *testing.F) {
	for _, template := range templates(f) {
		f.Add(template, false)
	}
	f.Fuzz(func(_ *testing.T, template string, native bool) {
		_, _ = example{template, variables, native}.evaluate()
	})
}

// The release that the other filters are compared with lacks this type.
func TestRegexEscapeForExtendedExpressions(t *testing.T) {
	got, err := example{Template: `{{ '(a|b)+?{2}.[c]*^$-d e' | regex_escape('posix_extended') }}`, Variables: "{}"}.evaluate()
	if want := `'\\(a\\|b\\)\\+\\?\\{2\\}\\.\\[c\\]\\*\\^\\$-d e'`; got != want || err != nil {
		t.Errorf("got %s and %v, want %s", got, err, want)
	}
}
