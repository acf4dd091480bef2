package mount

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// nested returns a host whose source has a writable submount, and a task that binds it.
func nested(t *testing.T, kind string, options ...string) (*taskstest.Host, Mount) {
	t.Helper()
	h := isolated(t, kind)
	err := h.Run(`cd "$ROOT" && mkdir -p "my data/in ner" && mount -t tmpfs -o nodev none "my data/in ner"`).Err()
	if err != nil {
		t.Fatal(err)
	}
	return h, Mount{Source: h.Root + "/my data", Path: h.Root + "/srv", Options: options, root: h.Root}
}

func wantWarning(t *testing.T, h *taskstest.Host, m Mount, want string) {
	t.Helper()
	c, err := h.Plan(m)
	got, _, _ := strings.Cut(strings.TrimPrefix(c.Warning, m.Path), ",")
	if err != nil || got != want || strings.Contains(c.Warning, "\n") {
		t.Errorf("%q: got the warning %q and the error %v, want %q", m.Options, c.Warning, err, want)
	}
}

func TestWarnsOfAWritableSubmount(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		h, m := nested(t, kind, "rbind", "ro", "nodev", "noatime")
		wantWarning(t, h, m, "/in ner is not ro")
		apply(t, h, m)
		wantWarning(t, h, m, "/in ner is not ro")
		err := h.Run(`cd "$ROOT/srv/in ner" && : >file && mount -o remount,bind,ro,nodev "$PWD"`).Err()
		if err != nil {
			t.Fatal(err)
		}
		wantWarning(t, h, m, "")
	}
}

func TestHiddenSubmountsGetNoWarning(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		h, m := nested(t, kind, "rbind", "ro")
		err := h.Run(`cd "$ROOT" && mount -t tmpfs -o ro none "my data/in ner" && mkdir srv/old && mount -t tmpfs none srv/old`).Err()
		if err != nil {
			t.Fatal(err)
		}
		wantWarning(t, h, m, "")
		apply(t, h, m)
		wantWarning(t, h, m, "")
	}
}

// The outcome depends on the host's mount(8), but is never a silent success.
func TestRecursiveFlagHoldsOrIsRefused(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		h, m := nested(t, kind, "rbind", "ro=recursive")
		c, err := h.Plan(m)
		isRefused := strings.Contains(fmt.Sprint(err), "ignores ro=recursive")
		if isRefused {
			m.Options = append(m.Options, "ro")
		}
		if isRefused || c.Warning != "" {
			apply(t, h, m)
			wantWarning(t, h, m, "/in ner is not ro")
			continue
		}
		for range 2 {
			apply(t, h, m)
			wantWarning(t, h, m, "")
			if h.Run(`touch "$ROOT/srv/file" || touch "$ROOT/srv/in ner/file"`).Status == 0 {
				t.Errorf("with %s, the mount is writable", kind)
			}
			h.Run(`mount -o remount,bind,rw "$ROOT/srv/in ner"`)
		}
	}
}

func TestRecursiveFlagIsCompared(t *testing.T) {
	m := Mount{Source: "/data", Path: "/srv", Options: []string{"rbind", "ro=recursive"}, State: Ephemeral}
	for live, want := range map[string]string{
		"mount ext4 /dev/a ro rw /data\n":               "",
		"mount ext4 /dev/a rw rw /data\n":               "rw",
		"mount ext4 /dev/a ro rw /data\nlacks ro in/\n": "no ro on /srv/in",
	} {
		c, err := m.Plan("source /data\n" + live + "bound\nabsent\n")
		got := ""
		for _, step := range c.Steps {
			got += step.Was
		}
		if err != nil || got != want || c.Warning != "" {
			t.Errorf("%q: got %+v and %v, want %q", live, c, err, want)
		}
	}
}

func TestHostsThatKnowRecursiveFlags(t *testing.T) {
	m := Mount{Options: []string{"rbind", "ro=recursive"}}
	const capable = "2.41.5 (libmount 2.41.5: idmapping, fd-based-mount, statx)"
	for _, c := range []struct{ version, kernel, want string }{
		{"2.23.2", "3.10.0", "no-recursion"},
		{"2.38.1", "6.1.0", "no-recursion"},
		{"2.39", "6.8.0", "top-only"},
		{"2.42.2 (libmount 2.42.2: btrfs, statx)", "6.8.0", "top-only"},
		{capable, "4.19.0", "top-only"},
		{capable, "5.4.0", "top-only"},
		{capable, "5.11.22", "top-only"},
		{capable, "5.12.0", ""},
		{capable, "10.1.0", ""},
	} {
		h := taskstest.NewHost(t, "dash", map[string]string{"mount": "echo 'mount from util-linux " + c.version + "'", "uname": "echo " + c.kernel})
		got := strings.TrimSpace(h.Run(m.probeRecursion()).Stdout)
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestRecursiveFlagThatCannotReachOnlyWarns(t *testing.T) {
	for host, options := range map[string][]string{
		"top-only":     {"rbind", "ro=recursive"},
		"no-recursion": {"rbind", "ro", "ro=recursive"},
	} {
		m := Mount{Source: "/data", Path: "/srv", Options: options, State: Ephemeral}
		c, err := m.Plan("source /data\n" + host + "\nmount ext4 /dev/a ro rw /data\nbound\nlacks ro in/\nabsent\n")
		if err != nil || len(c.Steps) > 0 || !strings.Contains(c.Warning, "/srv/in is not ro") || strings.Contains(c.Warning, "add ro") {
			t.Errorf("%s: got %+v and %v", host, c, err)
		}
	}
}
