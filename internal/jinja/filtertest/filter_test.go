package filtertest

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/jinja"
)

func TestMain(m *testing.M) {
	time.Local = time.UTC
	m.Run()
}

// playbook returns an environment whose only lookup knows the variable TZ.
func playbook(variables jinja.Mapping) jinja.Environment {
	return jinja.Environment{Variables: variables, Query: func(_ string, terms []any, options *jinja.Dict) ([]any, error) {
		if terms[0] == "TZ" {
			return []any{"UTC"}, nil
		}
		fallback, _ := options.Lookup("default")
		return []any{fallback}, nil
	}}
}

// evaluate returns the value as Python prints it, or "error".
func evaluate(env jinja.Environment, expression string) (string, error) {
	parsed, err := jinja.ParseExpression("["+expression+"]", jinja.Syntax{IsFile: true})
	if err != nil {
		return "", err
	}
	v, err := env.Value(parsed)
	if err != nil {
		return "error", err
	}
	text, err := jinja.String(v)
	return strings.TrimSuffix(strings.TrimPrefix(text, "["), "]"), err
}

func read(t testing.TB, name string) string {
	content, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func TestSameAsAnsible(t *testing.T) {
	t.Chdir("testdata")
	variables, _ := jinja.Literal(read(t, "variables.json"))
	for line := range strings.Lines(read(t, "filters.txt")) {
		if expression, want, ok := strings.Cut(strings.TrimSpace(line), "  =>  "); ok {
			if got, err := evaluate(playbook(variables.(jinja.Mapping)), expression); got != want {
				t.Errorf("%s: %v\n got %s\nwant %s", expression, err, got, want)
			}
		}
	}
}

// Current Ansible rejects these, or leaves the order to chance.
func TestTolerance(t *testing.T) {
	variables := jinja.DictOf("list", "['a', 'b']", "mapping", `{"a": 1}`, "start", "2024-01-02 03:04:05")
	for _, test := range []struct {
		expression, want string
		warns            bool
	}{
		{"list | join('-')", "'a-b'", true},
		{"['c'] | union(list)", "['c', 'a', 'b']", true},
		{"{} | combine(mapping)", "{'a': 1}", true},
		{"'maybe' | bool", "False", true},
		{"nope is string", "False", true},
		{"list | length", "10", false},
		{"nope is not defined and 'off' | bool", "False", false},
		{"['z', 'b', 'y', 'a'] | difference(['y'])", "['z', 'b', 'a']", false},
		{"('2024-01-05 03:04:05' | to_datetime - start).days", "3", false},
		{"'::1' | ipaddr('version'), {'a': 1} | json_query('a')", "6, 1", false},
	} {
		env, warned := playbook(variables), false
		env.Warn, env.Printed = func(string) { warned = true }, func(string, any) bool { return true }
		if got, err := evaluate(env, test.expression); got != test.want || warned != test.warns {
			t.Errorf("%s: %s, %v, warned: %t", test.expression, got, err, warned)
		}
	}
}

func TestUnknownResults(t *testing.T) {
	unknown := jinja.Unknown{Cause: "a command"}
	env := playbook(jinja.DictOf("r", jinja.DictOf("changed", true, "failed", unknown, "stdout", unknown), "loop", jinja.DictOf("results", []any{unknown})))
	for _, expression := range []string{"r is changed", "r is not skipped", "r | json_query('changed')"} {
		if got, err := evaluate(env, expression); got != "True" {
			t.Errorf("%s: %s, %v", expression, got, err)
		}
	}
	for _, expression := range []string{"r is failed", "r is succeeded", "loop is changed", "[r] | select('failed')", "r | to_json", "r | to_yaml", "r | json_query('stdout') | d(1)"} {
		if got, err := evaluate(env, expression); !errors.Is(err, unknown) {
			t.Errorf("%s: %s, %v", expression, got, err)
		}
	}
}

func TestConfinement(t *testing.T) {
	refusal := errors.New("confined")
	for _, env := range []jinja.Environment{
		{Lookup: func(string, string) (string, error) { return "", refusal }},
		{Query: func(string, []any, *jinja.Dict) ([]any, error) { return nil, refusal }},
	} {
		for _, expression := range []string{
			"'/' | realpath", "'a' | relpath", "'/*' | fileglob", "'~' | expanduser", "'~root' | expanduser", "'$PATH' | expandvars",
			"'/' is exists", "'/' is link_exists", "'/' is file", "'/' is directory", "'/' is link", "'/' is mount", "'/' is same_file('/')", "'/' is vaulted_file",
		} {
			if got, err := evaluate(env, expression); !errors.Is(err, refusal) {
				t.Errorf("%s: %s, %v", expression, got, err)
			}
		}
	}
}

func TestLimits(t *testing.T) {
	for _, expression := range []string{
		"range(30) | permutations", "range(60) | combinations(30)", "[1, 2] | product(repeat=64)", "[1] | slice(2 ** 40)", "[1] | batch(2 ** 40, 0)",
		"'a' | center(2 ** 40)", "'a' | comment(prefix_count=2 ** 40)", "('a' * 1000) | regex_replace('', 'b' * 1000000)", "'&a [*a]' | from_yaml",
		"range(99) | batch(9) | to_json(indent=10 ** 7)", "range(9999) | batch(9) | to_json(indent=30000)", "2 ** (2 ** 40)", "(10 ** 5000) | string",
		"('a' * 2 ** 20) | json_query('join(@, [@, @]) | ' * 30 ~ '@')",
	} {
		if got, err := evaluate(playbook(nil), expression); got != "error" {
			t.Errorf("%s: %.80s, %v", expression, got, err)
		}
	}
}

func TestHashingCanBeInterrupted(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	env := playbook(nil)
	env.Budget = &jinja.Budget{Context: ctx}
	if _, err := evaluate(env, "'a' | password_hash(rounds=999999999)"); !errors.Is(err, context.DeadlineExceeded) {
		t.Error(err)
	}
}

// Playbooks search the msg of a failed result for short phrases.
func TestErrorsSayWhatIsWrong(t *testing.T) {
	for expression, want := range map[string]string{
		"none | sort":                         "'NoneType' object is not iterable",
		"'a' | hash('crc')":                   "unsupported hash type; use md5",
		"'a' | password_hash('rot13')":        "does not support this hash type",
		"'//a' | urlsplit('host')":            "unknown URL component; use one of fragment, hostname",
		"[8] | log":                           "needs a number, not a list",
		"2 | pow('x')":                        "needs a number, not text",
		"none | root":                         "needs a number, not none",
		"{} | human_readable":                 "failed on bad input",
		"'a' is regex('a', match_type='all')": "match_type takes",
		"'a' | comment('lisp')":               "unknown style",
		"'' is version('2')":                  "value cannot be empty",
		"'2' is version('')":                  "the other version is empty",
		"[{}] | unique(false)":                "cannot fall back",
	} {
		if _, err := evaluate(playbook(nil), expression); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %s", expression, err, want)
		}
	}
}
