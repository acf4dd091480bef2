//go:build lab

package systemtest_test

import (
	"encoding/binary"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/systemtest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// host is a machine on which a test applies tasks.
type host struct {
	t       *testing.T
	system  systemtest.System
	machine systemtest.Machine
}

// onSystems runs a test on uutils and BusyBox, and as a soak test on all systems.
func onSystems(t *testing.T, test func(host)) {
	systems := []systemtest.System{systemtest.Uutils, systemtest.BusyBox, systemtest.Debian13, systemtest.Bash, systemtest.Reference}
	for _, system := range systems[:soak.Cases(2, len(systems))] {
		t.Run(string(system), func(t *testing.T) {
			t.Parallel()
			test(host{t, system, system.Start(t)})
		})
	}
}

func (h host) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

// run returns the words that a script prints.
func (h host) run(script string) string {
	h.t.Helper()
	words := slices.Concat(h.machine.Enter, []string{"sh", "-ec", script})
	out, err := exec.Command(words[0], words[1:]...).CombinedOutput()
	if err != nil {
		h.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return strings.Join(strings.Fields(string(out)), " ")
}

func (h host) expect(script, want string) {
	h.t.Helper()
	if got := h.run(script); got != want {
		h.t.Errorf("%s prints %q, want %q", script, got, want)
	}
}

// apply runs a play with these further lines.
func (h host) apply(play string) error {
	h.t.Helper()
	dir := h.t.TempDir()
	hosts, site := filepath.Join(dir, "hosts"), filepath.Join(dir, "site.yml")
	h.must(os.WriteFile(hosts, []byte("one ansible_connection=local hrun_state=/srv/state\n"), 0o600))
	h.must(os.WriteFile(site, []byte("- hosts: all\n  gather_facts: false\n"+play), 0o600))
	inv, err := inventory.Load(hosts)
	h.must(err)
	login := slices.Concat(h.machine.Enter, []string{"env", "-i", "HOME=/srv", "PATH=/usr/local/bin:/usr/sbin:/usr/bin"}, h.system.Login())
	dialers := transport.ByKind{inventory.Local: local.Prefix(func(inventory.Host) []string { return login })}
	_, err = runner.New(inv, runner.Options{Dialers: dialers}).Apply(h.t.Context(), playbook.Playbook{Files: []string{site}})
	return err
}

// standIn puts a script before a program of the system.
func (h host) standIn(program, script string) {
	h.t.Helper()
	h.must(os.MkdirAll(h.machine.Root+"/usr/local/bin", 0o755))
	h.must(os.WriteFile(h.machine.Root+"/usr/local/bin/"+program, []byte("#!/bin/sh\n"+script), 0o755))
}

func TestLabRecurseReachesAllBelow(t *testing.T) {
	onSystems(t, func(h host) {
		h.run(`cd /srv; mkdir -p app/keys far; touch app/keys/id far/id; chmod 666 app/keys/id far/id; ln -s ../far app/link`)
		const play = `  tasks: [{file: {path: /srv/app, recurse: true, owner: daemon, mode: "u=rwX,go="}}]`
		h.must(h.apply(play))
		h.expect(`cd /srv; stat -c '%U %a' app/keys app/keys/id far/id`, "daemon 700 daemon 600 daemon 600")

		h.standIn("find", "exit 0")
		if h.apply(play) == nil {
			h.t.Error("an empty listing was taken for an empty directory")
		}
	})
}

func TestLabHomesHaveTheLoginGroup(t *testing.T) {
	h := host{t, systemtest.Uutils, systemtest.Uutils.Start(t)}
	h.must(h.apply(`  tasks:
    - user: {name: app, group: mail}
    - user: {name: app, home: /srv/app, generate_ssh_key: true, ssh_key_type: ed25519}
    - authorized_key: {user: app, key: ssh-rsa AAAA1 one}`))
	h.expect(`find /srv/app -printf '%u:%g\n' | sort -u`, "app:mail")
}

func TestLabOnlyTheWrittenFilesAreSynced(t *testing.T) {
	onSystems(t, func(h host) {
		h.standIn("sync", `echo "$1" >>/srv/calls; exec /usr/bin/env PATH=/usr/bin:/bin sync "$@"`)
		h.must(h.apply(`  tasks:
    - {copy: {dest: /srv/one, content: x}, notify: done}
    - {copy: {dest: /srv/two, content: x, validate: "true %s"}, notify: done}
  handlers: [{name: done, command: "true"}]`))
		calls := slices.DeleteFunc(strings.Fields(h.run("cat /srv/calls")), func(first string) bool { return first == "--help" })
		if len(calls) < 4 {
			h.t.Errorf("sync was called with %q, want two files and their directory each time", calls)
		}
		for _, first := range calls {
			if first == "-f" || (first == "-d") != (h.system == systemtest.Uutils) {
				h.t.Errorf("sync was called with %s first; uutils needs -d, and the others do more without it", first)
			}
		}
	})
}

// shareWithMail gives a directory the default ACL u::rwx,u:8:r,g::rx,m::rx,o::rx; see posix_acl_xattr.h.
func (h host) shareWithMail(dir string) {
	h.t.Helper()
	acl := binary.LittleEndian.AppendUint32(nil, 2)
	for _, entry := range []struct{ tag, rights uint16 }{{0x01, 7}, {0x02, 4}, {0x04, 5}, {0x10, 5}, {0x20, 5}} {
		acl = binary.LittleEndian.AppendUint16(acl, entry.tag)
		acl = binary.LittleEndian.AppendUint16(acl, entry.rights)
		acl = binary.LittleEndian.AppendUint32(acl, 8)
	}
	h.must(unix.Setxattr(h.machine.Root+dir, "system.posix_acl_default", acl, 0))
}

func (h host) hasACL(path string) bool {
	_, err := unix.Getxattr(h.machine.Root+path, "system.posix_acl_access", nil)
	return err == nil
}

func TestLabFilesGetNoDefaultACL(t *testing.T) {
	write := func(h host, name string) error {
		return h.apply(`  tasks: [{copy: {dest: /srv/shared/` + name + `, content: new, mode: "0640"}}]`)
	}
	prepare := func(h host) {
		h.run(`mkdir /srv/shared; echo old >/srv/shared/old`)
		h.shareWithMail("/srv/shared")
	}
	expectWritten := func(h host) {
		for _, name := range []string{"new", "old"} {
			h.must(write(h, name))
			h.expect("stat -c %a /srv/shared/"+name+"; cat /srv/shared/"+name, "640 new")
			if h.hasACL("/srv/shared/" + name) {
				h.t.Errorf("the %s file has an ACL", name)
			}
		}
	}
	t.Run("with setfacl", func(t *testing.T) {
		h := host{t, systemtest.Uutils, systemtest.Uutils.Start(t)}
		prepare(h)
		expectWritten(h)
	})
	onSystems(t, func(h host) {
		prepare(h)
		h.run("rm -f /usr/bin/setfacl")
		if h.system != systemtest.Uutils && h.system != systemtest.BusyBox {
			expectWritten(h)
			return
		}
		for _, name := range []string{"new", "old"} {
			if write(h, name) == nil {
				h.t.Errorf("the %s file was written, although no tool can remove its ACL", name)
			}
		}
		h.expect("ls -A /srv/shared; cat /srv/shared/old", "old old")
	})
}
