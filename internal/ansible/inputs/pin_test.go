package inputs_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/program/planinput"
)

// expectPinned compares the names of all inputs but the playbook.
func expectPinned(t *testing.T, r *inputs.Run, want string) *planinput.Inputs {
	t.Helper()
	in := &planinput.Inputs{}
	r.Pin(in)
	var names []string
	for name := range in.All {
		if name != "file site.yml" {
			names = append(names, name)
		}
	}
	if got := strings.Join(names, ", "); got != want {
		t.Errorf("pinned %q, want %q", got, want)
	}
	return in
}

func TestPinFindsWhatCanReachAChange(t *testing.T) {
	for name, c := range map[string]struct{ tasks, want string }{
		"nothing":          {"ping: ", ""},
		"through another":  {"command: 'echo {{ url }}'", "variable port, variable url"},
		"computed name":    {"command: 'echo {{ vars[a] }}'", "variable port, variable url"},
		"printed variable": {"debug: {var: url}", ""},
		"template":         {"template: {src: conf/app.j2, dest: /x}", "file conf/app.j2, variable port"},
		"lookup":           {readsFile, "file build.txt"},
		"printed lookup":   {`debug: {msg: "{{ lookup('file', 'build.txt') }}"}`, ""},
		"role":             {"include_role: {name: app}", "file roles/app/build.txt, file roles/app/tasks/main.yml"},
		"groups":           {"command: 'echo {{ groups }}'", "group all, group ungrouped"},
		"new groups":       {"group_by: {key: a}", "file group_vars/all.yml, variable port, variable url"},
	} {
		t.Run(name, func(t *testing.T) { expectPinned(t, newRun(t, c.tasks, nil), c.want) })
	}
}

func TestPinAddsWhatTheCheckHasRead(t *testing.T) {
	r := newRun(t, "ping: ", nil)
	r.Reads.File(filepath.Join(r.WorkDir, "build.txt"))
	r.Reads.Tree(filepath.Join(r.WorkDir, "conf"))
	r.Reads.Env("APP", "1")
	r.Reads.Env("APP_TOKEN", "2")
	r.Reads.Answer("release", "3")
	in := expectPinned(t, r, "environment variable APP, file build.txt, file conf/app.j2, the answer for release, variable port")
	if !slices.Equal(in.SecretEnv, []string{"APP_TOKEN"}) {
		t.Errorf("the secret variables are %q", in.SecretEnv)
	}
}

func TestGoRoleMayReadTheWholeInventory(t *testing.T) {
	r := newRun(t, "ping: ", nil)
	r.UsesGo = func() bool { return true }
	expectPinned(t, r, "group all, group ungrouped, variable port, variable url")
}

func TestWhatIsNotPinnedIsLeftToTheRun(t *testing.T) {
	r := newRun(t, readsPassword, nil)
	in := expectPinned(t, r, "")
	for _, name := range []string{"build.txt", "group_vars/all.yml"} {
		if !slices.Contains(in.Extent.Sensitive, filepath.Join(r.WorkDir, name)) {
			t.Errorf("%s is not among the sensitive files %q", name, in.Extent.Sensitive)
		}
	}
	if !in.Deferred().Has("variable port") {
		t.Error("a variable that no task mentions is never compared")
	}
}
