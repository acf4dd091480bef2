package selinux

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// added is what the hosts have beyond the policy.
const added = `port -a -t other_port_t -p udp 9000-9010
port -a -t other_port_t -p tcp 8082
fcontext -a -t toys_t '/opt/own(/.*)?'
fcontext -a -t toys_t '/opt/old(/.*)?'
`

// Stand-ins for what needs the kernel. Without SELinux in it, the real restorecon does
// nothing; setfiles, which is the same program, does.
const (
	restorecon = `#!/bin/sh
shift
[ "$1" != -n ] || { shift 2; set -- "$1" -n -v; }
path=$1
shift
exec setfiles "$@" /etc/selinux/toys/contexts/files/file_contexts "$path"
`
	setsebool = `#!/bin/sh
[ "$1" != -P ] || exec /usr/sbin/setsebool "$@"
case $2 in on) value=1 ;; off) value=0 ;; *) exit 2 ;; esac
printf '%s %s' $value $value >"/sys/fs/selinux/booleans/$1"
`
)

// semanage lists ports without a lock, which a newer one takes also on a host that is
// read-only.
const semanage = `#!/bin/sh
[ "$1 $2" != "port -l" ] || exec cat /ports
exec /usr/sbin/semanage "$@"
`

// bare makes a host that looks as if its kernel had SELinux, and has no policy.
func bare(t testing.TB, kind string) *taskstest.Host {
	t.Helper()
	h := debiantest.Bare(t, kind)
	for name, body := range map[string]string{
		"etc/protocols":                     "tcp 6 TCP\nudp 17 UDP\n",
		"sys/fs/selinux/enforce":            "1",
		"sys/fs/selinux/booleans/toys_play": "0 0",
		"srv/.keep":                         "",
		"opt/toys/file":                     "",
		"opt/own/file":                      "",
		"opt/old/file":                      "",
		"bin-of-test/restorecon":            restorecon,
		"bin-of-test/setsebool":             setsebool,
	} {
		debiantest.Write(t, h, name, body)
	}
	must(t, os.Chmod(filepath.Join(h.Root, "bin-of-test/restorecon"), 0o755))
	must(t, os.Chmod(filepath.Join(h.Root, "bin-of-test/setsebool"), 0o755))
	h.Shell.Path = append([]string{"/bin-of-test"}, h.Shell.Path...)
	return h
}

// newHosts returns what makes hosts with the real tools, and the policy of testdata.
func newHosts(t *testing.T) func(t testing.TB, kind string) *taskstest.Host {
	t.Helper()
	testenv.NeedPrograms(t, "/usr/sbin/semodule")
	policy, err := os.ReadFile("testdata/policy.cil")
	must(t, err)
	first := bare(t, "dash")
	for name, body := range map[string]string{
		"policy.cil":         string(policy),
		"added":              added,
		"etc/selinux/config": "# SELINUXTYPE= names the policy.\nSELINUX=enforcing\nSELINUXTYPE=toys\n",
		"etc/selinux/toys/contexts/files/file_contexts.subs_dist": "# as on hosts with systemd\n/alias /opt\n",
		"etc/selinux/toys/policy/.keep":                           "",
		"var/lib/selinux/toys/.keep":                              "",
		"etc/selinux/semanage.conf": "module-store = direct\ndisable-genhomedircon = true\n" +
			"[load_policy]\npath = /bin/true\n[end]\n[setfiles]\npath = /bin/true\n[end]\n",
	} {
		debiantest.Write(t, first, name, body)
	}
	if err := first.Run("semodule -n -i /policy.cil && semanage import -f /added").Err(); err != nil {
		t.Fatal(err)
	}
	ports := first.Run("semanage port -l")
	must(t, ports.Err())
	return func(t testing.TB, kind string) *taskstest.Host {
		t.Helper()
		h := bare(t, kind)
		debiantest.Write(t, h, "ports", ports.Stdout)
		debiantest.Write(t, h, "bin-of-test/semanage", semanage)
		must(t, os.Chmod(filepath.Join(h.Root, "bin-of-test/semanage"), 0o755))
		for _, dir := range []string{"etc/selinux", "var/lib/selinux"} {
			must(t, os.CopyFS(filepath.Join(h.Root, dir), os.DirFS(filepath.Join(first.Root, dir))))
		}
		return h
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
