package plugins_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
)

func TestNamesOfModules(t *testing.T) {
	dir := t.TempDir()
	const home = "collections/ansible_collections/acme/tools/"
	for name, text := range map[string]string{
		"library/own.py":                "",
		home + "plugins/modules/new.py": "",
		home + "meta/runtime.yml":       "plugin_routing:\n  modules:\n    old:\n      redirect: acme.tools.new\naction_groups:\n  all: [old, a.b.c]\n",
	} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	x := plugins.New(t.Context(), nil, []string{dir})
	x.Core = func() (*ansiblecore.Installation, error) { return nil, ansiblecore.ErrMissing }
	x.Add(dir, true)
	for name, want := range map[string]string{
		"old": "acme.tools.new", "acme.tools.old": "acme.tools.new", "own": "ansible.legacy.own",
		"ping": "ansible.builtin.ping", "ansible.legacy.new": "ansible.builtin.new",
	} {
		if got := x.Canonical(name, []string{"acme.tools"}); got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}
	if members, err := x.Group("acme.tools.all"); err != nil || strings.Join(members, " ") != "acme.tools.old a.b.c" {
		t.Errorf("the members are %q, %v", members, err)
	}
	for name, want := range map[string]string{"acme.tools.none": "has no action group", "acme.other.all": "not installed", "aws": "ansible-core"} {
		if _, err := x.Group(name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the error is %v, want one with %q", name, err, want)
		}
	}
}
