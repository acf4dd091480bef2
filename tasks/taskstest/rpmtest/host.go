// Package rpmtest creates scratch hosts that resemble Rocky Linux 9 and use the
// local dnf and rpm, with toy packages and a separate database.
//
// Unsupported: This package exists for hrun's own tests. Programs that import it
// keep working, but new ones should not use it.
package rpmtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// files holds the host's initial files. dnf.conf has RHEL's strict defaults
// instead of Debian's lenient ones.
var files = map[string]string{
	"etc/os-release":           "ID=\"rocky\"\nID_LIKE=\"rhel centos fedora\"\nVERSION_ID=\"9.4\"\n",
	"etc/rpm/macros":           "%_dbpath /var/lib/rpm\n",
	"etc/dnf/vars/releasever":  "9\n",
	"etc/dnf/dnf.conf":         "[main]\ngpgcheck=1\ninstallonly_limit=3\nclean_requirements_on_remove=True\nbest=True\nskip_if_unavailable=False\n",
	"etc/yum.repos.d/toy.repo": "[toy]\nname=toys\nbaseurl=file:///repo\ngpgcheck=0\n",
	"var/lib/rpm/.keep":        "",
	"var/lib/dnf/.keep":        "",
	"var/cache/dnf/.keep":      "",
	"var/log/.keep":            "",
	"etc/dnf/aliases.d/.keep":  "",
}

// NewHost creates a [debiantest.Bare] host with nothing installed, and the
// packages in its only repository, /repo.
func NewHost(t testing.TB, kind string, packages ...Package) *taskstest.Host {
	t.Helper()
	testenv.NeedPrograms(t, "rpm", "dnf")
	h := debiantest.Bare(t, kind)
	for name, body := range files {
		debiantest.Write(t, h, name, body)
	}
	// Hide the database from snapshots, because even rpm queries touch a file
	// there.
	h.Mount("mount --bind " + sh.Word(t.TempDir()) + ` "$ROOT/var/lib/rpm"`)
	if err := h.Run("rpm --initdb").Err(); err != nil {
		t.Fatal(err)
	}
	Publish(t, h, "repo", packages...)
	return h
}

// Publish adds packages to a repository directory on the host, without
// refreshing its package lists.
func Publish(t testing.TB, h *taskstest.Host, repository string, packages ...Package) {
	t.Helper()
	publish(t, filepath.Join(h.Root, repository), packages)
}

// Build creates a repository in a temporary directory that several hosts can
// share.
func Build(t testing.TB, packages ...Package) string {
	t.Helper()
	dir := t.TempDir()
	publish(t, dir, packages)
	return dir
}

func publish(t testing.TB, dir string, packages []Package) {
	t.Helper()
	testenv.NeedPrograms(t, "createrepo_c")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, p := range packages {
		if err := os.WriteFile(filepath.Join(dir, p.file()), p.rpm(t), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := exec.Command("createrepo_c", "-q", "--no-database", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}
