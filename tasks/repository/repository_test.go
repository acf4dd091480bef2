package repository

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
	"github.com/hrun-dev/hrun/tasks/taskstest/susetest"
)

func fixture(t testing.TB, name string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// suse is a host whose /repo is signed by toys, which it neither uses nor trusts.
func suse(t testing.TB, kind string) *taskstest.Host {
	t.Helper()
	signed, err := filepath.Abs("testdata/signed")
	if err != nil {
		t.Fatal(err)
	}
	h := susetest.NewHost(t, kind, signed)
	if err := os.Remove(filepath.Join(h.Root, "etc/zypp/repos.d/toy.repo")); err != nil {
		t.Fatal(err)
	}
	return h
}

func TestRealZypperTrustsTheKey(t *testing.T) {
	h := suse(t, "dash")
	key := RPMKey{Key: fixture(t, "toys.asc")}
	for _, step := range []struct {
		task tasks.Task
		want int // status of zypper refresh
	}{
		{RPM{Name: "signed", URL: "dir:/repo", Zypper: true}, 4},
		{key, 0},
		{RPM{Name: "signed", URL: "dir:/repo", Zypper: true, Disabled: true}, 6}, // there is none to refresh
	} {
		if c, r := h.Apply(step.task); r.Status != 0 || c.Empty() {
			t.Fatalf("%s: %+v", step.task, r)
		}
		if r := h.Run("zypper --non-interactive refresh"); r.Status != step.want {
			t.Errorf("after %s: status %d, want %d: %s%s", step.task, r.Status, step.want, r.Stdout, r.Stderr)
		}
	}
}

// fedora is a host with directories for repositories, and none in them.
func fedora(t testing.TB, kind string) *taskstest.Host {
	t.Helper()
	testenv.NeedPrograms(t, "dnf")
	h := debiantest.NewHost(t, kind)
	for _, name := range []string{"etc/yum.repos.d/.keep", "etc/dnf/vars/.keep", "etc/apk/keys/.keep"} {
		debiantest.Write(t, h, name, "")
	}
	debiantest.Write(t, h, "etc/apk/repositories", "/media/cdrom/apks\n# https://apk.example.org/main/\n")
	return h
}

func TestRealDNFReadsTheFile(t *testing.T) {
	h := fedora(t, "dash")
	for _, r := range []RPM{
		{Name: "toys", Title: "Toys = fun", URL: "file:///repo", Fields: map[string]string{"priority": "10"}},
		{Name: "more-toys", Fields: map[string]string{"mirrorlist": "https://rpm.example.org/mirrors?os=$releasever&arch=$basearch"}, Disabled: true},
	} {
		if _, result := h.Apply(r); result.Status != 0 {
			t.Fatal(result.Err())
		}
	}
	r := h.Run("dnf --quiet repolist --all")
	if got := strings.Join(strings.Fields(r.Stdout), " "); got != "repo id repo name status more-toys more-toys disabled toys Toys = fun enabled" {
		t.Errorf("%q %s", got, r.Stderr)
	}
}

// TestModuleConforms tries the task with the real dnf, and a repository with the
// streams 1 and 2 of the module toys.
func TestModuleConforms(t *testing.T) {
	host := func(t testing.TB, kind string) *taskstest.Host {
		h := fedora(t, kind)
		if err := os.CopyFS(filepath.Join(h.Root, "modules"), os.DirFS("testdata/modules")); err != nil {
			t.Fatal(err)
		}
		debiantest.Write(t, h, "etc/yum.repos.d/toys.repo", "[toys]\nname=toys\nbaseurl=file:///modules\ngpgcheck=0\n")
		debiantest.Write(t, h, "etc/dnf/vars/releasever", "9\n")
		debiantest.Write(t, h, "etc/dnf/modules.d/toys.module", "[toys]\nname=toys\nstream=1\nprofiles=\nstate=enabled\n")
		return h
	}
	is := func(m Module) func(string) tasks.Task { return func(string) tasks.Task { return m } }
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "another stream", Host: host, Task: is(Module{Name: "toys", Stream: "2"})},
		taskstest.Case{Name: "same stream", Host: host, Task: is(Module{Name: "toys", Stream: "1"}), InSync: true},
		taskstest.Case{Name: "disabled", Host: host, Task: is(Module{Name: "toys", Disabled: true})},
		taskstest.Case{Name: "default", Host: host, Task: is(Module{Name: "toys"})},
	)
	h := host(t, "dash")
	if _, r := h.Apply(Module{Name: "toys", Stream: "9"}); r.Status == 0 {
		t.Errorf("%+v", r)
	}
	if got := h.Probe(Module{Name: "toys"}); got != "stream=1\nstate=enabled\n" {
		t.Errorf("a stream that does not exist leaves %q", got)
	}
}

func TestConform(t *testing.T) {
	is := func(task tasks.Task) func(string) tasks.Task { return func(string) tasks.Task { return task } }
	key := RPMKey{Key: fixture(t, "toys.asc")}
	trusting := func(t testing.TB, kind string) *taskstest.Host {
		h := suse(t, kind)
		if _, r := h.Apply(key); r.Status != 0 {
			t.Fatal(r.Err())
		}
		return h
	}
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "repository", Host: fedora, Task: is(RPM{Name: "toys", URL: "https://rpm.example.org"})},
		taskstest.Case{Name: "no repository", Host: suse, Task: is(RPM{Name: "toys", Zypper: true, Absent: true}), InSync: true},
		taskstest.Case{Name: "key", Host: suse, Task: is(key)},
		taskstest.Case{Name: "trusted key", Host: trusting, Task: is(key), InSync: true},
		taskstest.Case{Name: "no key", Host: trusting, Task: is(RPMKey{Key: key.Key, Absent: true})},
		taskstest.Case{Name: "line for apk", Host: fedora, Task: is(APK{URL: "https://apk.example.org/main"})},
		taskstest.Case{Name: "no line for apk", Host: fedora, Task: is(APK{URL: "/media/cdrom/apks", Absent: true})},
		taskstest.Case{Name: "key for apk", Host: fedora, Task: is(APKKey{Name: "toys.rsa.pub", Key: fixture(t, "toys.rsa.pub")})},
	)
}
