package wire_test

import (
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/hostname"
	"github.com/hrun-dev/hrun/tasks/hosts"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/user"
)

func asNobody() []string {
	return []string{"setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"}
}

// prepared returns a directory in which the script has run.
func prepared(t *testing.T, script sh.Script) string {
	t.Helper()
	dir := publicDir(t)
	r, err := taskstest.Shell{}.Run("set -e; cd " + sh.Word(dir) + "\n" + script)
	must(t, err)
	must(t, r.Err())
	return dir
}

func TestPathsAreAnsweredAsProbed(t *testing.T) {
	testenv.NeedRoot(t)
	dir := prepared(t, `mkdir dir closed hollow
for f in plain dir/f closed/f unreadable owned setuid; do echo body >$f; done
chmod 700 closed; chmod 600 unreadable; chmod 4755 setuid; chown daemon:daemon owned
: >empty; printf 'a\n\n b' >unended; printf 'a\000b\n' >nul; yes | head -c 1048577 >large; mkfifo fifo
ln -s plain link; ln -s nowhere dangling; ln -s loop loop; ln -s dir ours; ln -s dir theirs; chown -h 4711 theirs`)
	var bytes []byte
	for b := range 255 {
		bytes = append(bytes, byte(b+1))
	}
	must(t, os.WriteFile(dir+"/bytes", bytes, 0o644))
	escaped := []string{`back\nslash`, "return\r", "line\nfeed"}
	odd := []string{" two  spaces ", "*", "-n", `it's "$(x)" %s`, "tab\t:é\x81\xff"}
	for _, name := range slices.Concat(escaped, odd) {
		must(t, os.WriteFile(dir+"/"+name, []byte("body\n"), 0o644))
	}
	// The unusual paths come first: they must not keep the others from being answered.
	unusual := append(escaped, strings.Fields("closed/f closed/no/f unreadable empty unended nul bytes large fifo ours/f theirs/f theirs/no loop/f plain/f")...)
	usual := append(odd, strings.Fields("plain owned setuid dir hollow link dangling ours theirs no no/no/f")...)
	var all []tasks.Task
	var quick []int // tasks that must be answered
	for _, name := range slices.Concat(unusual, usual) {
		p := dir + "/" + name
		if n := len(all); slices.Contains(usual, name) {
			quick = append(quick, n, n+2)
			if _, err := os.Readlink(p); err != nil { // only the probe follows a link, for an edit or a default mode
				quick = append(quick, n+1, n+3)
			}
		}
		all = append(all, file.Content{Path: p, Body: "body\n", Mode: 0o644}, file.Line{Path: p, Line: "body"}, file.Link{Path: p, Target: "plain"},
			file.Content{Path: p, Body: "body\n"}, file.Directory{Path: p}, file.Absent{Path: p})
	}
	for _, p := range []string{dir + "/plain", dir + "/owned", dir + "/link", dir + "/no", "/no-such-file", "/proc/version", "/dev/null"} {
		all = append(all, file.Attributes{Path: p, Owner: "daemon:daemon"}, file.Secret{Path: p, Body: sh.NewSecret("body\n"), Owner: "no-such-user:root"},
			hostname.Name{Name: "body", Path: p}, hosts.Entry{Path: p, Address: netip.IPv6Loopback(), Names: []string{"a"}})
	}
	onSystems(t, func(t *testing.T, sys system) {
		publicDir(t) // opens the way to BusyBox's tools
		for _, prefix := range [][]string{nil, asNobody()} {
			answered := compare(t, sys.open(t, dir, prefix...), all...)
			for _, i := range quick {
				if !answered[i] {
					t.Errorf("%v: %q needed its probe", prefix, all[i])
				}
			}
		}
	})
}

// mounting returns a command prefix that mounts files of dir over those of the system.
func mounting(dir string, targets ...string) []string {
	return []string{"sh", "-c", `for f in ` + strings.Join(targets, " ") + `; do mount --bind "$0/${f##*/}" $f || exit; done; exec "$@"`, dir}
}

// wantAnswered checks that exactly the first n tasks were answered.
func wantAnswered(t *testing.T, n int, answered []bool) {
	t.Helper()
	if slices.Contains(answered[:n], false) || slices.Contains(answered[n:], true) {
		t.Errorf("answered %v, want the first %d", answered, n)
	}
}

func TestPackagesAreAnsweredAsProbed(t *testing.T) {
	onSystems(t, func(t *testing.T, sys system) {
		dir := prepared(t, `mkdir dpkg apt
printf 'Package: %s\nStatus: %s\nArchitecture: %s\nMulti-Arch: same\nVersion: 1:2~3\nMaintainer: x\nDescription: x\nProvides: virtual\n\n' \
	g++ 'hold ok installed' amd64 lib1.2 'install ok installed' i386 lib1.2 'install ok installed' amd64 \
	lib1 'deinstall ok config-files' amd64 automatic 'install ok unpacked' amd64 >dpkg/status
printf 'Package: %s\nArchitecture: amd64\nAuto-Installed: 1\n\n' lib1.2 g++ >apt/extended_states`)
		all := []tasks.Task{packages.Set{Manager: packages.APT, Absent: []string{"lib1.2"}}}
		for _, names := range []string{"lib1.2 g++=1", "lib1", "unknown", "virtual g++", "automatic", "LIB1", "lib1.2:i386"} {
			all = append(all, packages.Set{Names: strings.Fields(names)})
		}
		s := sys.open(t, dir, mounting(dir, "/var/lib/dpkg", "/var/lib/apt")...)
		wantAnswered(t, 6, compare(t, s, all...))
		must(t, os.WriteFile(dir+"/dpkg/status", []byte("Package broken\nnonsense"), 0o644))
		wantAnswered(t, 0, compare(t, s, all...))
	})
}

func TestUsersAreAnsweredAsProbed(t *testing.T) {
	all := []tasks.Task{
		user.User{Name: "root"},
		user.User{Name: "ann", Group: "ops", CreateHome: true},
		user.User{Name: "anna", UID: 1000},
		user.User{Name: "new", Group: "51"},
		user.User{Name: "pc$"},
		user.User{Name: "gone", Absent: true},
		user.Group{Name: "ops", GID: 51},
		user.Group{Name: "new"},
		user.User{Name: "ann", Password: sh.NewSecret("$6$salt$hash")},
	}
	onSystems(t, func(t *testing.T, sys system) {
		dir := prepared(t, `printf '%s\n' root:x:0:0::/root:/bin/sh 'ann:x:1000:50: * "$(x)" \n:/home/ann:' anna:x:1001:77::/:/bin/sh ann:x:9:0:twice:/: >passwd
printf 'pc$:x:1002:51::/:/bin/false' >>passwd
printf '%s\n' root:x:0: staff:x:50: again:x:50:anna 'web:x:51:ann,pc$' ops:x:52:anna,new >group
echo 'ann:!$6$salt$hash:1:0:9:7:::' >shadow; chmod 600 shadow`)
		mounts := mounting(dir, "/etc/passwd", "/etc/group", "/etc/shadow")
		root, nobody := sys.open(t, dir, mounts...), sys.open(t, dir, append(mounts, asNobody()...)...)
		wantAnswered(t, len(all), compare(t, root, all...))
		wantAnswered(t, len(all)-1, compare(t, nobody, all...))
		must(t, os.Chmod(dir+"/group", 0o600))
		wantAnswered(t, 0, compare(t, nobody, all...))
		must(t, os.WriteFile(dir+"/group", []byte("root:x:0:\n\n+:::\n"), 0o600))
		wantAnswered(t, 0, compare(t, root, all...))
	})
}

func TestPendingHandlersAreAnsweredAsProbed(t *testing.T) {
	var all []tasks.Task
	for _, name := range []string{"a", "it's */b", "c", "pending"} {
		all = append(all, program.Marker{Name: name, Action: systemd.Reload("x")})
	}
	onSystems(t, func(t *testing.T, sys system) {
		dir := prepared(t, "mkdir -m 700 owed; echo boot - >owed/to-pending")
		wantAnswered(t, 4, compare(t, sys.open(t, dir+"/new"), all...))
		wantAnswered(t, 3, compare(t, sys.open(t, dir), all...))
		wantAnswered(t, 0, compare(t, sys.open(t, dir, asNobody()...), all...))
	})
}
