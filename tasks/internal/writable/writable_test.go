package writable_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/writable"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestNeed(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		h := taskstest.NewHost(t, kind, nil)
		h.Isolate("-m")
		r := h.Run(`cd "$ROOT" && mkdir -p ro rw && mount -t tmpfs none ro && mkdir ro/rw ro/d && : >ro/file && : >ro/mounted && ln -s ro/d link &&
mount -t tmpfs none ro/rw && : >written && mount --bind written ro/mounted && mount -o remount,ro ro &&
: >fixed && mount --bind written fixed && mount -o remount,bind,ro fixed`)
		if err := r.Err(); err != nil {
			t.Fatal(err)
		}
		for path, want := range map[string]int{
			"/new": 0, "/none/new": 0, "/ro/new": 1, "/ro/file": 1, "/ro/none/new": 1, "/ro/rw/new": 0, "/ro/mounted": 1, "/written": 0, "/fixed": 1, "/link/new": 1, "/rotten": 0,
		} {
			c := tasks.Change{Steps: []tasks.Step{{Field: "a", Do: "true"}}}
			writable.Need(&c, h.Root+path)
			if r := h.Run(c.Steps[0].Preview); r.Status != want || (r.Stderr != "") != (want != 0) {
				t.Errorf("%s, %s: exited with %d and %q, want %d", kind, path, r.Status, r.Stderr, want)
			}
		}
	}
}

func TestNeedOfAnOrdinaryUser(t *testing.T) {
	testenv.NeedRoot(t)
	for _, kind := range taskstest.Kinds() {
		h := taskstest.NewHost(t, kind, nil)
		h.Shell.Argv = append([]string{"setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"}, h.Shell.Argv...)
		for path, want := range map[string]string{"/etc/new": "cannot write to /etc: Permission denied\n", "/tmp/new": ""} {
			c := tasks.Change{Steps: []tasks.Step{{Field: "a", Do: "true"}}}
			writable.Need(&c, path)
			if r := h.Run(c.Steps[0].Preview); r.Stderr != want || (r.Status != 0) != (want != "") {
				t.Errorf("%s, %s: exited with %d and %q, want %q", kind, path, r.Status, r.Stderr, want)
			}
		}
	}
}

// The step's own preview still runs.
func TestNeedKeepsThePreview(t *testing.T) {
	c := tasks.Change{Steps: []tasks.Step{{Field: "a", Do: "true", Preview: "exit 3"}}}
	writable.Need(&c, "/tmp/new")
	taskstest.Syntax(t, "preview", c.Steps[0].Preview)
	if r := taskstest.NewHost(t, "dash", nil).Run(c.Steps[0].Preview); r.Status != 3 {
		t.Errorf("exited with %d and %q", r.Status, r.Stderr)
	}
	c = tasks.Change{}
	writable.Need(&c, "/tmp/new")
	if !c.Empty() {
		t.Errorf("%+v", c)
	}
}
