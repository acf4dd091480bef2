package systemssh

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv/porttest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/connect/newlogin"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/transporttest"
)

func TestConformance(t *testing.T) {
	for name, become := range map[string]inventory.Become{"as the login user": {}, "with a sudo password": {Enabled: true, User: "app", Password: "right"}} {
		t.Run(name, func(t *testing.T) {
			h := newSSHD(t).host
			h.Connection.Become = become
			h.Connection.TrustNew = true
			gone := hostAt(t, porttest.Reserve(t))
			silent := serve(t, func(c *net.TCPConn) { _, _ = io.Copy(io.Discard, c) })
			transporttest.Run(t, func(*testing.T) transporttest.Subject {
				return transporttest.Subject{Dialer: newDialer(), Host: h, Unreachable: &gone, Silent: &silent, NoUploads: true}
			})
		})
	}
}

func TestOnlyTheFirstLoginUsesAMasterConnection(t *testing.T) {
	s := newSSHD(t)
	dir, err := scriptDirectory()
	must(t, err)
	t.Cleanup(func() { script(t, dir, `ssh -F none -S master -O exit 127.0.0.1; rm -r "$PWD"`) })
	h := with(s.host, "ControlMaster=auto", "ControlPersist=300", "ControlPath="+dir+"/master")
	ctx := t.Context()
	expect := func(what string, logins int64) {
		t.Helper()
		if got := s.logins.Swap(0); got != logins {
			t.Errorf("%s: %d logins, want %d", what, got, logins)
		}
	}
	must(t, dial(t, newDialer(), h).Close())
	expect("the first run", 1)

	d := newDialer()
	first, second := dial(t, d, h), dial(t, d, h)
	master := connectionOf(ctx, t, first)
	expect("two accounts of the next run", 0)

	test, err := d.Dial(newlogin.Require(ctx), h)
	must(t, err)
	must(t, test.Close())
	expect("a test for a lockout", 1)

	if connectionOf(newlogin.Require(ctx), t, second) == master {
		t.Error("a renewed shell uses the master connection")
	}
	expect("a renewed login", 1)

	must(t, first.Close())
	if connectionOf(ctx, t, dial(t, d, h)) == master {
		t.Error("a reset connection uses the master connection")
	}
	dial(t, d, h)
	expect("two accounts after a reset", 1)

	pooled := newDialer()
	pooled.AlwaysNew = true
	dial(t, pooled, h)
	expect("a pool", 1)
}

func TestRefusedNewLoginIsReported(t *testing.T) {
	s, d := newSSHD(t), newDialer()
	dir, err := scriptDirectory()
	must(t, err)
	t.Cleanup(func() { script(t, dir, `ssh -F none -S master -O exit 127.0.0.1; rm -r "$PWD"`) })
	h := with(s.host, "ControlMaster=auto", "ControlPersist=300", "ControlPath="+dir+"/master")
	var warning error
	ctx := newlogin.WithWarning(t.Context(), func(cause error) { warning = cause })
	c := dial(t, d, h)
	script(t, s.dir, ": >key.pub")

	connectionOf(newlogin.Require(ctx), t, c)
	if !strings.Contains(fmt.Sprint(warning), "Permission denied") {
		t.Errorf("a renewed shell warns of %v", warning)
	}
	must(t, c.Close())
	for range 2 {
		if _, err := d.Dial(t.Context(), h); !errors.Is(err, transport.ErrLoginRefused) {
			t.Errorf("a reset connection: %v", err)
		}
	}
}

func TestProgramWithArgumentsIsLeftToOwnClient(t *testing.T) {
	spaced := t.TempDir() + "/my ssh"
	must(t, os.WriteFile(spaced, nil, 0o700))
	for program, want := range map[string]bool{"ssh -q": false, "wrapper ssh": false, spaced: true} {
		serves, why := newDialer().Serves(inventory.Host{Connection: inventory.Connection{SSHProgram: program}})
		if serves != want || (why == nil) != want {
			t.Errorf("%s: %t, %v", program, serves, why)
		}
	}
}

func TestEachBastionHasItsOwnKey(t *testing.T) {
	outer, inner, s := newSSHD(t), newSSHD(t), newSSHD(t)
	s.host.Connection.Via = []string{outer.host.Name, inner.host.Name}
	s.host.Connection.SSHProgram = "" // a bastion's is enough
	got := connectionOf(t.Context(), t, dial(t, newDialer(outer.host, inner.host), s.host))
	if !strings.HasSuffix(got, fmt.Sprint(" ", s.host.Connection.Port)) || outer.logins.Load() != 1 || inner.logins.Load() != 1 {
		t.Errorf("reached %s after %d and %d logins to the bastions", got, outer.logins.Load(), inner.logins.Load())
	}
}

func TestForwardedPortOutlastsShellsAndOtherLogins(t *testing.T) {
	service := serve(t, func(c *net.TCPConn) { _, _ = io.WriteString(c, "hello") })
	there := porttest.Address(t)
	h := with(newSSHD(t, "AddressFamily inet").host, fmt.Sprintf("RemoteForward=%s:127.0.0.1:%d", there, service.Connection.Port), "ExitOnForwardFailure=yes")
	d := newDialer()
	connectionOf(t.Context(), t, dial(t, d, h))
	test, err := d.Dial(newlogin.Require(t.Context()), h)
	must(t, err)
	must(t, test.Close())
	c, err := net.Dial("tcp", there)
	must(t, err)
	defer c.Close()
	if got, err := io.ReadAll(c); string(got) != "hello" {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestShellsLogInByThemselvesWithoutMultiplexing(t *testing.T) {
	s := newSSHD(t, "MaxSessions 1")
	connectionOf(t.Context(), t, dial(t, newDialer(), s.host))
	if s.logins.Load() != 2 {
		t.Errorf("%d logins", s.logins.Load())
	}
}

func TestLostConnectionIsNoExitStatus(t *testing.T) {
	s := newSSHD(t)
	c := dial(t, newDialer(), s.host)
	shell, err := c.Shell(t.Context())
	must(t, err)
	_, _ = io.WriteString(shell.Stdin, "echo\n")
	_, err = shell.Stdout.Read(make([]byte, 1))
	must(t, err)
	must(t, s.last.Load().CloseWrite())
	if err := shell.Wait(); err != errLost {
		t.Errorf("the shell ends with %v", err)
	}
	if _, err := c.Shell(t.Context()); err != errLost {
		t.Errorf("the next one starts with %v", err)
	}
}

func TestNewHostGetsNoSudoPassword(t *testing.T) {
	h, d := newSSHD(t).host, newDialer()
	root := h
	root.Connection.Become = inventory.Become{Enabled: true, User: "app", Password: "right"}
	_, err := d.Dial(t.Context(), root)
	if _, missing := os.Stat(h.Connection.KnownHosts[0]); !errors.As(err, new(*transport.UnknownHostError)) || missing == nil {
		t.Fatalf("got %v; known_hosts: %v", err, missing)
	}
	told := make(chan transport.NewHostKey, 1)
	c, err := d.Dial(transport.WithNewHostKeys(t.Context(), func(k transport.NewHostKey) { told <- k }), h)
	must(t, err)
	defer c.Close()
	if len(told) == 0 || !strings.HasPrefix((<-told).Fingerprint, "SHA256:") {
		t.Error("the new key was not reported")
	}
	if _, err := dial(t, d, root).Shell(t.Context()); !errors.As(err, new(*transport.UnknownHostError)) {
		t.Errorf("later in the same run: %v", err)
	}
	connectionOf(t.Context(), t, dial(t, newDialer(), root))
}

func TestRefusalsKeepTheirKind(t *testing.T) {
	s := newSSHD(t)
	refusesKey := func(what string, h inventory.Host) {
		t.Helper()
		if _, err := newDialer().Dial(t.Context(), h); !errors.As(err, new(*transport.HostKeyError)) {
			t.Errorf("%s: %v", what, err)
		}
	}
	careful := s.host
	careful.Connection.SSHConfig = s.dir + "/ask"
	script(t, s.dir, "echo StrictHostKeyChecking ask >ask; : >key.pub")
	refusesKey("a key that needs confirmation", careful)
	if _, err := newDialer().Dial(t.Context(), s.host); !errors.Is(err, transport.ErrLoginRefused) {
		t.Errorf("a user's key that is not authorized: %v", err)
	}
	script(t, s.dir, "rm key key.pub; ssh-keygen -q -t ecdsa -N '' -f key")
	refusesKey("a key that has changed", s.host)

	script(t, s.dir, "cp key user")
	lenient := with(s.host, "StrictHostKeyChecking=no")
	lenient.Connection.Become = inventory.Become{Enabled: true, User: "app", Password: "right"}
	if _, err := dial(t, newDialer(), lenient).Shell(t.Context()); !errors.As(err, new(*transport.HostKeyError)) {
		t.Errorf("sudo on a host whose changed key ssh tolerates: %v", err)
	}
}

func TestPassphraseIsAskedForUntilItIsRight(t *testing.T) {
	t.Setenv("SSH_ASKPASS", "")
	s, d := newSSHD(t), newDialer()
	script(t, s.dir, "ssh-keygen -q -p -a 1 -N phrase2 -f user")
	asked := 0
	d.User = &User{Ask: func(context.Context, string, bool) (string, error) {
		asked++
		return fmt.Sprint("phrase", asked), nil
	}}
	must(t, dial(t, d, s.host).Close())
	dial(t, d, s.host) // a third answer would be wrong
}

func TestNamesNeverBecomeOptionsOrCode(t *testing.T) {
	for _, name := range []string{"-V", "-oProxyCommand=true", "a;b", "$(true)", "a\nb", "a'b", "a -v", `a\`} {
		for _, c := range []inventory.Connection{{Address: name}, {Alias: name}, {Alias: "a", Address: name}, {User: name}, {Via: []string{name}}} {
			c.SSHProgram = "false"
			if _, err := newDialer().Dial(t.Context(), inventory.Host{Name: "a", Connection: c}); !strings.Contains(fmt.Sprint(err), "cannot be passed to ssh") {
				t.Errorf("%+v: %v", c, err)
			}
		}
	}
	for _, user := range []string{`CORP\ann`, "ann@corp.example", "ann lee", "web$"} {
		must(t, checkNames("fe80::1%eth0", inventory.Connection{User: user}))
	}
}

func TestOwnClientKeepsWhatOnlyItCanDo(t *testing.T) {
	for _, c := range []inventory.Connection{{}, {SSHProgram: "/nonexistent/ssh"}, {SSHProgram: "false", Authority: "ca"}, {SSHProgram: "false", PrivateKey: "key"}} {
		if serves, why := newDialer().Serves(inventory.Host{Connection: c}); serves || (why == nil) != (c.SSHProgram == "") {
			t.Errorf("%+v: %t, %v", c, serves, why)
		}
	}
}
