// Package susetest creates scratch openSUSE hosts that use the local zypper and
// rpm, with toy packages and separate databases.
//
// Unsupported: This package exists for hrun's own tests. Programs that import it
// keep working, but new ones should not use it.
package susetest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// mounts attaches the repository and the package database. The database is
// stored outside the root, because even rpm queries touch a file there.
const mounts = `mount --bind "$DATABASE" "$ROOT/var/lib/rpm" && mount --bind "$REPOSITORY" "$ROOT/repo"`

var files = map[string]string{
	"etc/os-release":            "ID=\"opensuse-leap\"\nID_LIKE=\"suse opensuse\"\nVERSION_ID=\"15.6\"\n",
	"etc/products.d/Leap.prod":  "<product schemeversion=\"0\"><vendor>openSUSE</vendor><name>Leap</name><version>15.6</version><release>1</release><arch>noarch</arch></product>\n",
	"etc/rpm/macros":            "%_dbpath /var/lib/rpm\n%_db_backend sqlite\n",
	"etc/zypp/zypper.conf":      "[commit]\npsCheckAccessDeleted = no\n", // else zypper looks at all processes of this machine
	"etc/zypp/repos.d/toy.repo": "[toy]\nname=toys\nbaseurl=dir:/repo\nenabled=1\ngpgcheck=0\n",
}

// NewHost creates a host with nothing installed. repository is a local
// directory from rpmtest.Build, mounted at /repo. Otherwise the host is like a
// debiantest host.
func NewHost(t testing.TB, kind, repository string) *taskstest.Host {
	t.Helper()
	testenv.NeedPrograms(t, "rpm", "zypper")
	h := debiantest.NewHost(t, kind)
	must(t, os.RemoveAll(filepath.Join(h.Root, "var/lib/dpkg")))
	must(t, os.RemoveAll(filepath.Join(h.Root, "repo")))
	for _, d := range []string{"repo", "var/tmp", "var/lib/rpm", "var/lib/zypp", "var/log/zypp", "etc/zypp/repos.d"} {
		must(t, os.MkdirAll(filepath.Join(h.Root, d), 0o755))
	}
	for name, body := range files {
		debiantest.Write(t, h, name, body)
	}
	must(t, os.Symlink("Leap.prod", filepath.Join(h.Root, "etc/products.d/baseproduct")))
	h.Shell.Env = append(h.Shell.Env, "REPOSITORY="+repository, "DATABASE="+t.TempDir())
	h.Mount(mounts)
	// libzypp closes every possible descriptor before it runs a program, so
	// keep the limit low.
	h.Shell.Argv = append([]string{"prlimit", "--nofile=1024"}, h.Shell.Argv...)
	must(t, h.Run("rpm --initdb").Err())
	return h
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
