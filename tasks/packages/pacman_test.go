package packages

import (
	"archive/tar"
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// arch is a host with the real pacman, and nothing installed.
func arch(t testing.TB, kind string) *taskstest.Host {
	t.Helper()
	testenv.NeedPrograms(t, "pacman")
	h := debiantest.NewHost(t, kind) // with a database of dpkg, which Arch has as a tool
	for name, body := range map[string]string{
		"etc/os-release":                        "NAME=\"Arch Linux\"\nID=arch\n",
		"etc/pacman.conf":                       "[options]\nArchitecture = auto\nSigLevel = Never\n[toys]\nServer = file:///repo\n",
		"etc/pacman.d/mirrorlist":               "",
		"var/lib/pacman/local/ALPM_DB_VERSION":  "9\n",
		"var/lib/pacman/local/base-1-1/desc":    "%NAME%\nbase\n\n%VERSION%\n1-1\n\n%ARCH%\nany\n\n",
		"var/lib/pacman/local/base-1-1/files":   "%FILES%\n",
		"var/cache/pacman/pkg/CACHEDIR.TAG":     "",
		"var/lib/pacman/sync/what-others-leave": "",
	} {
		debiantest.Write(t, h, name, body)
	}
	offer(t, h, "aa 2.0-1", "bb 1:1.0-1 DEPENDS aa", "cc 1.0-1 PROVIDES virtual", "dd 1.0-1 CONFLICTS cc", "ee 1.0-1 GROUPS toys", "ff 1.0-1 BACKUP etc/conf")
	return h
}

// offer makes packages, "name version" and perhaps a field of their description
// with its value, the only ones in the host's repository.
func offer(t testing.TB, h *taskstest.Host, packages ...string) {
	t.Helper()
	list := map[string]string{}
	for _, p := range packages {
		f := strings.Fields(p + "  ")
		name, version := f[0], f[1]
		file := name + "-" + version + "-any.pkg.tar"
		desc := fmt.Sprintf("%%FILENAME%%\n%s\n\n%%NAME%%\n%s\n\n%%VERSION%%\n%s\n\n%%ARCH%%\nany\n\n", file, name, version)
		info := fmt.Sprintf("pkgname = %s\npkgver = %s\narch = any\n", name, version)
		files := map[string]string{"opt/" + name: version + "\n"}
		if len(f) > 2 {
			desc += fmt.Sprintf("%%%s%%\n%s\n\n", f[2], f[3])
			info += map[string]string{"DEPENDS": "depend", "PROVIDES": "provides", "CONFLICTS": "conflict", "GROUPS": "group", "BACKUP": "backup"}[f[2]] + " = " + f[3] + "\n"
		}
		if len(f) > 2 && f[2] == "BACKUP" {
			files[f[3]] = "theirs\n"
		}
		list[name+"-"+version+"/desc"] = desc
		files[".PKGINFO"] = info
		debiantest.Write(t, h, "repo/"+file, packed(t, files))
	}
	db := filepath.Join(h.Root, "repo/toys.db")
	old, err := os.Stat(db)
	debiantest.Write(t, h, "repo/toys.db", packed(t, list))
	if err == nil { // pacman takes one of the same second for the same
		later := old.ModTime().Add(time.Second)
		if err := os.Chtimes(db, later, later); err != nil {
			t.Fatal(err)
		}
	}
}

// packed returns an archive of the files.
func packed(t testing.TB, files map[string]string) string {
	t.Helper()
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err := w.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: int64(len(files[name]))}); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write([]byte(files[name])); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestRealPacmanConforms(t *testing.T) {
	both := func(t testing.TB, kind string) *taskstest.Host {
		h := arch(t, kind)
		if _, r := h.Apply(Set{Names: []string{"bb"}}); r.Status != 0 {
			t.Fatal(r.Err())
		}
		return h
	}
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "new host", Host: arch, Task: is(Set{Names: []string{"bb=1:1.0-1"}, Latest: []string{"cc"}})},
		taskstest.Case{Name: "remove", Host: both, Task: is(Set{Absent: []string{"aa", "virtual"}, Purge: true})},
	)
}

func TestRealPacmanPreviewsAPurge(t *testing.T) {
	h := arch(t, "dash")
	if _, r := h.Apply(Set{Names: []string{"bb"}}); r.Err() != nil {
		t.Fatal(r.Err())
	}
	c, err := h.Plan(Set{Absent: []string{"aa"}, Purge: true})
	if err != nil {
		t.Fatal(err)
	}
	if r := h.Run(c.Steps[0].Preview); r.Err() != nil || !strings.Contains(r.Stdout, "removes bb") {
		t.Errorf("the preview prints %q, %v", r.Stdout, r.Err())
	}
}

func TestRealPacmanLife(t *testing.T) {
	h := arch(t, "dash")
	debiantest.Write(t, h, "etc/conf", "ours\n")
	const list = "pacman -Q | tr ' ' -"
	lives(t, h, list, []day{
		{Set{Names: []string{"cc", "ff"}}, `packages: "cc not-installed\nff not-installed" -> "cc installed\nff installed"`, "cannot preview this with the current package lists, which apply refreshes if needed:\ntarget not found: cc\ntarget not found: ff\n", "base-1-1 cc-1.0-1 ff-1.0-1"},
		{Set{Names: []string{"dd", "bb"}, Absent: []string{"cc"}}, `packages: "dd not-installed\nbb not-installed\ncc 1.0-1" -> "dd installed\nbb installed\ncc not-installed"`, "installs aa 2.0-1\n", "aa-2.0-1 base-1-1 bb-1:1.0-1 dd-1.0-1 ff-1.0-1"},
		{Set{Absent: []string{"aa"}}, "packages: aa 2.0-1 -> aa not-installed", "removes bb 1:1.0-1\n", "base-1-1 dd-1.0-1 ff-1.0-1"},
	})
	if r := h.Run("cat /etc/conf /etc/conf.pacnew"); r.Stdout != "ours\ntheirs\n" {
		t.Errorf("a configuration that was there before its package is %+v", r)
	}
	offer(t, h, "aa 3.0-1", "dd 0.9-1")
	then := time.Now().Add(-2 * time.Hour)
	if err := os.Chtimes(filepath.Join(h.Root, "var/lib/pacman/sync"), then, then); err != nil {
		t.Fatal(err)
	}
	lives(t, h, list, []day{
		// An older version does not take the place of a newer one, unless it is asked for. No repository has base.
		{Set{Latest: []string{"aa", "base", "dd"}}, `packages: "lists of packages older than 1h0m0s\naa not-installed" -> "newer lists, and what they offer\naa latest"`, "", "aa-3.0-1 base-1-1 dd-1.0-1 ff-1.0-1"},
		{Set{Names: []string{"dd=0.9-1"}}, "packages: dd 1.0-1 -> dd 0.9-1", "", "aa-3.0-1 base-1-1 dd-0.9-1 ff-1.0-1"},
	})
	offer(t, h, "aa 3.0-1", "dd 3.0-1")
	if r := h.Run("pacman --sync --refresh"); r.Status != 0 {
		t.Fatal(r.Err())
	}
	upgrades(t, h, Upgraded{}.pacmanProbe(), Upgraded{}.pacmanUpgrade(), "dd|0.9-1|3.0-1\n")
}

// pacman would install a group, or a package that provides what is asked for.
func TestRealPacmanRefusesWhatIsNoPackage(t *testing.T) {
	h := arch(t, "dash")
	_, r := h.Apply(Set{Names: []string{"aa=1.0-1", "cc", "virtual", "toys"}})
	for _, want := range []string{"there is no package aa=1.0-1: there is aa=2.0-1\n", "there is no package virtual: use a package that provides it: cc\n", "there is no package toys: list the packages of that group: ee\n"} {
		if r.Status != 1 || !strings.Contains(r.Stderr, want) {
			t.Errorf("status %d, %s, want %q", r.Status, r.Stderr, want)
		}
	}
	c, err := h.Plan(Set{Names: []string{"cc", "virtual"}})
	if err != nil || len(c.Steps) != 1 || c.Steps[0].Was != "cc not-installed\nvirtual not-installed" {
		t.Fatalf("%+v, %v", c, err)
	}
	if said := h.Run(c.Steps[0].Preview).Stdout; said != "virtual will not be installed: use a package that provides it: cc\n" {
		t.Errorf("check says %q", said)
	}
}

func TestRealPacmanListsThatCannotBeFetched(t *testing.T) {
	h := arch(t, "dash")
	bring(t, h, Set{Names: []string{"aa"}})
	later := time.Now().Add(time.Minute)
	if err := os.Chtimes(filepath.Join(h.Root, "etc/pacman.conf"), later, later); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(h.Root, "repo/toys.db")); err != nil {
		t.Fatal(err)
	}
	latest := Set{Latest: []string{"aa"}}
	if c, r := h.Apply(latest); c.Empty() || r.Status != 0 || !strings.Contains(r.Stderr, "continuing with the existing package lists") {
		t.Errorf("%+v: %+v", c, r)
	}
	if left, err := h.Plan(latest); err != nil || left.Empty() {
		t.Errorf("old lists count as new: %v", err)
	}
}

func TestRealPacmanWaitsForTheLock(t *testing.T) {
	h := arch(t, "dash")
	debiantest.Write(t, h, "var/lib/pacman/db.lck", "")
	lock, err := os.Open(filepath.Join(h.Root, "var/lib/pacman/db.lck"))
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	sleep := filepath.Join(h.Root, "opt/sleep") // takes no time here
	h.Shell.Path = append([]string{"/opt"}, h.Shell.Path...)
	aa := Set{Names: []string{"aa"}, LockTimeout: 2 * time.Second}
	for _, c := range []struct {
		sleep  string
		status int
		says   string
	}{
		{":", 100, fmt.Sprintf("gave up after 2 s of waiting for process %d (", os.Getpid())},
		{": >/var/lib/pacman/new && mv /var/lib/pacman/new /var/lib/pacman/db.lck", 100, "waiting for /var/lib/pacman/db.lck, which no process has open"},
		{"rm /var/lib/pacman/db.lck", 0, "waiting up to 2 s for /var/lib/pacman/db.lck"},
	} {
		if err := os.WriteFile(sleep, []byte("#!/bin/sh\n"+c.sleep+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
		if _, r := h.Apply(aa); r.Status != c.status || !strings.Contains(r.Stderr, c.says) {
			t.Errorf("%+v, want %d and %q", r, c.status, c.says)
		}
	}
}
