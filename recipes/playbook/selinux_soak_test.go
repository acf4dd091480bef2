//go:build soak && linux

package playbook_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// inGuest is set in the environment of the test's own run inside the machine.
const inGuest = "HRUN_TEST_SELINUX_GUEST"

// guestInit loads Debian's policy, and runs the test as an administrator would log in, with the
// policy enforced. The guest has no Go, so HOME is the one by which testenv knows that it is set up.
const guestInit = `#!/bin/sh
export PATH=/usr/sbin:/usr/bin HOME=/tmp/hrun-test-home-0 ` + inGuest + `=1
mount -t proc proc /proc && mount -t sysfs sysfs /sys && mount -t devtmpfs dev /dev && ln -s /proc/self/fd /dev/fd &&
mount -t selinuxfs selinuxfs /sys/fs/selinux && load_policy &&
for d in /srv /opt /tmp; do mount -t tmpfs tmpfs $d; done && mkdir "$HOME" &&
restorecon -RF /etc /usr /var /root /srv /opt /tmp /dev &&
runcon unconfined_u:unconfined_r:unconfined_t:s0 sh -c 'setenforce 1 && /usr/bin/guest -test.run "^TestSoakSELinux$"'
echo "guest status $?"
echo o >/proc/sysrq-trigger
sleep 60
`

// selinuxImage returns a directory with a kernel, and an initramfs with Debian's policy. It is cached
// beside the images of the labs.
func selinuxImage(t *testing.T) string {
	const kernel = `cd /tmp && apt-get download $(apt-cache depends linux-image-cloud-amd64 | sed -n "s/.*Depends: //p") &&
dpkg-deb --fsys-tarfile linux-image-*.deb | tar -xO --wildcards "./boot/vmlinuz-*" >/kernel && rm linux-image-*.deb`
	build := image.Release{Distribution: "debian", Suite: "bookworm"}.Bootstrap(
		"selinux-policy-default,selinux-utils,policycoreutils,curl",
		"--dpkgopt=path-exclude=/usr/share/doc/*", "--dpkgopt=path-exclude=/usr/share/locale/*", "--dpkgopt=force-unsafe-io",
		`--customize-hook=chroot "$1" sh -c `+sh.Quote(kernel),
	) + `cd "$image/new" && mv kernel .. && find . | busybox cpio -o -H newc >../root.new && cd .. &&
rm -rf --one-file-system new && mv root.new root.cpio`
	dir := filepath.Join(image.CacheIn("/var/cache/hrun").Dir, fmt.Sprintf("selinux-%.6x", sha256.Sum256([]byte(build))))
	runScript(t, "image="+sh.Word(dir)+`
[ ! -e "$image/root.cpio" ] || exit 0
(umask 077 && mkdir -p "$image") || exit
`+build)
	return dir
}

func runScript(t *testing.T, script sh.Script) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", string(script)).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// The test boots a machine without a disk or a network, and runs itself there.
func TestSoakSELinux(t *testing.T) {
	if os.Getenv(inGuest) != "" {
		labelsInGuest(t)
		return
	}
	base, dir := selinuxImage(t), t.TempDir()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	runScript(t, sh.Lines(
		sh.Cmd("cd", dir), "mkdir -p top/usr/bin", sh.Cmd("cp", self, "top/usr/bin/guest"),
		sh.Feed([]byte(guestInit), "cat >top/init"), "chmod 755 top/init", "cd top",
		"{ "+sh.Cmd("cat", base+"/root.cpio")+" && find . | busybox cpio -o -H newc; } >../initrd",
	))
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, "qemu-system-x86_64", "-accel", "tcg", "-cpu", "max", "-m", "1536", "-nographic", "-no-reboot",
		"-nic", "none", "-kernel", base+"/kernel", "-initrd", dir+"/initrd",
		"-append", "console=ttyS0 quiet panic=-1 security=selinux selinux=1 enforcing=0").CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("guest status 0")) {
		t.Fatalf("%v: %s", err, out)
	}
}

func labelsInGuest(t *testing.T) {
	l := newSerialLab(t, "a")
	runScript(t, `[ "$(getenforce)" = Enforcing ] && mkdir -p /srv/www /opt/app/bin /srv/old && cd /srv/old &&
for f in copy line url sysctl remote content secret first second; do echo '# old' >$f && chcon -t shadow_t $f || exit; done`)
	l.write("src", "x\n")
	l.apply(l.play(`
vars: {url: "file://{{ playbook_dir }}/src"}
tasks:
  - copy: {dest: /srv/www/copy, content: x}
  - copy: {dest: /srv/www/typed, content: x, setype: etc_t}
  - copy: {dest: /srv/www/remote, src: /srv/old/copy, remote_src: true}
  - lineinfile: {path: /srv/www/line, line: x, create: true}
  - get_url: {url: "{{ url }}", dest: /opt/app/bin/url}
  - get_url: {url: "{{ url }}", dest: /opt/app/bin/moved, tmp_dest: /tmp}
  - sysctl: {name: a.b, value: 1, sysctl_file: /srv/www/sysctl, reload: false}
  - copy: {dest: /tmp/unlisted, content: x}
  - copy: {dest: /srv/old/copy, content: x, backup: true}
  - copy: {dest: /srv/old/remote, src: src, remote_src: true}
  - lineinfile: {path: /srv/old/line, line: x}
  - get_url: {url: "{{ url }}", dest: /srv/old/url, force: true}
  - sysctl: {name: a.b, value: 1, sysctl_file: /srv/old/sysctl, reload: false}`))
	role := recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(
			file.Content{Path: "/srv/www/content", Body: "x"},
			file.Directory{Path: "/opt/other/bin/sub", Parents: true},
			file.Secret{Path: "/srv/old/secret", Body: sh.NewSecret("a secret")},
			file.Link{Path: "/srv/www/link", Target: "content"},
			file.Content{Path: "/srv/old/content", Body: "x"},
			// Writes to one directory form a series.
			file.Content{Path: "/opt/app/bin/first", Body: "x"}, file.Content{Path: "/opt/app/bin/second", Body: "x"},
			file.Secret{Path: "/srv/old/first", Body: sh.NewSecret("a secret")}, file.Content{Path: "/srv/old/second", Body: "x"},
			// So many new entries form a batch.
			file.Tree{Path: "/opt/tree", Entries: []file.Entry{
				{Name: "bin/a"}, {Name: "bin/b"}, {Name: "bin/sub/c"}, {Name: "bin/link", Mode: fs.ModeSymlink, Target: "a"},
				{Name: "plugin.so"}, {Name: "doc/d"},
			}},
		)
		return nil
	})
	l.apply(recipe(func(p *recipes.Play) error { return p.On("all", role) }))
	for want, patterns := range map[string]string{
		"httpd_sys_content_t": "/srv/www/copy /srv/www/remote /srv/www/line /srv/www/sysctl /srv/www/content /srv/www/link",
		"bin_t": "/opt/app/bin/url /opt/app/bin/moved /opt/app/bin/first /opt/app/bin/second /opt/other/bin /opt/other/bin/sub " +
			"/opt/tree/bin /opt/tree/bin/a /opt/tree/bin/sub /opt/tree/bin/sub/c /opt/tree/bin/link",
		"lib_t": "/opt/tree/plugin.so",
		"usr_t": "/opt/tree/doc /opt/tree/doc/d",
		"shadow_t": "/srv/old/copy /srv/old/copy.*~ /srv/old/line /srv/old/url /srv/old/sysctl /srv/old/secret /srv/old/content " +
			"/srv/old/first /srv/old/second",
		"etc_t": "/srv/www/typed",
		"var_t": "/srv/old/remote", // as in Ansible, a copy on the host inherits nothing
	} {
		for pattern := range strings.FieldsSeq(patterns) {
			label, err := exec.CommandContext(t.Context(), "sh", "-c", "stat -c %C "+pattern).CombinedOutput()
			if err != nil || !strings.Contains(string(label), ":"+want+":") {
				t.Errorf("%s has the label %q (%v), want the type %s", pattern, label, err, want)
			}
		}
	}
}
