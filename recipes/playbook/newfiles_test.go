//go:build linux

package playbook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

const publicKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

// creations has a task for each way of creating a path below {{ d }}, and what ansible-core 2.20
// leaves: the modes under the umasks 027 and 077, and under 027 with the default ACL [sharedACL].
// A plus sign stands for an ACL.
var creations = []struct{ task, path, modes string }{
	{"copy: {dest: D/copy, content: x}", "copy", "640 600 640"},
	{"copy: {dest: D/owner, content: x, mode: u+x}", "owner", "740 700 740"},
	{"copy: {dest: D/all, content: x, mode: +x}", "all", "750 700 750"},
	{"copy: {dest: D/numeric, content: x, mode: '0664'}", "numeric", "664 664 664"},
	{"copy: {dest: D/parent/, src: src/f}", "parent", "750 700 775+"},
	{"copy: {dest: D/tree, src: src}", "tree/src", "750 700 775+"},
	{"copy: {dest: D/remote, src: src/f, remote_src: true}", "remote", "640 600 640"},
	{"template: {dest: D/template, src: src/f}", "template", "640 600 640"},
	{"assemble: {dest: D/assemble, src: src}", "assemble", "640 600 640"},
	{"file: {path: D/touch, state: touch}", "touch", "640 600 664+"},
	{"file: {path: D/group, state: touch, mode: g+w}", "group", "660 620 664+"},
	{"file: {path: D/directory/sub, state: directory}", "directory", "750 700 775+"},
	{"file: {path: D/search/sub, state: directory, mode: o+x}", "search/sub", "751 701 775+"},
	{"lineinfile: {path: D/line, line: x, create: true}", "line", "640 600 640"},
	{"blockinfile: {path: D/block, block: x, create: true}", "block", "640 600 640"},
	{"ini_file: {path: D/ini/f, section: s, option: o, value: v}", "ini", "750 700 775+"},
	{"get_url: {url: 'file://{{ playbook_dir }}/src/f', dest: D/url}", "url", "640 600 640"},
	{"get_url: {url: 'file://{{ playbook_dir }}/src/f', dest: D/program, mode: u+x, tmp_dest: src}", "program", "740 700 740"},
	{"fetch: {src: src/f, dest: D/fetched, flat: true}", "fetched", "640 600 664+"},
	{"cron: {name: n, job: j, user: root, cron_file: '{{ playbook_dir }}/D/cron'}", "cron", "644 644 644+"},
	{"sysctl: {name: a.b, value: 1, sysctl_file: D/sysctl, reload: false}", "sysctl", "640 600 640+"},
	{"mount: {path: /nowhere, src: x, fstype: tmpfs, state: present, fstab: D/fstab}", "fstab", "640 600 664+"},
	{"pam_limits: {dest: D/limits, domain: a, limit_type: soft, limit_item: nofile, value: 1}", "limits", "640 600 664+"},
	{"yum_repository: {name: x, description: x, baseurl: 'file:///x', reposdir: D}", "x.repo", "640 600 664+"},
	{"known_hosts: {path: D/known, name: h, key: h " + publicKey + "}", "known", "640 600 640+"},
	{"authorized_key: {user: root, path: D/keys/a, manage_dir: false, key: " + publicKey + "}", "keys/a", "600 600 600+"},
	{"openssh_keypair: {path: D/id, type: ed25519}", "id.pub", "640 600 640+"},
	{"tempfile: {path: D, prefix: temporary}", "temporary*", "600 600 600+"},
}

// sharedACL is u::rwx,u:1:rwx,g::r-x,m::rwx,o::r-x as the kernel stores it.
const sharedACL = "\x02\x00\x00\x00\x01\x00\x07\x00\xff\xff\xff\xff\x02\x00\x07\x00\x01\x00\x00\x00" +
	"\x04\x00\x05\x00\xff\xff\xff\xff\x10\x00\x07\x00\xff\xff\xff\xff\x20\x00\x05\x00\xff\xff\xff\xff"

// loginWith gives the lab's shells a umask, and a home on the file system of the project.
func (l *lab) loginWith(umask string) {
	prefix := local.Prefix(func(inventory.Host) []string {
		return []string{"env", "-u", "SUDO_USER", "HOME=" + l.dir, "sh", "-c", "umask " + umask + `; exec "$@"`, "sh"}
	})
	l.options.Dialers = transport.ByKind{inventory.Local: prefix}
}

func (l *lab) must(errs ...error) {
	l.Helper()
	for _, err := range errs {
		if err != nil {
			l.Fatal(err)
		}
	}
}

// modeOf returns the octal mode of the one file that a pattern matches, and a plus sign if it has an ACL.
func (l *lab) modeOf(pattern string) string {
	var s syscall.Stat_t
	names, _ := filepath.Glob(filepath.Join(l.dir, pattern))
	if len(names) != 1 || syscall.Lstat(names[0], &s) != nil {
		return "absent"
	}
	mode := fmt.Sprintf("%o", s.Mode&0o7777)
	if _, err := syscall.Getxattr(names[0], "system.posix_acl_access", nil); err == nil {
		mode += "+"
	}
	return mode
}

// All paths are relative, and so this shows too that they start from the playbook's directory.
func TestNewFilesGetTheModesThatAnsibleGives(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "curl", "ssh-keygen", "openssl")
	for column, c := range []struct{ name, umask, acl string }{{"027", "027", ""}, {"077", "077", ""}, {"default ACL", "027", sharedACL}} {
		t.Run(c.name, func(t *testing.T) {
			l := newLab(t, "localhost") // fetch then takes no lock but the lab's
			l.loginWith(c.umask)
			l.write("src/f", "x\n")
			l.must(os.Mkdir(filepath.Join(l.dir, "hrun-new"), 0o755))
			if c.acl != "" {
				l.must(syscall.Setxattr(filepath.Join(l.dir, "hrun-new"), "system.posix_acl_default", []byte(c.acl), 0))
			}
			body := "\ntasks:"
			for _, x := range creations {
				body += "\n  - " + strings.ReplaceAll(x.task, "D", "hrun-new")
			}
			l.apply(l.play(body))
			for _, x := range creations {
				if got, want := l.modeOf("hrun-new/"+x.path), strings.Fields(x.modes)[column]; got != want {
					t.Errorf("%s: %s has the mode %s, want %s", x.task, x.path, got, want)
				}
			}
		})
	}
}

func TestRelativePathsStartFromThePlaybook(t *testing.T) {
	testenv.NeedPrograms(t, "rsync", "openssl")
	l := newLab(t, "localhost")
	l.write("hrun-from/f", "x\n")
	l.apply(l.play(`
tasks:
  - command: tar cf hrun-from.tar hrun-from
  - file: {path: hrun-to, state: directory}
  - unarchive: {src: hrun-from.tar, dest: hrun-to, remote_src: true}
  - synchronize: {src: hrun-from/, dest: hrun-to/synchronized}
  - openssl_privatekey: {path: hrun-to/key, type: Ed25519}
  - wait_for: {path: hrun-to/key, timeout: 30}`))
	l.expect(l.read("hrun-to/hrun-from/f")+l.read("hrun-to/synchronized/f")+l.modeOf("hrun-to/key"), "xx600")
}

func TestCheckForeseesTheUmask(t *testing.T) {
	l := newLab(t, "a")
	l.loginWith("027")
	play := l.play(`
tasks:
  - {name: file, lineinfile: {path: "{{ dir }}/d/f", line: x, create: true}}
  - {name: table, sysctl: {name: a.b, value: 1, sysctl_file: "{{ dir }}/s", reload: false}}
  - {name: same, file: {path: "{{ dir }}/d/f", mode: "0640"}}
  - {name: parent, file: {path: "{{ dir }}/d", mode: "0750"}}
  - {name: masked, file: {path: "{{ dir }}/s", mode: +r}}
  - {name: wider, file: {path: "{{ dir }}/s", mode: "0644"}}`)
	l.check(play)
	l.expect(l.results(), "file=planned table=planned same=ok parent=ok masked=ok wider=planned")
	l.apply(play)
	l.expect(l.results(), "file=changed table=changed same=ok parent=ok masked=ok wider=changed")
}

func TestReplacedFilesAndBackupsKeepTheirAttributes(t *testing.T) {
	testenv.NeedPrograms(t, "curl")
	testenv.NeedRoot(t)
	l := newLab(t, "a")
	l.loginWith("077")
	l.write("src", "x\n")
	body, names := "\ntasks:", []string{"backed-up.*~"}
	for name, task := range map[string]string{
		"backed-up": "copy: {dest: backed-up, content: x, backup: true}",
		"line":      "lineinfile: {path: line, line: x}",
		"url":       "get_url: {url: 'file://{{ playbook_dir }}/src', dest: url, force: true}",
		"sysctl":    "sysctl: {name: a.b, value: 1, sysctl_file: sysctl, reload: false}",
		"x.repo":    "yum_repository: {name: x, description: x, baseurl: 'file:///x', reposdir: .}",
	} {
		path := l.write(name, "# old\n")
		l.must(os.Chown(path, 1, 1), syscall.Setxattr(path, "user.note", []byte("x"), 0),
			syscall.Setxattr(path, "system.posix_acl_access", []byte(sharedACL), 0), syscall.Chmod(path, 0o2664))
		body, names = body+"\n  - "+task, append(names, name)
	}
	l.apply(l.play(body))
	for _, pattern := range names {
		l.expect(pattern+" "+l.modeOf(pattern), pattern+" 2664+")
		found, _ := filepath.Glob(filepath.Join(l.dir, pattern))
		for _, path := range found {
			var s syscall.Stat_t
			_, err := syscall.Getxattr(path, "user.note", nil)
			l.must(syscall.Stat(path, &s))
			if err != nil || s.Uid != 1 || s.Gid != 1 {
				t.Errorf("%s belongs to %d:%d; its extended attribute: %v", pattern, s.Uid, s.Gid, err)
			}
		}
	}
	l.expect(l.read("url"), "x")
}

func TestDownloadOverALinkInheritsFromItsTarget(t *testing.T) {
	testenv.NeedPrograms(t, "curl")
	testenv.NeedRoot(t)
	l := newLab(t, "a")
	l.write("src", "new")
	target, link := l.write("target", "old"), filepath.Join(l.dir, "link")
	l.must(os.Chown(target, 1, 1), os.Chmod(target, 0o751), os.Symlink("target", link))
	l.apply(l.play("\ntasks: [get_url: {url: 'file://{{ playbook_dir }}/src', dest: link, force: true}]"))
	var s syscall.Stat_t
	l.must(syscall.Lstat(link, &s))
	l.expect(fmt.Sprintf("%s %s %d:%d %s", l.read("link"), l.modeOf("link"), s.Uid, s.Gid, l.read("target")), "new 751 1:1 old")
}

func TestRejectedFileHasTheValidatorsResult(t *testing.T) {
	l := newLab(t, "a")
	l.write("check.sh", "echo out; echo err >&2; exit 3")
	play := l.play(`
tasks:
  - {copy: {dest: f, content: x, validate: sh check.sh %s}, register: r, ignore_errors: true}
  - assert: {that: ["r.msg == 'failed to validate'", "r.exit_status == 3", "r.stdout == 'out\\n'", "r.stderr == 'err\\n'"]}`)
	l.check(play)
	l.apply(play)
	l.expect(l.modeOf("f"), "absent")
}

func TestValidatorRunsLikeACommand(t *testing.T) {
	l := newLab(t, "a")
	l.write("note.sh", `echo "$2 $3 $4 ${LC_ALL-} $PATH" >"$1"`)
	l.apply(l.play(`
environment: {WORD: two words}
tasks:
  - command: sh note.sh command $WORD ~ $UNSET
  - copy: {dest: f, content: x, validate: sh note.sh validator $WORD ~ $UNSET %s}
  - {copy: {dest: g, content: x, validate: /bin/sh -n %s}, environment: {PATH: /nowhere}}`))
	if got := l.read("validator"); got != l.read("command") || !strings.HasPrefix(got, "two words /") {
		t.Errorf("the validator has %q, and a command %q", got, l.read("command"))
	}
}

func TestValidatorSeesTheModeInACheck(t *testing.T) {
	l := newLab(t, "a")
	l.write("note.sh", `stat -c %a "$1" >>modes`)
	play := l.play(`
tasks:
  - copy: {dest: f, content: x, mode: "0644", validate: sh note.sh %s}`)
	l.check(play)
	l.apply(play)
	l.expect(l.read("modes"), "644 644")
}

func TestRemovalIgnoresAttributes(t *testing.T) {
	l := newLab(t, "a")
	l.write("f", "x")
	l.apply(l.play("\ntasks: [file: {path: f, state: absent, mode: any, owner: 'a:b'}]"))
	l.expect(l.modeOf("f"), "absent")
}
