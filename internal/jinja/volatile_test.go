package jinja

import (
	"slices"
	"strings"
	"testing"
)

// A new filter or test belongs either in volatile.go or here.
func TestAllOthersAreListedAsPure(t *testing.T) {
	for _, c := range []struct {
		names  []string
		isPure func(string) bool
		want   string
	}{
		{FilterNames(), isPureFilter, "fileglob password_hash random realpath shuffle strftime vault"},
		{TestNames(), isPureTest, "directory exists file is_dir is_file is_link is_mount is_same_file link link_exists mount same_file vaulted_file"},
	} {
		volatile := slices.DeleteFunc(c.names, func(name string) bool {
			pure := true
			(&call{env: &Environment{Volatile: func() { pure = false }}}).noteVolatile(name, c.isPure)
			return pure
		})
		if got := strings.Join(volatile, " "); got != c.want {
			t.Errorf("volatile: %s\nwant:     %s", got, c.want)
		}
	}
}

func TestVolatile(t *testing.T) {
	for expression, want := range map[string]bool{
		`range(3) | map('string') | select('match', '1') | first`: false,
		`[1] | community.general.json_query('[0]')`:               false,
		`'/a' | expanduser | ansible.builtin.basename`:            false,
		`lookup('items', [1])`:                                    false,
		`9 | ansible.builtin.random`:                              true,
		`[9] | map('random') | list`:                              true,
		`['/'] | select('exists') | list`:                         true,
		`now().year`:                                              true,
		`1 | own`:                                                 true,
		`1 is own`:                                                true,
		`'a' | upper`:                                             true, // a plugin replaces it
	} {
		env, _ := playbook()
		got := false
		env.Volatile = func() { got = true }
		env.Plugin = func(name string, _, _ bool) (Plugin, error) {
			if name != "own" && name != "upper" {
				return nil, nil
			}
			return func(v any, _ []any, _ *Dict) (any, error) { return v, nil }, nil
		}
		if _, err := valueOf(env, "{{ "+expression+" }}"); err != nil || got != want {
			t.Errorf("%s: volatile is %t, want %t; the error is %v", expression, got, want, err)
		}
	}
}
