//go:build lab

package logins_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// busybox fills the directory $1 with BusyBox and the su that Debian's leaves out. Each user's
// password is its name followed by "-word".
const busybox = `set -e; cd "$1"; chmod 755 .
mkdir -p bin etc root home/ann; mkdir -m 1777 tmp; chown 1000 home/ann
unix=$(echo /usr/lib/*/security/pam_unix.so) permit=$(echo /usr/lib/*/security/pam_permit.so)
cp "$(command -v busybox)" "$(command -v su)" bin; chmod 4755 bin/su
cp --parents "$unix" "$permit" $(ldd bin/busybox bin/su "$unix" | grep -o '[[:space:]]/[^ ]*' | sort -u) .
mkdir etc/pam.d; printf '%s\n' "auth required $unix nodelay" "account required $permit" "session required $permit" >etc/pam.d/su
for name in $(busybox --list); do [ -e "bin/$name" ] || ln -s busybox "bin/$name"; done
for user in root:0:/root ann:1000:/home/ann app:1001:/nonexistent; do
	name=${user%%:*} home=${user##*:} id=${user#*:}; id=${id%:*}
	echo "$name:$(echo "$name-word" | openssl passwd -6 -stdin):$id:$id::$home:/bin/sh" >>etc/passwd
	echo "$name:x:$id:" >>etc/group
done`

func TestLabPodman(t *testing.T) {
	dir, err := os.MkdirTemp("", "podman") // the paths of its sockets must be short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	run := func(words ...string) {
		t.Helper()
		if out, err := exec.Command(words[0], words[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", words, err, out)
		}
	}
	options := strings.ReplaceAll("--root=@/store --runroot=@/run --tmpdir=@/tmp --storage-driver=vfs --runtime=runc --cgroup-manager=cgroupfs --events-backend=none", "@", dir)
	podman := func(args string) { t.Helper(); run(strings.Fields("podman " + options + " " + args)...) }
	files := filepath.Join(dir, "files")
	run("mkdir", files)
	run("sh", "-c", busybox, "sh", files)
	t.Cleanup(func() { podman("rm --all --force --time=0") })
	podman("run --detach --name=tiny --network=none --ulimit=nofile=1024:1024 --ulimit=nproc=1000:1000 --rootfs " + files + " sh -c sleep${IFS}3600&wait")
	at := func(t *testing.T, vars string) site {
		return newSite(t, "ansible_connection=containers.podman.podman ansible_host=tiny ansible_podman_extra_args='"+options+"' "+vars)
	}

	t.Run("variables", func(t *testing.T) {
		at(t, "ansible_user=ann").prints("id -un", "ann")
		newSite(t, "ansible_connection=community.docker.docker ansible_docker_host=tiny ansible_docker_user=app ansible_docker_executable=podman "+
			`ansible_docker_extra_env="{'A': 'b c'}" ansible_docker_extra_args='`+options+"'").prints(`id -un; echo "$A $hrun_state"`, "app b c /tmp/hrun-state-1001")
		at(t, "ansible_podman_host=other").refuses("the container other does not exist")
		at(t, "ansible_podman_executable=/no/podman").refuses("cannot run /no/podman on the control node")
	})
	t.Run("a timeout and an interrupt end the script", func(t *testing.T) {
		s := at(t, "")
		s.fails("\ntasks: [{command: sleep 777, timeout: 1}]", "1s")
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go func() {
			for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
				if _, err := os.Stat(filepath.Join(files, "tmp/begun")); err == nil {
					cancel()
				}
			}
		}()
		if err := s.try(ctx, "\ntasks: [shell: 'sleep 777 & touch /tmp/begun; wait']", nil); err == nil || ctx.Err() == nil {
			t.Errorf("the interrupted run returns %v", err)
		}
		s.prints("ps -o args | grep -c 'sleep 77[7]' || :", "0")
	})
	t.Run("su", func(t *testing.T) {
		const su = "ansible_user=ann ansible_become=true ansible_become_method=su "
		at(t, su+"ansible_su_pass=root-word").prints("id -un", "root")
		at(t, su).refuses("cannot become root: a password is needed")
		at(t, su+"ansible_become_password=other").refuses("cannot become root: the password is wrong")
	})
	t.Run("accounts", func(t *testing.T) {
		at(t, "ansible_user=ann").accounts(at(t, ""), "ann",
			"become: true, become_method: su, vars: {ansible_become_password: root-word}",
			"become: true, become_method: su, become_user: app, vars: {ansible_su_pass: app-word}", orders[1])
	})
	podman("stop --time=0 tiny")
	at(t, "").refuses("the container tiny is not running (exited)")
}
