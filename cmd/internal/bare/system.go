package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"

	"github.com/hrun-dev/hrun/recipes/vm/image"
)

// system is a minimal Debian in a directory.
type system struct {
	suite   string
	account string // "root", or the name of a user with sudo
	root    string // directory

	withoutGo bool     // it has neither Go, git nor a clone
	shared    []string // directories of this machine that it has, too

	running *exec.Cmd
	leader  string // process ID of the first process in it
}

const password = "correct horse"

// create makes the root file system $root. This machine's settings for apt, name
// servers and certificates are copied, because the packages come the same way.
const create = `set -e
mkdir -p "$root.apt"
apt-config dump Acquire >"$root.apt/machine"
unshare --mount mmdebstrap --mode=root --variant=minbase --include="$packages" --aptopt="$root.apt/machine" "$suite" "$root" "$root.apt/sources.list"
cp "$root.apt/machine" "$root/etc/apt/apt.conf.d/90machine"
rm -rf "$root.apt" "$root/etc/apt/apt.conf.d/99mmdebstrap"
cp -L /etc/resolv.conf /etc/hosts "$root/etc"
cp -L /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs"
if [ "$account" != root ]; then
	chroot "$root" useradd --create-home --shell /bin/bash --groups sudo "$account"
	printf '%s:%s\n' "$account" "$password" | chroot "$root" chpasswd
fi
if [ -n "$goroot" ]; then
	cp -a "$goroot" "$root/usr/local/go"
	git clone -q "$(git rev-parse --show-toplevel)" "$root$home/hrun"
fi
chroot "$root" chown -R "$account:" "$home"
`

// boot makes $root the root of namespaces of its own, prints the process ID that holds
// them, and collects the processes that end there. All that runs ends with it.
const boot = `set -e
read -r pid rest </proc/self/stat
mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
mount --rbind /sys "$root/sys"
mount --rbind /dev "$root/dev"
mount -t tmpfs tmpfs "$root/run"
for dir; do mkdir -p "$dir" "$root$dir"; mount --bind "$dir" "$root$dir"; done
cd "$root"
pivot_root . mnt
umount --lazy /mnt
echo "$pid"
while sleep 1; do :; done`

// login runs $command there, on a terminal.
const login = `exec chroot --userspec="$account:$account" / env -i HOME="$home" USER="$account" TERM=dumb \
	PATH=/usr/local/go/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin GOPROXY="$goproxy" GOSUMDB="$gosumdb" \
	sh -c 'cd && exec script --quiet --return --command "$0" /dev/null' "$command"
`

func (s *system) home() string {
	if s.account == "root" {
		return "/root"
	}
	return "/home/" + s.account
}

// environment returns what the scripts read.
func (s *system) environment(more ...string) []string {
	return append(os.Environ(), append(more, "root="+s.root, "suite="+s.suite, "account="+s.account, "home="+s.home())...)
}

// make creates a minimal system with only Go and git, and sudo for one user.
func (s *system) make() (err error) {
	s.root, err = os.MkdirTemp("/var/lib", "hrun-bare-")
	if err != nil {
		return err
	}
	if err := os.Chmod(s.root, 0o755); err != nil {
		return err
	}
	packages, goroot := "ca-certificates", ""
	if s.account != "root" {
		packages += ",sudo"
	}
	if !s.withoutGo {
		packages += ",git"
		if goroot, err = goEnv("GOROOT"); err != nil {
			return err
		}
	}
	sources := string(image.Release{Distribution: "debian", Suite: s.suite}.Sources())
	cmd := exec.Command("sh", "-c", `mkdir -p "$root.apt" && (`+sources+`) >"$root.apt/sources.list" && `+create)
	cmd.Env = s.environment("packages="+packages, "password="+password, "goroot="+goroot)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	return s.boot()
}

func (s *system) boot() error {
	s.running = exec.Command("unshare", append([]string{"--mount", "--uts", "--ipc", "--pid", "--fork", "--kill-child", "sh", "-c", boot, "sh"}, s.shared...)...)
	s.running.Env = s.environment()
	s.running.Stderr = os.Stderr
	out, err := s.running.StdoutPipe()
	if err != nil {
		return err
	}
	if err := s.running.Start(); err != nil {
		return err
	}
	leader, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return fmt.Errorf("booting: %w", err)
	}
	s.leader = strings.TrimSpace(leader)
	return nil
}

// run runs a command in the home directory, and answers what a user is asked.
func (s *system) run(command string, out io.Writer) error {
	goproxy, err := goEnv("GOPROXY")
	if err != nil {
		return err
	}
	gosumdb, err := goEnv("GOSUMDB")
	if err != nil {
		return err
	}
	cmd := exec.Command("nsenter", "--target", s.leader, "--mount", "--uts", "--ipc", "--pid", "sh", "-c", login)
	cmd.Env = s.environment("command="+command, "goproxy="+goproxy, "gosumdb="+gosumdb)
	in, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	cmd.Stdout = &user{in: in, out: out}
	cmd.Stderr = os.Stderr
	return cmd.Run()
}

// halt ends all processes of the system.
func (s *system) halt() { _ = s.running.Process.Kill() } // it may have ended

// remove ends and removes the system. What it mounted is gone with its mount namespace.
func (s *system) remove() error {
	if s.running != nil && s.running.Process != nil {
		s.halt()
		_ = s.running.Wait()
	}
	if s.root == "" {
		return nil
	}
	return errors.Join(os.RemoveAll(s.root+".apt"), exec.Command("rm", "-rf", "--one-file-system", s.root).Run())
}

func goEnv(name string) (string, error) {
	out, err := exec.Command("go", "env", name).Output()
	return strings.TrimSpace(string(out)), err
}

// user reads what a terminal shows, and answers the questions.
type user struct {
	in   io.Writer
	out  io.Writer
	line []byte // since the last answer or end of line
}

func (u *user) Write(p []byte) (int, error) {
	u.line = append(u.line, p...)
	if i := bytes.LastIndexByte(u.line, '\n'); i >= 0 {
		u.line = u.line[i+1:]
	}
	answer := ""
	switch line := strings.ToLower(string(u.line)); {
	case strings.HasSuffix(line, "[y/n] "):
		answer = "y\n"
	case strings.Contains(line, "password") && strings.HasSuffix(line, ": "):
		answer = password + "\n"
	}
	if answer != "" {
		u.line = nil
		if _, err := io.WriteString(u.in, answer); err != nil {
			return 0, err
		}
	}
	return u.out.Write(p)
}
