package sshx_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/pool"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
)

// writeLines writes a file, with " / " for a line break.
func writeLines(t *testing.T, file, text string) string {
	t.Helper()
	if err := os.WriteFile(file, []byte(strings.ReplaceAll(text, " / ", "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// The options of stock configurations.
const (
	debianConfig = "Include /nonexistent/*.conf / Host * / SendEnv LANG LC_* COLORTERM NO_COLOR / HashKnownHosts yes / GSSAPIAuthentication yes / " +
		"Host unix/* vsock/* / ProxyCommand /usr/lib/systemd/systemd-ssh-proxy %h %p / ProxyUseFdpass yes / CheckHostIP no"
	macOSConfig = "Host * / SendEnv LANG LC_* / UseKeychain yes / AddKeysToAgent yes / XAuthLocation /opt/X11/bin/xauth"
	rhelConfig  = "Match final all / Ciphers aes256-gcm@openssh.com,aes256-ctr / MACs hmac-sha2-256-etm@openssh.com,umac-128@openssh.com / " +
		"GSSAPIKexAlgorithms gss-curve25519-sha256- / KexAlgorithms curve25519-sha256,diffie-hellman-group18-sha512 / " +
		"HostKeyAlgorithms ecdsa-sha2-nistp256,sk-ssh-ed25519@openssh.com,ssh-ed25519 / PubkeyAcceptedAlgorithms ssh-ed25519,rsa-sha2-256 / " +
		"HostbasedAcceptedAlgorithms ssh-ed25519 / CASignatureAlgorithms ssh-ed25519 / RequiredRSASize 2048 / GSSAPIAuthentication yes / ForwardX11Trusted yes"
)

// TestLoginsWithConfig logs in to the real sshd. The control node reaches it as web:22,
// web.test:2222 and gate:22; only a bastion or a command reaches it at its real address.
func TestLoginsWithConfig(t *testing.T) {
	w := newWorld(t)
	hostKey, hostPublic := newKeyFile(t)
	keygen(t, "-t", "ecdsa", "-N", "", "-f", hostKey+"-ecdsa")
	keygen(t, "-t", "rsa", "-b", "1024", "-N", "", "-f", hostKey+"-rsa")
	ca, caPublic := newKeyFile(t)
	keygen(t, "-s", ca, "-h", "-I", "host", "-n", "web", hostKey+".pub")
	d := newSSHD(t, hostKey, "HostKey "+hostKey+"-ecdsa", "HostKey "+hostKey+"-rsa", "HostCertificate "+hostKey+"-cert.pub",
		"AuthorizedKeysFile "+authorizedKeys(t, w.key), "TrustedUserCAKeys "+ca+".pub", "AcceptEnv WORD LC_NAME", "KexAlgorithms curve25519-sha256")
	signed, _ := newKeyFile(t)
	keygen(t, "-s", ca, "-I", "user", "-n", d.user, signed+".pub")
	port := fmt.Sprint(d.listen(t))
	for _, address := range []string{"web:22", "web.test:2222", "gate:22", "localhost:22"} {
		w.outside[address] = "127.0.0.1:" + port
	}
	t.Setenv("SHELL", "/bin/sh")
	t.Setenv("WORD", "sent")
	t.Setenv("LC_NAME", "C")
	t.Setenv("AGENT", newAgent(t, w.keyFile))
	self, _ := os.Executable()
	record := func(name string, key ssh.PublicKey) string {
		return writeLines(t, t.TempDir()+"/hosts", name+" "+string(ssh.MarshalAuthorizedKey(key)))
	}
	fill := strings.NewReplacer("$KEY", w.keyFile, "$OTHER", copyKey(t, signed), "$CERT", signed+"-cert.pub", "$ME", d.user, "$SELF", self,
		"$RIGHT", record("web", hostPublic), "$WRONG", record("web", w.key), "$CA", record("@cert-authority *", caPublic),
		"$HOSTKEY", hostKey+".pub", "$PUBLIC", authorizedKeys(t, w.key), "$REAL", "HostName 127.0.0.1 / Port "+port).Replace

	logins := 0
	// The outcome is the warnings, and then the error with its hint, or "in", what the shell
	// has got, and the names that were recorded.
	for _, c := range []struct{ config, vars, outcome string }{
		{debianConfig, "", `^in; \|1\|\S+$`},
		{macOSConfig, "", `^in; web$`},
		{"UserKnownHostsFile $RIGHT / " + rhelConfig, "", `^in;$`},

		{"Host web / HostName %h.test / Port 2222", "", `^in; \[web.test\]:2222$`},
		{"Host web / Port 1 / Host alias / HostName gate", "ansible_host=alias", `^in; gate$`},
		{`Match exec "test %h = web" user $ME / HostName gate`, "", `^in; gate$`},
		{"User no-one", "", `offered to user no-one.*User \(\S*config:1\)`},
		{"User no-one / Port 1", "ansible_user=$ME ansible_port=22", `^in; web$`},
		{"Host web / HostName wrong / Port 2222", "ansible_ssh_args=-oHostName=web.test", `^in; \[web.test\]:2222$`},
		{"RemoteForward 1 a:1", "", `^\S*config:1: RemoteForward: .* ignores it; .*=system; in; web$`},
		{"", "ansible_ssh_args=-oRemoteCommand=x", `^hosts.ini:1: ansible_ssh_args: RemoteCommand: .* ignores it; .*=system; in; web$`},
		{`RefuseConnection "use db"`, "", `config:1: RefuseConnection: use db`},

		{"IdentityFile /nonexistent / IdentityFile $OTHER / IdentityFile $KEY", "", `^in; web$`},
		{"IdentityFile $OTHER / IdentityAgent $AGENT", "", `^in; web$`},
		{"IdentityFile $OTHER / IdentityAgent $AGENT / IdentitiesOnly yes", "", `unable to authenticate`},
		{"IdentityFile $OTHER / IdentityAgent $AGENT / IdentitiesOnly yes", "ansible_ssh_args=-oIdentitiesOnly=no", `^in; web$`},
		{"IdentityFile $PUBLIC / IdentityAgent ${AGENT} / IdentitiesOnly yes", "", `^in; web$`},
		{"IdentityFile $PUBLIC", "", `can be used only through the agent`},
		{"IdentityFile $OTHER / CertificateFile $CERT", "", `^in; web$`},
		{"IdentityFile $OTHER", "ansible_ssh_args=-oCertificateFile=$CERT", `^in; web$`},
		{"PreferredAuthentications gssapi-with-mic", "", `config:1: PreferredAuthentications: no way to log in`},
		{"PubkeyAuthentication no", "", `config:1: PubkeyAuthentication: no way to log in`},
		{"PubkeyAuthentication no / IdentityFile none", "ansible_private_key_file=$KEY", `^in; web$`},
		{"ForwardAgent ${AGENT}", "", `^in agent; web$`},
		{"ForwardAgent yes / IdentityAgent $AGENT", "ansible_ssh_args=-a", `^in; web$`},
		{"SendEnv W*", "", `^in sent; web$`},
		{"SetEnv WORD=set", "", `^in set; web$`},
		{"KexAlgorithms ecdh-sha2-nistp256", "", `no common algorithm`},

		{"HostKeyAlias other", "", `^in; other$`},
		{`HostKeyAlias "a b"`, "", `not a valid name`},
		{"StrictHostKeyChecking yes", "", `compare the fingerprint`},
		{"StrictHostKeyChecking yes", "ansible_ssh_args=-oStrictHostKeyChecking=accept-new", `^in; web$`},
		{"StrictHostKeyChecking yes / GlobalKnownHostsFile $RIGHT", "", `^in;$`},
		{"StrictHostKeyChecking yes / KnownHostsCommand /bin/grep ^%H $RIGHT", "", `^in;$`},
		{"StrictHostKeyChecking yes / UserKnownHostsFile $CA / CASignatureAlgorithms ssh-ed25519", "", `^in;$`},
		{"StrictHostKeyChecking yes / UserKnownHostsFile $CA / CASignatureAlgorithms -ssh-ed25519", "", `compare the fingerprint`},
		{"UserKnownHostsFile ~/known $WRONG", "", `remove its old key`},
		{"StrictHostKeyChecking no / UserKnownHostsFile $WRONG / ForwardAgent $AGENT", "", `^in;$`},
		{"StrictHostKeyChecking no / UserKnownHostsFile $WRONG", "ansible_password=secret", `remove its old key`},
		{"StrictHostKeyChecking no / UserKnownHostsFile $WRONG", "ansible_become=1 ansible_become_password=secret", `remove its old key`},
		{"HostName localhost / NoHostAuthenticationForLocalhost yes", "", `^in;$`},
		{"RevokedHostKeys $HOSTKEY", "", `config:1: RevokedHostKeys: the host key is revoked`},
		{"HostKeyAlgorithms rsa-sha2-256 / RequiredRSASize 2048", "", `fewer than 2048 bits`},

		{"HostKeyAlias all / ProxyJump gate / Host web / $REAL", "", `^in; all$`},
		{"Host web / ProxyJump a,ssh://$ME@b / Host a / ProxyJump gate / HostKeyAlias a / Host b / ProxyJump unused / HostKeyAlias b / Host * !gate / $REAL", "", `^in; gate a b \[127\S+$`},
		{"Host web / ProxyCommand false / $REAL / Host a / HostName gate", "ansible_ssh_args=-Ja", `^in; gate \[127\S+$`},
		{"ProxyJump unused", "ansible_ssh_args=-oProxyJump=none", `^in; web$`},
		{"ProxyJump gate", "ansible_ssh_args=-oStrictHostKeyChecking=yes", `gate.*compare the fingerprint`},
		{"Host web / ProxyJump a / Host a / ProxyJump web", "", `config:4: ProxyJump: the bastions form a loop: web via a via web`},
		{"ProxyJump x%h", "", `does not end`},
		{"$REAL / ProxyCommand sh -c 'kill -INT $$; exec socat - TCP:%h:%p'", "", `^in; \[127\S+$`},
		{"$REAL / ProxyJump unused", `ansible_ssh_args='-o "ProxyCommand socat - TCP:%h:%p"'`, `^in; \[127\S+$`},
		{"$REAL / Host web / ProxyCommand ssh -F ~/config -oStrictHostKeyChecking=no -W %h:%p a / Host a / HostKeyAlias a", "", `^in; a \[127\S+$`},
		{"$REAL / ProxyUseFdpass yes / ProxyCommand env PASS_SOCKET=%h:%p $SELF", "", `^in; \[127\S+$`},
		{"ProxyCommand sh -c 'echo token expired >&2; exit 3'", "", `ProxyCommand: exit status 3: token expired`},
		{"ProxyCommand sleep 600 / ConnectTimeout 1", "", `config:2: ConnectTimeout: no answer within 1s`},
		{"ProxyCommand true %h", "ansible_host=a;b", `config:1: ProxyCommand: cannot use "a;b" for %h`},
	} {
		home := t.TempDir()
		t.Setenv("HOME", home)
		config := c.config + " / Host * / GlobalKnownHostsFile none / UserKnownHostsFile ${HOME}/known"
		if !strings.Contains(config, "IdentityFile") {
			config += " / IdentityFile $KEY"
		}
		inv, err := inventory.Sources{}.Parse("hosts.ini", []byte("web "+fill(c.vars)))
		if err != nil {
			t.Fatal(err)
		}
		outcome := ""
		dialer := &sshx.Dialer{
			Config:    &sshx.Config{File: writeLines(t, home+"/config", fill(config))},
			Inventory: inv.Bastion, DialNetwork: w.dialer.DialNetwork, Warn: func(warning string) { outcome += warning + "; " },
		}
		dialer.Prepare(t.Context(), inv.Hosts()...)
		if out, err := runOn(t, dialer, inv.Hosts()[0], "echo in $WORD $LC_NAME ${SSH_AUTH_SOCK:+agent}"); err != nil {
			outcome += err.Error() + "; " + unreachable(t, err).Hint
		} else {
			logins++
			outcome += out + ";"
			known, _ := os.ReadFile(home + "/known")
			for line := range strings.Lines(string(known)) {
				outcome += " " + strings.Fields(line)[0]
			}
		}
		if !regexp.MustCompile(c.outcome).MatchString(outcome) {
			t.Errorf("%s [%s]:\n got %s\nwant %s", c.config, c.vars, outcome, c.outcome)
		}
	}
	t.Logf("%d logins", logins)
}

func runOn(t *testing.T, d transport.Dialer, h inventory.Host, script string) (string, error) {
	conn, err := d.Dial(t.Context(), h)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	shell, err := conn.Shell(t.Context())
	if err != nil {
		return "", err
	}
	defer shell.Close()
	_, _ = io.WriteString(shell.Stdin, script+"\n")
	_ = shell.Stdin.Close()
	out, _ := io.ReadAll(shell.Stdout)
	return strings.TrimSpace(string(out)), shell.Wait()
}

// TestMain also serves as a command for ProxyUseFdpass.
func TestMain(m *testing.M) {
	address := os.Getenv("PASS_SOCKET")
	if address == "" {
		os.Exit(m.Run())
	}
	conn, err := net.Dial("tcp", address)
	if err != nil {
		panic(err)
	}
	f, _ := conn.(*net.TCPConn).File()
	defer f.Close()
	if err := syscall.Sendmsg(1, []byte{0}, syscall.UnixRights(int(f.Fd())), nil, 0); err != nil {
		panic(err)
	}
}

func (w *world) configure(t *testing.T, text string) {
	t.Helper()
	w.dialer = &sshx.Dialer{
		Inventory: w.dialer.Inventory, DialNetwork: w.dialer.DialNetwork,
		Config: &sshx.Config{File: writeLines(t, w.keyFile+".config", text)},
	}
}

func (s *server) logins() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.accepted
}

func TestHashedNamesAreFoundAgain(t *testing.T) {
	testenv.NeedPrograms(t, "ssh-keygen")
	w := newWorld(t)
	w.configure(t, "HashKnownHosts yes")
	for _, name := range []string{"a", "b"} {
		w.outside[name+":22"] = newServer(t, nil).address
		w.reaches(t, w.host(name))
		if err := exec.Command("ssh-keygen", "-F", name, "-f", w.knownHosts).Run(); err != nil {
			t.Errorf("ssh-keygen -F %s: %v", name, err)
		}
	}
	w.configure(t, "StrictHostKeyChecking yes")
	w.reaches(t, w.host("b"))
	w.outside["a:22"] = w.outside["b:22"]
	w.fails(t, w.host("a"))
}

func TestPoolFollowsTheConfig(t *testing.T) {
	w := newWorld(t)
	s := newServer(t, nil)
	w.outside["web:1"], w.outside["web:2"] = s.address, s.address
	var p pool.Pool
	defer p.Close()
	for _, port := range []int{1, 1, 2} {
		w.configure(t, fmt.Sprint("Port ", port))
		_, err := runOn(t, p.Dialer(transport.ByKind{inventory.SSH: w.dialer}, nil), w.host("web"), "true")
		if err != nil || s.logins() != port {
			t.Errorf("port %d: %d logins, %v", port, s.logins(), err)
		}
	}
}

func TestBastionsAreSharedOnlyIfTheirSettingsAgree(t *testing.T) {
	w := newWorld(t)
	node := newServer(t, nil)
	for _, site := range []string{"east", "west"} {
		gate := newServer(t, func(s *server) { s.names = func(string) string { return node.address } })
		w.outside[site+":22"] = gate.address
		file := writeLines(t, t.TempDir()+"/config", "ProxyJump gate / Host gate / IdentityFile "+w.keyFile+" / HostName "+site)
		for _, name := range []string{"1", "2"} {
			h := w.host(site + name)
			h.Connection.SSHConfig = file
			w.reaches(t, h)
		}
		if gate.logins() != 1 {
			t.Errorf("%s: %d logins", site, gate.logins())
		}
	}
}

func TestWhoReadsTheDefaultFiles(t *testing.T) {
	w := newWorld(t)
	dir := os.Getenv("HOME") + "/.ssh"
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	writeLines(t, dir+"/config", "Host * / RefuseConnection read")
	bastion, node, server := w.loopback("bastion", 1), w.host("node", "bastion"), w.host("server")
	node.Connection.Authority, node.Connection.KeyFiles = "ca", nil
	for _, c := range []struct {
		config *sshx.Config
		host   inventory.Host
		read   bool
	}{
		{&sshx.Config{}, server, true},
		{&sshx.Config{}, inventory.Host{Name: "forwarded", Connection: inventory.Connection{Address: "127.0.0.1"}}, true},
		{&sshx.Config{}, bastion, false},
		{&sshx.Config{}, node, false},
		{&sshx.Config{File: "none"}, server, false},
		{&sshx.Config{NoDefaults: true}, server, false},
		{nil, server, false},
	} {
		d := sshx.Dialer{Config: c.config, Inventory: w.dialer.Inventory}
		if key := d.Route(t.Context(), c.host).Key; strings.Contains(key, "RefuseConnection") != c.read {
			t.Errorf("%s with %v: %s", c.host.Name, c.config, key)
		}
	}
}

func TestNetworkOptions(t *testing.T) {
	w := newWorld(t)
	w.configure(t, "AddressFamily inet6 / ConnectionAttempts 2 / ConnectTimeout 30")
	var networks []string
	w.dialer.DialNetwork = func(_ context.Context, network, _ string) (net.Conn, error) {
		networks = append(networks, network)
		return nil, syscall.ECONNREFUSED
	}
	w.fails(t, w.host("web"))
	if extra := w.dialer.Route(t.Context(), w.host("web")).Timeout; extra != 61*time.Second || fmt.Sprint(networks) != "[tcp6 tcp6]" {
		t.Errorf("dialled %v, with %s of extra time", networks, extra)
	}

	sources := make(chan string, 1)
	_, port, _ := net.SplitHostPort(newServer(t, func(s *server) {
		s.deaf = true
		s.config.BannerCallback = func(c ssh.ConnMetadata) string { sources <- c.RemoteAddr().String(); return "" }
	}).address)
	w.dialer.DialNetwork = nil
	w.configure(t, "HostName 127.0.0.1 / BindAddress 127.0.0.2 / ServerAliveInterval 1 / ServerAliveCountMax 1 / Port "+port)
	conn, err := w.dial(t, w.host("web"))
	if err != nil {
		t.Fatal(err)
	}
	shell, err := conn.Shell(t.Context())
	if err == nil {
		err = shell.Wait()
	}
	if source := <-sources; !strings.HasPrefix(source, "127.0.0.2:") || !strings.Contains(fmt.Sprint(err), "no response from the host for 1s") {
		t.Errorf("from %s: %v", source, err)
	}
}

func TestRefusedLoginIsNotABootingHost(t *testing.T) {
	for banner, refused := range map[string]bool{"Welcome": true, "System is booting up. See pam_nologin(8)": false} {
		w := newWorld(t)
		w.key = newSigner(t).PublicKey()
		w.outside["gate:22"] = newServer(t, func(s *server) {
			w.authorize(s)
			s.config.BannerCallback = func(ssh.ConnMetadata) string { return banner }
		}).address
		if err := w.fails(t, w.host("web", w.host("gate").Name)); errors.Is(err, transport.ErrLoginRefused) != refused {
			t.Errorf("%s: %v", banner, err)
		}
	}
}
