package clitest

import (
	"bufio"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"
	"golang.org/x/term"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

const loginInventory = `all:
  hosts:
    gate: {ansible_port: %d}
    node: {ansible_port: %d, hrun_via: gate}
    here: {ansible_connection: local}
    box: {ansible_connection: docker, ansible_host: box, ansible_docker_executable: DIR/docker}
  vars:
    ansible_host: 127.0.0.1
    ansible_user: root
    hrun_ssh_ca: ssh-ca
    ansible_ssh_common_args: -o UserKnownHostsFile=DIR/known_hosts
`

// askingSudo reads the password from its terminal, and runs the command as it is.
const askingSudo = `#!/bin/sh
[ "$1" = -p ] && prompt=$2 || prompt='Password? '
stty -echo
until printf %s "$prompt"; IFS= read -r password || exit 1; [ "$password" = "right one" ]; do :; done
stty echo
while [ "$1" != -- ]; do shift; done; shift; exec "$@"
`

// fakeDocker insists on a terminal, and runs the command on this machine.
const fakeDocker = `#!/bin/sh
[ "$1" = container ] && { echo running; exit; }
[ "$1 $2 $3 $4 $5 $6" = "exec -i -t --env=TERM=vt220 --user=root box" ] && [ -t 0 ] && shift 6 && exec "$@"
echo "unexpected: $*"
`

// login is "hrun ssh" on a terminal.
type login struct {
	*testing.T
	cmd              *exec.Cmd
	control, console *os.File
	before           *term.State
	screen           chan byte
	seen             strings.Builder
}

func startLogin(t *testing.T, dir string, args ...string) *login {
	l := &login{T: t, screen: make(chan byte, 1<<16)}
	var err error
	l.control, l.console, err = pty.Open()
	l.must(err)
	l.must(pty.Setsize(l.control, &pty.Winsize{Rows: 31, Cols: 101}))
	l.before = l.state()
	l.cmd = exec.CommandContext(t.Context(), "hrun", append([]string{"ssh", "-i", "hosts.yaml", "-T", "60"}, args...)...)
	l.cmd.Dir, l.cmd.Env = dir, append(os.Environ(), "HOME="+dir, "SSH_AUTH_SOCK=", "TERM=vt220", "SHELL=/bin/sh")
	l.cmd.Stdin, l.cmd.Stdout, l.cmd.Stderr = l.console, l.console, l.console
	l.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	l.must(l.cmd.Start())
	t.Cleanup(func() { _, _ = l.console.Close(), l.control.Close() })
	go func() {
		in := bufio.NewReader(l.control)
		for c, err := in.ReadByte(); err == nil; c, err = in.ReadByte() {
			l.screen <- c
		}
	}()
	return l
}

func (l *login) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func (l *login) state() *term.State {
	state, err := term.GetState(int(l.console.Fd()))
	l.must(err)
	return state
}

func (l *login) press(keys string) {
	_, err := l.control.WriteString(keys)
	l.must(err)
}

func (l *login) expect(text string) {
	l.Helper()
	from, late := l.seen.Len(), time.After(2*time.Minute)
	for !strings.HasSuffix(l.seen.String()[from:], text) {
		select {
		case c := <-l.screen:
			l.seen.WriteByte(c)
		case <-late:
			l.Fatalf("no %q in:\n%s", text, &l.seen)
		}
	}
}

// ends expects the exit status, and the terminal as it was.
func (l *login) ends(status int) {
	l.Helper()
	_ = l.cmd.Wait()
	if l.cmd.ProcessState.ExitCode() != status {
		l.Errorf("%v, want %d:\n%s", l.cmd.ProcessState, status, &l.seen)
	}
	if !reflect.DeepEqual(l.state(), l.before) {
		l.Error("the terminal was not restored")
	}
}

func TestLoginOnATerminal(t *testing.T) {
	testenv.NeedRoot(t)
	dir := t.TempDir()
	authority, err := newAuthority(dir)
	if err != nil {
		t.Fatal(err)
	}
	inventory := strings.ReplaceAll(fmt.Sprintf(loginInventory, listen(t, authority), listen(t, authority)), "DIR", dir)
	for name, text := range map[string]string{"hosts.yaml": inventory, "sudo": askingSudo, "docker": fakeDocker} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, host := range []string{"node", "here", "box"} {
		t.Run("shell on "+host, func(t *testing.T) {
			l := startLogin(t, dir, host)
			l.expect("# ")
			l.press("echo $TERM $(stty size) $((1+1))\r")
			l.expect("vt220 31 101 2\r\n")
			if reflect.DeepEqual(l.state(), l.before) {
				t.Error("the terminal is not raw")
			}
			l.must(pty.Setsize(l.control, &pty.Winsize{Rows: 40, Cols: 120}))
			l.press(`until [ "$(stty size)" = "40 120" ]; do sleep 0.1; done; sh -c 'echo resized$((1+1)); exec sleep 600'` + "\r")
			l.expect("resized2")
			l.press("\x03") // interrupts sleep, not hrun
			l.expect("# ")
			l.press("exit 9\r")
			l.ends(9)
		})
	}
	const waits = `echo "it's ready"; exec cat`
	for name, c := range map[string]struct {
		script string
		end    func(*login)
		status int
	}{
		"escape": {end: func(l *login) {
			l.press("~~a~.\r")
			l.expect("~a~.\r\n~a~.\r\n")
			l.press("~.")
			l.expect("disconnected")
		}, status: 255},
		"Ctrl-D":  {end: func(l *login) { l.press("\x04") }},
		"SIGTERM": {end: func(l *login) { l.must(l.cmd.Process.Signal(syscall.SIGTERM)) }, status: 143},
		"SIGQUIT": {end: func(l *login) { l.must(l.cmd.Process.Signal(syscall.SIGQUIT)) }, status: 255},
		"lost": { // the script kills its own sshd
			script: `echo "it's ready"; read -r x; grep -q ^sshd /proc/$PPID/comm && kill -9 $PPID`,
			end:    func(l *login) { l.press("\r"); l.expect("hrun: node: ") }, status: 255,
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := startLogin(t, dir, "node", "-t", cmp.Or(c.script, waits))
			l.expect("it's ready\r\n")
			c.end(l)
			l.ends(c.status)
		})
	}
	t.Run("a job in the background keeps the terminal", func(t *testing.T) {
		l := startLogin(t, dir, "here", "-t", `trap '' HUP; cat <&1 & echo bye; exit 3`)
		l.expect("bye")
		l.ends(3)
	})
	for method, flags := range map[string]string{"sudo": "-H", "su": "--shell=/bin/sh"} {
		t.Run(method, func(t *testing.T) {
			args := []string{"node", "--become-method", method, "--become-user", "nobody", "-e", "ansible_become_flags=" + flags}
			const who = `[ -t 0 ] && echo "I am $(id -un)"`
			l := startLogin(t, dir, append(args, "-t", who)...)
			l.expect("I am nobody")
			l.ends(0)
			if method == "su" { // it starts a login shell differently
				l = startLogin(t, dir, args...)
				l.expect("$ ")
				l.press(who + "; exit\r")
				l.expect("I am nobody")
				l.ends(0)
			}
		})
	}
	for password, status := range map[string]int{"right one": 0, "wrong one": 255, "": 0} {
		t.Run("password "+password, func(t *testing.T) {
			l := startLogin(t, dir, "node", "--become-user", "app", "-e", fmt.Sprintf(`{"ansible_become_exe": "%s/sudo", "ansible_become_password": %q}`, dir, password), "-t", "echo done")
			if password == "" {
				l.expect("Password? ")
				l.press("right one\r")
			}
			l.expect(map[int]string{0: "done", 255: "cannot become app: the password is wrong"}[status])
			l.ends(status)
			if strings.Contains(l.seen.String(), " one") || strings.Contains(l.seen.String(), "hrun-") {
				t.Errorf("the screen shows:\n%s", &l.seen)
			}
		})
	}
}
