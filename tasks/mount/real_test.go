package mount

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// apply applies the task for real, and returns its plan. A second plan must be empty.
func apply(t *testing.T, h *taskstest.Host, m Mount) string {
	t.Helper()
	c, r := h.Apply(m)
	if err := r.Err(); err != nil {
		t.Fatalf("%s: %v\n%s", m, err, c.Script())
	}
	left, err := h.Plan(m)
	if err != nil || !left.Empty() {
		t.Fatalf("%s: left to do: %s%v\nprobe: %s", m, taskstest.Differences(left), err, h.Probe(m))
	}
	var fields []string
	for _, s := range c.Steps {
		fields = append(fields, s.Field)
	}
	return strings.Join(fields, " ")
}

// isolated is a host with mounts of its own, and an fstab below its root.
func isolated(t *testing.T, kind string) *taskstest.Host {
	h := taskstest.NewHost(t, kind, nil)
	h.Isolate("-m")
	for _, dir := range []string{"/etc", "/srv", "/proc"} {
		if err := os.Mkdir(h.Root+dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("/proc/self", h.Root+"/proc/self"); err != nil {
		t.Fatal(err)
	}
	return h
}

// This uses the real kernel and the real commands.
func TestMountForReal(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := isolated(t, kind)
			scratch := Mount{Source: "tmpfs", Path: h.Root + "/my scratch", Type: "tmpfs", Options: []string{"size=1m", "noexec"}, root: h.Root}
			bind := Mount{Source: scratch.Path, Path: h.Root + "/srv", Options: []string{"bind", "ro"}, root: h.Root}
			plain := scratch
			plain.Options = nil
			larger := scratch
			larger.Options = []string{"size=2m", "noatime", "nofail", "x-systemd.automount"}
			writable := bind
			writable.Options = []string{"bind"}
			layers := func(top string) Mount {
				return Mount{Source: "none", Path: bind.Path, Type: "overlay", Options: []string{"lowerdir=" + top + ":/usr/sbin"}, State: Ephemeral, root: h.Root}
			}
			for _, step := range []struct {
				name, fields string
				task         Mount
			}{
				{"mount", "directory mounted content", scratch},
				{"bind", "mounted content", bind},
				{"other options", "options content", larger},
				{"write to a bind", "options content", writable},
				{"no options", "options content", plain},
				{"again", "", plain},
				{"unmount", "mounted", Mount{Path: bind.Path, State: Unmounted, root: h.Root}},
				{"remove a line", "content", Mount{Path: bind.Path, State: Absent, root: h.Root}},
				{"another type", "mounted", Mount{Source: "none", Path: scratch.Path, Type: "ramfs", State: Ephemeral, root: h.Root}},
				{"layers", "mounted", layers("/usr/bin")},
				{"other layers", "options", layers("/usr/lib")},
				{"unmount the layers", "mounted", Mount{Path: bind.Path, State: Unmounted, root: h.Root}},
				{"remove", "mounted content", Mount{Path: scratch.Path, State: Absent, root: h.Root}},
			} {
				if got := apply(t, h, step.task); got != step.fields {
					t.Errorf("%s: changed %q, want %q", step.name, got, step.fields)
				}
				if step.name == "bind" && h.Run(`: >"$ROOT/srv/x"`).Status == 0 {
					t.Error("a read-only bind mount can be written to")
				}
				if step.name == "other options" {
					got := h.Run(`grep -F 'my\040scratch' /proc/self/mountinfo`).Stdout
					if !strings.Contains(got, "size=2048k") || !strings.Contains(got, "noatime") || strings.Contains(got, "noexec") {
						t.Errorf("mounted as %q", got)
					}
				}
			}
			if fstab, err := os.ReadFile(h.Root + "/etc/fstab"); err != nil || len(fstab) > 0 {
				t.Errorf("the table is %q, %v", fstab, err)
			}
		})
	}
}

func TestBindBecomesRecursive(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		h := isolated(t, kind)
		err := h.Run(`mkdir -p "$ROOT/data/inner" && mount -t tmpfs none "$ROOT/data/inner" && : >"$ROOT/data/inner/file"`).Err()
		if err != nil {
			t.Fatal(err)
		}
		for _, how := range []string{"bind", "rbind"} {
			apply(t, h, Mount{Source: h.Root + "/data", Path: h.Root + "/srv", Options: []string{how}, root: h.Root})
			visible := h.Run(`test -e "$ROOT/srv/inner/file"`).Status == 0
			if visible != (how == "rbind") {
				t.Errorf("%s with %s: the inner mount is visible: %t", how, kind, visible)
			}
		}
		h.Run(`sed -i s/rbind/bind/ "$ROOT/etc/fstab"`) // as after an interruption
		got := apply(t, h, Mount{Source: h.Root + "/data", Path: h.Root + "/srv", Options: []string{"rbind"}, root: h.Root})
		if got != "content" {
			t.Errorf("with %s: changed %q, want only the line", kind, got)
		}
	}
}

func TestBindThatHidesAMountIsNotInSync(t *testing.T) {
	h := isolated(t, "dash")
	m := Mount{Source: "/", Path: h.Root + "/srv", Options: []string{"bind"}, root: h.Root}
	apply(t, h, m)
	err := h.Run(`mount -t tmpfs none "$ROOT/srv/proc"`).Err()
	if err != nil {
		t.Fatal(err)
	}
	m.Options = []string{"rbind"}
	c, err := h.Plan(m)
	if err != nil || !strings.Contains(string(c.Script()), "umount") {
		t.Errorf("it is not mounted again: %v", err)
	}
}

// A busy mount is not removed.
func TestMountLeavesWhatIsBusy(t *testing.T) {
	h := isolated(t, "dash")
	scratch := Mount{Source: "tmpfs", Path: h.Root + "/srv", Type: "tmpfs", root: h.Root}
	apply(t, h, scratch)
	c, err := h.Plan(Mount{Path: scratch.Path, State: Absent, root: h.Root})
	if err != nil {
		t.Fatal(err)
	}
	r := h.Run(`: >"$ROOT/srv/open"; exec 3<"$ROOT/srv/open"; ` + c.Script())
	if r.Status == 0 || !strings.Contains(r.Stderr, "busy") {
		t.Errorf("exited with %d and %q", r.Status, r.Stderr)
	}
	if left, err := h.Plan(scratch); err != nil || !left.Empty() {
		t.Errorf("left: %s%v", taskstest.Differences(left), err)
	}
}

// mount(8) leaves some types to helpers, which may mount anything: here, a tmpfs with another name. It
// stays until the task changes.
func TestMountedByAProgram(t *testing.T) {
	h := isolated(t, "dash")
	r := h.Run(`cd "$ROOT" && mkdir upper work && mount -t overlay -o lowerdir=/usr/sbin,upperdir=upper,workdir=work overlay /usr/sbin &&
printf '#!/bin/sh\n[ "$1" != srv:/bad ] || { echo no such volume >&2; exit 7; }\nmount -t tmpfs "other-$1" "$2"\n' >/usr/sbin/mount.hrun-toy && chmod +x /usr/sbin/mount.hrun-toy`)
	if err := r.Err(); err != nil {
		t.Fatal(err)
	}
	toy := Mount{Source: "srv:/a", Path: h.Root + "/srv", Type: "hrun-toy", root: h.Root}
	apply(t, h, toy)
	toy.Source = "srv:/b"
	apply(t, h, toy)
	mounted := func() string {
		return h.Run(`awk '$2 == ENVIRON["ROOT"] "/srv" { print $1, $4 ~ "noexec" }' /proc/self/mounts`).Stdout
	}
	if got := mounted(); got != "other-srv:/b 0\n" {
		t.Errorf("mounted is %q", got)
	}
	// What the program refuses leaves what was there, with its options.
	if err := h.Run(`mount -o remount,noexec "$ROOT/srv"`).Err(); err != nil {
		t.Fatal(err)
	}
	toy.Source = "srv:/bad"
	_, r = h.Apply(toy)
	if got := mounted(); r.Status == 0 || !strings.Contains(r.Stderr, "no such volume") || strings.Contains(r.Stderr, "again") || got != "other-srv:/b 1\n" {
		t.Errorf("exited with %d and %q, mounted is %q", r.Status, r.Stderr, got)
	}
	// The root of this machine is as it is.
	root := Mount{Source: strings.TrimSpace(h.Run(`awk '$2 == "/" { s = $1 } END { print s }' /proc/self/mounts`).Stdout), Path: "/", State: Ephemeral}
	if c, err := h.Plan(root); err != nil || strings.Contains(string(c.Script()), "umount") {
		t.Errorf("%v: %s", err, c.Script())
	}
}
