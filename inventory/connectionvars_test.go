package inventory

import (
	"net/netip"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/hrun-dev/hrun/internal/value"
)

// TestConnect puts variables as they stand in an INI file next to what comes
// of them.
func TestConnect(t *testing.T) {
	t.Setenv("HOME", "/home/me")
	for vars, want := range map[string]Connection{
		``: {},
		`ansible_host=10.0.0.1 ansible_port=2222 ansible_user=admin ansible_password=geheim`: {Address: "10.0.0.1", Port: 2222, User: "admin", Password: "geheim"},
		`ansible_ssh_host=h ansible_ssh_port=22 ansible_ssh_user=u ansible_ssh_pass=p`:       {Address: "h", Port: 22, User: "u", Password: "p"},
		`ansible_user=now ansible_ssh_user=before`:                                           {User: "before"},
		`ansible_port=22.0`:                       {Port: 22},
		`ansible_become=1`:                        {Become: Become{Enabled: true}},
		`ansible_become=y`:                        {Become: Become{Enabled: true}},
		`ansible_become=T`:                        {Become: Become{Enabled: true}},
		`ansible_become=0`:                        {},
		`ansible_become=n`:                        {},
		`ansible_host=me@h`:                       {Address: "h", User: "me"},
		`ansible_host=me@h ansible_user=other`:    {Address: "h", User: "other"},
		`ansible_user=None`:                       {},
		`ansible_password=0123`:                   {Password: "0123"},
		`ansible_connection=local hrun_via=other`: {Kind: Local},
		`ansible_connection=smart`:                {},
		`ansible_connection=ansible.builtin.ssh`:  {},
		`ansible_connection=paramiko`:             {},
		`ansible_connection=paramiko_ssh ansible_user=u ansible_paramiko_user=p ansible_paramiko_pass=s`: {User: "p", Password: "s"},
		`ansible_user=u ansible_paramiko_user=p`:                                                         {User: "u"},

		`ansible_become=yes ansible_become_user=app ansible_become_password=p`:     {Become: Become{Enabled: true, User: "app", Password: "p"}},
		`ansible_become=True ansible_become_method=sudo ansible_become_pass=p`:     {Become: Become{Enabled: true, Password: "p"}},
		`ansible_sudo=true ansible_sudo_user=app ansible_sudo_pass=p`:              {Become: Become{Enabled: true, User: "app", Password: "p"}},
		`ansible_become=False ansible_become_method=ansible.builtin.sudo`:          {},
		`ansible_ssh_private_key_file=keys/id`:                                     {KeyFiles: []string{"/inv/keys/id"}},
		`ansible_ssh_private_key_file=~/.ssh/id`:                                   {KeyFiles: []string{"/home/me/.ssh/id"}},
		`ansible_private_key_file=/id ansible_ssh_common_args='-i b -i c'`:         {KeyFiles: []string{"/id", "/inv/b", "/inv/c"}},
		`ansible_host_key_checking=False`:                                          {HostKeys: Off},
		`ansible_ssh_common_args="-o StrictHostKeyChecking=no"`:                    {HostKeys: Off},
		`ansible_ssh_common_args="-oStrictHostKeyChecking=yes"`:                    {HostKeys: Strict},
		`ansible_ssh_common_args='-o "StrictHostKeyChecking accept-new"'`:          {TrustNew: true},
		`ansible_ssh_common_args='-o UserKnownHostsFile=kh'`:                       {KnownHosts: []string{"/inv/kh"}},
		`ansible_ssh_common_args='-o UserKnownHostsFile="~/kh /dev/null"'`:         {KnownHosts: []string{"/home/me/kh", "/dev/null"}},
		`ansible_ssh_common_args='-J jump'`:                                        {Via: []string{"jump"}},
		`ansible_ssh_common_args='-Jme@jump:2222,ssh://[fe80::1]:22'`:              {Via: []string{"me@jump:2222", "[fe80::1]:22"}},
		`ansible_ssh_extra_args='-o ProxyJump=jump -C -vv -o ControlMaster=no'`:    {Via: []string{"jump"}},
		`ansible_ssh_common_args='-J a' ansible_ssh_extra_args='-J b'`:             {Via: []string{"a"}},
		`ansible_ssh_common_args='-J a' hrun_via=other`:                            {Via: []string{"other"}},
		`ansible_ssh_common_args='-J a -J b -p 1 -l first -l second'`:              {Via: []string{"a"}, Port: 1, User: "first"},
		`ansible_ssh_common_args='-p 1 -l them -o HostName=h' ansible_user=me`:     {Alias: "host", Port: 1, User: "me", Address: "h"},
		`ansible_ssh_common_args='-o ProxyCommand="ssh -W %h:%p -q me@jump"'`:      {Via: []string{"me@jump"}},
		`ansible_ssh_common_args='-o ProxyCommand="ssh -p 2 -l me jump -W %h:%p"'`: {Via: []string{"me@jump:2"}},
		`ansible_ssh_common_args='-o ProxyCommand="ssh -J a -W [%h]:%p b"'`:        {Via: []string{"a", "b"}},
		`ansible_ssh_common_args='-o ProxyJump=none'`:                              {SSHOptions: []SSHOption{{Name: "ProxyJump", Value: "none"}}},
		`ansible_ssh_common_args='-o ProxyCommand=none'`:                           {SSHOptions: []SSHOption{{Name: "ProxyCommand", Value: "none"}}},
		`ansible_ssh_args='-J a' ansible_ssh_common_args='-J b'`:                   {Via: []string{"a"}},

		// On Ansible's command line ansible_ssh_args comes first, the variables
		// next, the other arguments last.
		`ansible_user=me ansible_port=1 ansible_ssh_args='-o User=them -o Port=3'`:                      {User: "them", Port: 3},
		`ansible_user=me ansible_port=1 ansible_ssh_extra_args='-o User=them -o Port=3'`:                {User: "me", Port: 1},
		`ansible_host_key_checking=false ansible_ssh_args='-o StrictHostKeyChecking=yes'`:               {HostKeys: Strict},
		`ansible_host_key_checking=false ansible_ssh_common_args='-o StrictHostKeyChecking=yes'`:        {HostKeys: Off},
		`ansible_private_key_file=/id ansible_ssh_args='-i b' ansible_ssh_common_args='-i c'`:           {KeyFiles: []string{"/inv/b", "/id", "/inv/c"}},
		`ansible_host=10.0.0.1 ansible_ssh_common_args='-o HostName=%h.example'`:                        {Alias: "10.0.0.1", Address: "10.0.0.1.example"},
		`ansible_user=me ansible_port=1 ansible_host=h ansible_ssh_common_args='-i %d/%r-%h-%p-%n-%%h'`: {User: "me", Port: 1, Address: "h", KeyFiles: []string{"/home/me/me-h-1-host-%h"}},

		`ansible_ssh_common_args='-o UserKnownHostsFile=none'`:                               {KnownHosts: []string{"/dev/null"}},
		`ansible_ssh_common_args='-o UserKnownHostsFile=${HOME}/%h'`:                         {KnownHosts: []string{"/home/me/host"}},
		`ansible_ssh_common_args='-o GlobalKnownHostsFile=none -o HostKeyAlias=a'`:           {GlobalKnownHosts: []string{"/dev/null"}, HostKeyAlias: "a"},
		`ansible_ssh_common_args='-o IdentitiesOnly=yes -o IdentityAgent=none'`:              {IdentitiesOnly: true, Agent: "none"},
		`ansible_ssh_common_args='-o IdentityAgent=~/%n.sock'`:                               {Agent: "/home/me/host.sock"},
		`ansible_ssh_common_args='-o IdentityAgent=$SOCKET'`:                                 {Agent: "$SOCKET"},
		`ansible_ssh_common_args='-o ForwardAgent=yes'`:                                      {ForwardAgent: true},
		`ansible_ssh_common_args='-qA'`:                                                      {ForwardAgent: true},
		`ansible_ssh_common_args='-a -A'`:                                                    {SSHOptions: []SSHOption{{Name: "ForwardAgent", Value: "no"}}},
		`ansible_ssh_common_args='-o Ciphers=a,b -m c -o KexAlgorithms=+d'`:                  {Algorithms: Algorithms{Ciphers: "a,b", MACs: "c", KeyExchanges: "+d"}},
		`ansible_ssh_args='-o HostKeyAlgorithms=+ssh-rsa -o PubkeyAcceptedKeyTypes=ssh-rsa'`: {Algorithms: Algorithms{HostKeys: "+ssh-rsa", PublicKeys: "ssh-rsa"}},
		`ansible_ssh_args='-o VerifyHostKeyDNS=no -o SendEnv=LANG -o RekeyLimit=1G -S none -F none -e none -o Tunnel=no -o ForwardX11Trusted=no -o ExitOnForwardFailure=yes -o PermitLocalCommand=no -o ClearAllForwardings=yes'`: {SSHConfig: "none", SSHOptions: []SSHOption{{Name: "VerifyHostKeyDNS", Value: "no"}, {Name: "SendEnv", Value: "LANG"}, {Name: "Tunnel", Value: "no"}}},

		`ansible_ssh_args='-F a -F b'`:                           {SSHConfig: "/inv/b"},
		`ansible_ssh_args='-o ProxyCommand="nc %h %p" -J a'`:     {SSHOptions: []SSHOption{{Name: "ProxyCommand", Value: "nc %h %p"}}},
		`ansible_ssh_args='-J a -o ProxyCommand="nc %h %p"'`:     {Via: []string{"a"}},
		`ansible_ssh_args='-o ProxyCommand="ssh -ik -W%h:%p b"'`: {SSHOptions: []SSHOption{{Name: "ProxyCommand", Value: "ssh -ik -W%h:%p b"}}},
		`ansible_ssh_args='-o ProxyCommand="ssh -W%h:%p %r@b"'`:  {SSHOptions: []SSHOption{{Name: "ProxyCommand", Value: "ssh -W%h:%p %r@b"}}},
		`ansible_ssh_args='-o CertificateFile=%r.pub -4'`:        {SSHOptions: []SSHOption{{Name: "CertificateFile", Value: `"/inv/%r.pub"`}, {Name: "AddressFamily", Value: "inet"}}},
		`ansible_ssh_args='-o IgnoreUnknown=New* -o Newer=1'`:    {SSHOptions: []SSHOption{{Name: "IgnoreUnknown", Value: "New*"}}},
		`ansible_ssh_args='-o UseKeychain=yes -L 1:a:1 -D 2'`:    {},
		`ansible_ssh_args='-A -a'`:                               {ForwardAgent: true},

		`ansible_private_key=k ansible_private_key_passphrase=p`: {PrivateKey: "k", Passphrase: "p"},
		`hrun_ssh_ca=ssh-ca`:                           {Authority: "ssh-ca"},
		`hrun_ssh_ca=new-ca,ssh-ca`:                    {Authority: "new-ca", Trusted: []string{"ssh-ca"}},
		`hrun_ssh_ca="['new-ca', 'ssh-ca']"`:           {Authority: "new-ca", Trusted: []string{"ssh-ca"}},
		`hrun_ssh_ca=`:                                 {},
		`hrun_via=None ansible_ssh_common_args='-J a'`: {Via: []string{"a"}},
		`hrun_via=other`:                               {Via: []string{"other"}},
		`hrun_via="['third', 'other']"`:                {Via: []string{"third", "other"}},
		`hrun_via=third,other`:                         {Via: []string{"third", "other"}},
		`hrun_via=behind`:                              {Via: []string{"third", "other", "behind"}},
		`hrun_via=third,host,other`:                    {Via: []string{"third"}},
		`hrun_via=`:                                    {},
		`hrun_via=host`:                                {},
	} {
		inv, err := readAt("/inv", "host "+vars+"\nother\nthird\nbehind hrun_via=third,other")
		if err != nil {
			t.Errorf("%s: %v", vars, err)
			continue
		}
		h, _ := inv.Host("host")
		if diff := cmp.Diff(want, h.Connection, cmpopts.EquateEmpty(), cmpopts.IgnoreFields(SSHOption{}, "Source")); diff != "" {
			t.Errorf("%s: -want +got:\n%s", vars, diff)
		}
	}
}

func readAt(base, text string) (*Inventory, error) {
	d := newDraft()
	d.readINI([]byte(text), value.Place{File: base + "/hosts", Base: base})
	return d.assemble(base)
}

func TestAddress(t *testing.T) {
	inv := loadText(t, "a hrun_address=192.168.4.11/27\nb")
	a, _ := inv.Host("a")
	b, _ := inv.Host("b")
	if a.Address != netip.MustParsePrefix("192.168.4.11/27") || b.Address.IsValid() {
		t.Errorf("%v, %v", a.Address, b.Address)
	}
}

// A bastion named for everyone is itself reached directly, in a chain through
// the bastions before it.
func TestViaForAll(t *testing.T) {
	inv := loadText(t, "outer\ninner\nnode\nhere ansible_connection=local\n[all:vars]\nhrun_via=outer,inner")
	want := map[string][]string{"outer": {}, "inner": {"outer"}, "node": {"outer", "inner"}, "here": nil}
	for name, via := range want {
		h, _ := inv.Host(name)
		if diff := cmp.Diff(via, h.Connection.Via, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s: -want +got:\n%s", name, diff)
		}
	}
}

// TestAuthority has the name come from a group, as other variables do, and off
// for one host; a bastion has its own.
func TestAuthority(t *testing.T) {
	inv, err := readAt("/inv", "[lab]\na\nb hrun_ssh_ca=\nc hrun_ssh_ca=other.ca_2\n[lab:vars]\nhrun_ssh_ca=ssh-ca\nhrun_via=busybox\n[outside]\nbusybox\n")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"a": "ssh-ca", "b": "", "c": "other.ca_2", "busybox": ""} {
		if h, _ := inv.Host(name); h.Connection.Authority != want {
			t.Errorf("%s: authority %q, want %q", name, h.Connection.Authority, want)
		}
	}
	for wrong, want := range map[string]string{
		`hrun_ssh_ca=../ca`:     `/inv/hosts:1: hrun_ssh_ca: "../ca" is not a valid secret name; use a word such as ssh-ca`,
		`hrun_ssh_ca="a b"`:     `/inv/hosts:1: hrun_ssh_ca: "a b" is not a valid secret name; use a word such as ssh-ca`,
		`hrun_ssh_ca=a,b,a`:     `/inv/hosts:1: hrun_ssh_ca: "a" is listed twice`,
		`hrun_ssh_ca="[['a']]"`: `/inv/hosts:1: hrun_ssh_ca: it is a list, not a single value`,
		`hrun_ssh_cs=ssh-ca`:    `/inv/hosts:1: unknown variable "hrun_ssh_cs" (did you mean "hrun_ssh_ca"?)`,
	} {
		if _, err := readAt("/inv", "host "+wrong); err == nil || err.Error() != want {
			t.Errorf("%s: %v\nwant %s", wrong, err, want)
		}
	}
}

// A relative path starts at the inventory, and falls back to the working directory, as in Ansible.
func TestRelativeFiles(t *testing.T) {
	base, here := t.TempDir(), t.TempDir()
	t.Chdir(here)
	for _, file := range []string{base + "/both", here + "/both", here + "/only"} {
		if err := os.WriteFile(file, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for vars, want := range map[string]Connection{
		`ansible_ssh_private_key_file=both`:                   {KeyFiles: []string{base + "/both"}},
		`ansible_ssh_private_key_file=only`:                   {KeyFiles: []string{here + "/only"}},
		`ansible_ssh_private_key_file=none`:                   {KeyFiles: []string{base + "/none"}},
		`ansible_ssh_common_args='-i only'`:                   {KeyFiles: []string{here + "/only"}},
		`ansible_ssh_common_args='-oUserKnownHostsFile=only'`: {KnownHosts: []string{base + "/only", here + "/only"}}, // new keys go to the first
		`ansible_ssh_common_args='-oUserKnownHostsFile=none'`: {KnownHosts: []string{"/dev/null"}},
		`ansible_ssh_common_args='-oUserKnownHostsFile=new'`:  {KnownHosts: []string{base + "/new"}},
	} {
		inv, err := readAt(base, "host "+vars)
		if err != nil {
			t.Errorf("%s: %v", vars, err)
			continue
		}
		h, _ := inv.Host("host")
		if diff := cmp.Diff(want, h.Connection, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s: -want +got:\n%s", vars, diff)
		}
	}
}

// ssh takes the user from the name that it is called with.
func TestUserInTheName(t *testing.T) {
	inv := loadText(t, "alice@web1\nbob@web2 ansible_user=carol\ndan@web3 ansible_host=192.0.2.3\nerin@here ansible_connection=local\n[web4]:2222\n[web[5:5]]:2222\n[2001:db8::[6:6]]:2222\n")
	for name, want := range map[string]Connection{
		"alice@web1":  {User: "alice", Address: "web1"},
		"bob@web2":    {User: "carol", Address: "web2"},
		"dan@web3":    {Address: "192.0.2.3"},
		"erin@here":   {Kind: Local},
		"web4":        {Port: 2222},
		"web5":        {Port: 2222},
		"2001:db8::6": {Port: 2222},
	} {
		h, _ := inv.Host(name)
		if diff := cmp.Diff(want, h.Connection, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s: -want +got:\n%s", name, diff)
		}
	}
}

// Machines behind one address are told apart by their ports.
func TestPortInTheNameOfAScript(t *testing.T) {
	path := filepath.Join(t.TempDir(), "inv")
	write(t, path, "#!/bin/sh\necho '{\"web\": [\"10.0.0.1:2200\", \"10.0.0.1:2222\"], \"_meta\": {\"hostvars\": {\"10.0.0.1:2200\": {}, \"10.0.0.1:2222\": {\"ansible_port\": 22}}}}'\n")
	inv, err := Load(path)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []Connection{{Address: "10.0.0.1", Port: 2200}, {Address: "10.0.0.1", Port: 22}} {
		if diff := cmp.Diff(want, inv.Hosts()[i].Connection, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s: -want +got:\n%s", inv.Hosts()[i].Name, diff)
		}
	}
}
