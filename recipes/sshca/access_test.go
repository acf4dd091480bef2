package sshca

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/internal/segmenttest"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/runner/transport/sshx"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// machine returns a host with an /etc/ssh of its own, and the address of its real
// sshd, which reads the configuration for each connection.
func machine(t *testing.T) (*taskstest.Host, string) {
	t.Helper()
	testenv.NeedPrograms(t, "/usr/sbin/sshd")
	node, _ := segmenttest.New(t, 0)
	node.Run(`mount -t tmpfs -o mode=755 tmpfs /etc/ssh
mkdir -m 755 /run/sshd
ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/key
printf '%s\n' 'HostKey /etc/ssh/key' 'AuthorizedKeysFile none' 'KexAlgorithms curve25519-sha256' >/etc/ssh/sshd_config`)
	h := node.Host("dash", map[string]string{"sshd": `exec /usr/sbin/sshd -h /etc/ssh/key "$@"`})
	return h, serve(t, append(node.Enter(), "/usr/sbin/sshd"))
}

// dial logs in as hrun does.
func dial(t *testing.T, at string, ca CA) error {
	dialer := sshx.Dialer{Authority: func(string) (ssh.Signer, error) { return ca.Signer(), nil }}
	conn, err := dialer.Dial(t.Context(), inventory.Host{Name: "node", Connection: inventory.Connection{
		Address: "127.0.0.1", Port: int(netip.MustParseAddrPort(at).Port()), User: "root", Authority: "ssh-ca", HostKeys: inventory.Off,
	}})
	if err != nil {
		return err
	}
	return conn.Close()
}

// One machine gets groups, changes them and loses them. hrun logs in after every
// change, because a run can end at any of them.
func TestGroupsLimitCertificates(t *testing.T) {
	t.Parallel()
	h, at := machine(t)
	ca, pair := login(t, "/x", nil).Authority, derived(t, "ann")
	for i, c := range []struct {
		groups            string
		accepted, refused []string
	}{
		{"", []string{"root"}, []string{"group:test:root"}},
		{"test, ops", []string{"group:test:root", "group:ops+test:root"}, []string{"root", "group:test:ann"}},
		{"production, ops", []string{"group:ops:root"}, []string{"group:test:root", "group:ops+test:root"}},
		{"", []string{"root"}, nil},
	} {
		inv := recipestest.Inventory(t, "all: {hosts: {node: {ansible_user: root, hrun_ssh_ca: ssh-ca, sshca_users: [ann], sshca_groups: ["+c.groups+"]}}}")
		for _, w := range recipestest.Build(t, inv, everywhere{Trust{CA: ca.PublicKey()}}).Stages[0].Hosts[0].Work {
			change, r := h.Apply(w.Task)
			if r.Err() != nil {
				t.Fatalf("groups [%s]: %s: %v", c.groups, w.Task, r.Err())
			}
			if i > 0 && !change.Empty() {
				if err := dial(t, at, ca); err != nil {
					t.Fatalf("groups [%s]: hrun is locked out after %s: %v", c.groups, w.Task, err)
				}
			}
		}
		for _, name := range slices.Concat(c.accepted, c.refused) {
			line, err := ca.Certify(Certificate{Key: pair.Public, Identity: "ann", Users: []string{name}, From: time.Now().Add(-time.Hour), Until: time.Now().Add(time.Hour)})
			if err != nil {
				t.Fatal(err)
			}
			if err := logIn(at, "root", pair, line); (err == nil) != slices.Contains(c.accepted, name) {
				t.Errorf("groups [%s]: login with %s: %v", c.groups, name, err)
			}
		}
	}
}

func TestGroupsNeedASuitableSSHD(t *testing.T) {
	t.Parallel()
	h, _ := machine(t)
	for _, c := range []struct {
		change sh.Script
		want   string
	}{
		{"chmod 775 /etc/ssh", "mode 0755 for /etc/ssh"},
		{"chmod 700 /etc/ssh", "mode 0755 for /etc/ssh"},
		{"echo AuthorizedPrincipalsFile /theirs >>/etc/ssh/sshd_config", "already has authorizedprincipalsfile /theirs"},
	} {
		if err := h.Run(c.change).Err(); err != nil {
			t.Fatal(err)
		}
		if _, err := h.Plan(principalsUsable()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error is %v, want %q", c.change, err, c.want)
		}
	}
}

func TestAccessErrors(t *testing.T) {
	for vars, want := range map[string]string{
		"sshca_groups: [a], ansible_user: ann":                                       "needs hrun_ssh_ca",
		"sshca_groups: [a], hrun_ssh_ca: ca":                                         "and ansible_user",
		"sshca_groups: [a+b], hrun_ssh_ca: ca, ansible_user: ann":                    `invalid name "a+b"`,
		"sshca_groups: [a], hrun_ssh_ca: ca, ansible_user: ann, sshca_users: [../x]": `invalid user name "../x"`,
	} {
		h, _ := recipestest.Inventory(t, "all: {hosts: {node: {"+vars+"}}}").Host("node")
		if _, err := AccessOf(h); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error is %v, want %q", vars, err, want)
		}
	}
}
