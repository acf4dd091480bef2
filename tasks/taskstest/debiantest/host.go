// Package debiantest creates scratch Debian hosts that use the local apt, dpkg
// and debconf, with toy packages and separate databases.
//
// Unsupported: This package exists for hrun's own tests. Programs that import it
// keep working, but new ones should not use it.
package debiantest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// mounts prepares the scratch directory for chroot, sharing the local programs
// (read-only) and processes.
const mounts = `mount --rbind "$ROOT" "$ROOT" && mount --bind /usr "$ROOT/usr" && mount -o remount,bind,ro "$ROOT/usr" &&
mount --rbind /proc "$ROOT/proc" && mount --rbind /dev "$ROOT/dev"`

// files of a host that has nothing of interest installed.
var files = map[string]string{
	"etc/apt/sources.list.d/toy.sources": "Types: deb\nURIs: copy:/repo\nSuites: ./\nTrusted: yes\n",
	"var/lib/dpkg/status":                "Package: base\nStatus: install ok installed\nVersion: 1\nArchitecture: all\nMaintainer: nobody <nobody@example.org>\nDescription: what every host has\n\n",
	"var/lib/dpkg/info/base.list":        "",
	"var/lib/dpkg/available":             "",
	"repo/Packages":                      "",
}

var directories = []string{
	"etc/dpkg", "etc/apt/preferences.d", "etc/apt/keyrings",
	"var/lib/dpkg/info", "var/lib/dpkg/updates", "var/lib/dpkg/alternatives", "var/lib/dpkg/triggers",
	"var/lib/apt/lists/partial", "var/cache/apt/archives/partial", "var/cache/debconf", "var/log/apt",
}

// bare are the directories of every host.
var bare = []string{"usr", "proc", "dev", "tmp", "root", "opt", "run", "etc/alternatives"}

// NewHost creates a [Bare] host whose only package source is the empty
// directory /repo.
func NewHost(t testing.TB, kind string) *taskstest.Host {
	t.Helper()
	h := Bare(t, kind)
	for _, d := range directories {
		must(t, os.MkdirAll(filepath.Join(h.Root, d), 0o755))
	}
	for name, body := range files {
		Write(t, h, name, body)
	}
	// Without architectures, apt runs dpkg several times to ask for them.
	architecture, err := exec.Command("dpkg", "--print-architecture").Output()
	must(t, err)
	Write(t, h, "etc/apt/apt.conf.d/test", fmt.Sprintf("APT::Sandbox::User \"root\";\nAPT::Architectures %q;\n", strings.TrimSpace(string(architecture))))
	debconf, err := os.ReadFile("/etc/debconf.conf")
	must(t, err)
	Write(t, h, "etc/debconf.conf", string(debconf))
	return h
}

// Bare creates a chroot host with the local programs but no package database.
// kind selects the shell, "dash" or "busybox". The host is removed when the
// test ends. It needs root.
func Bare(t testing.TB, kind string) *taskstest.Host {
	t.Helper()
	testenv.NeedRoot(t)
	if kind == "busybox" {
		kind = "ash"
	}
	h := taskstest.NewHost(t, kind, nil)
	for _, d := range bare {
		must(t, os.MkdirAll(filepath.Join(h.Root, d), 0o755))
	}
	for _, l := range []string{"bin", "sbin", "lib", "lib64"} {
		must(t, os.Symlink("usr/"+l, filepath.Join(h.Root, l)))
	}
	Write(t, h, "etc/passwd", "root:x:0:0:root:/root:/bin/sh\n")
	Write(t, h, "etc/group", "root:x:0:\n")
	awk, err := os.Readlink("/etc/alternatives/awk")
	must(t, err)
	must(t, os.Symlink(awk, filepath.Join(h.Root, "etc/alternatives/awk")))
	h.Mount(mounts)
	h.Shell.Argv = append([]string{"chroot", h.Root}, h.Shell.Argv...)
	return h
}

// Write writes a file on the host, creating parent directories. The file is newer than those before it.
func Write(t testing.TB, h *taskstest.Host, name, body string) {
	t.Helper()
	path := filepath.Join(h.Root, name)
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	// File times advance once per tick of the kernel, and the age of package lists depends on them.
	for start := time.Now(); ; time.Sleep(time.Millisecond) {
		must(t, os.WriteFile(path, []byte(body), 0o644))
		info, err := os.Stat(path)
		must(t, err)
		if info.ModTime().After(start) || time.Since(start) > time.Second {
			return
		}
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
