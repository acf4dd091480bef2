package cloudinit_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes/cloudinit"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// What both of the reference's machines are told about packages.
const (
	sourcesList = "deb http://deb.example.org/debian/ $RELEASE main\ndeb http://deb.example.org/debian-security $RELEASE-security main\n"
	aptConf     = "APT {\n  Get {\n    Assume-Yes \"true\";\n    Fix-Broken \"true\";\n  };\n};\n"
)

// common is what the reference's machines have in common.
func common(name string, debian cloudinit.User) cloudinit.Config {
	return cloudinit.Config{
		Hostname: name, FQDN: name + ".kube.demo", Locale: "en_US.UTF-8", Timezone: "UTC",
		Users:        []cloudinit.User{debian, {Name: "root", LockPassword: cloudinit.On}},
		SSHPasswords: cloudinit.Off, KeepHostKeys: cloudinit.Off,
		PackageUpgrade: cloudinit.On,
		APT:            cloudinit.APT{SourcesList: sourcesList, Conf: aptConf},
		PowerState:     cloudinit.PowerState{Mode: "reboot", Timeout: 30 * time.Second},
	}
}

func debian(keys ...string) cloudinit.User {
	u := cloudinit.Administrator("debian", keys...)
	u.Gecos = "Debian User"
	return u
}

// hapx is a node of the reference's cluster.
func hapx() cloudinit.Config {
	c := common("hapx-node01", debian())
	c.WriteFiles = []cloudinit.File{
		{Path: "/etc/ssh/ca.pub", Mode: "0644", Content: "ssh-ed25519 AAAA ca@kube.demo\n"},
		{Path: "/etc/corosync/authkey", Mode: "0400", Content: "\xa1\xac\xb6\x00\xff"},
		{Path: "/etc/corosync/corosync.conf", Mode: "0644", Content: "totem {\n  version: 2\n}\n\nquorum {\n  two_node: 1\n}\n"},
		{Path: "/etc/haproxy/haproxy.cfg", Mode: "0644", Content: "global\n  log /dev/log\tlocal0\n  daemon\n"},
	}
	c.Run = []cloudinit.Command{
		cloudinit.Exec("systemctl", "stop", "haproxy", "pacemaker", "corosync"),
		cloudinit.Exec("systemctl", "disable", "haproxy", "pacemaker", "corosync"),
		cloudinit.Exec("curl", "-s", "https://agents.example.org/haproxy", "-o", "/usr/lib/ocf/resource.d/heartbeat/haproxy"),
		cloudinit.Exec("chmod", "0755", "/usr/lib/ocf/resource.d/heartbeat/haproxy"),
		cloudinit.Exec("systemctl", "restart", "pacemaker", "corosync"),
		cloudinit.Exec("systemctl", "enable", "pacemaker", "corosync"),
		cloudinit.Exec("chown", "-R", "debian:debian", "/home/debian"),
		cloudinit.Shell(`echo '\nTrustedUserCAKeys /etc/ssh/ca.pub' | tee -a /etc/ssh/sshd_config`),
	}
	c.Packages = []string{"pacemaker", "corosync", "crmsh", "haproxy", "curl"}
	c.EtcHosts = cloudinit.HostsManaged
	return c
}

// busybox is the reference's bastion.
func busybox() cloudinit.Config {
	c := common("busybox", debian("ssh-ed25519 AAAA operator"))
	c.WriteFiles = []cloudinit.File{
		{Path: "/run/.ssh/id_ed25519", Mode: "0600", Content: "-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n-----END OPENSSH PRIVATE KEY-----\n"},
		{Path: "/run/.ssh/id_ed25519.pub", Mode: "0644", Content: "ssh-ed25519 AAAA debian@kube.demo\n"},
		{Path: "/run/.ssh/id_ed25519-cert.pub", Mode: "0644", Content: "ssh-ed25519-cert-v01@openssh.com AAAA debian@kube.demo\n"},
	}
	c.APT.Sources = []cloudinit.APTSource{{
		Name:   "kubernetes.list",
		Source: "deb [signed-by=/etc/apt/keyrings/kubernetes-apt-keyring.gpg] https://pkgs.k8s.io/core:/stable:/v1.29/deb/ /",
	}}
	c.Packages = []string{"apt-transport-https", "software-properties-common", "ca-certificates", "gnupg2", "glusterfs-client", "dnsutils", "screen", "curl", "git"}
	c.Run = []cloudinit.Command{
		cloudinit.Shell("curl -s https://packages.example.org/apt-key.gpg | apt-key add -"),
		cloudinit.Exec("apt-get", "update"),
		cloudinit.Exec("apt-get", "install", "-y", "kubectl=1.15.6-00"),
		cloudinit.Exec("apt-mark", "hold", "kubectl"),
		cloudinit.Shell("mv -u /run/.ssh/* /home/debian/.ssh/."),
		cloudinit.Exec("chown", "-R", "debian:debian", "/home/debian"),
	}
	c.EtcHosts = cloudinit.HostsManaged
	return c
}

// everything is a config with every field set.
func everything() cloudinit.Config {
	c := hapx()
	c.EtcHosts, c.AllowRoot, c.AuthorizedKeys = cloudinit.HostsLocal, cloudinit.On, []string{"ssh-ed25519 AAAA a"}
	c.Users = append(c.Users, cloudinit.User{Name: cloudinit.DefaultUser}, cloudinit.User{
		Name: "eve", Gecos: "Eve", Groups: []string{"adm"}, PrimaryGroup: "users", Home: "/srv/eve", NoHome: true, Shell: "/bin/sh",
		UID: 1700, System: true, LockPassword: cloudinit.Off, Password: sh.NewSecret("$y$j9T$salt$hash"),
	})
	c.Groups = []cloudinit.Group{{Name: "ops"}, {Name: "admins", Members: []string{"root", "eve"}}}
	c.HostKeyTypes, c.HostKeys = []string{"ed25519"}, []cloudinit.HostKey{hostKey()}
	c.WriteFiles = append(c.WriteFiles, cloudinit.HostsFile(), cloudinit.File{
		Path: "/srv/a", Secret: sh.NewSecret("secret bytes"), Mode: "0600", Owner: "eve:eve", Append: true, Defer: true,
	})
	c.WriteFiles = append(c.WriteFiles, cloudinit.TrustedUserCA("ssh-ed25519 AAAA ca")...)
	c.Boot = []cloudinit.Command{cloudinit.Shell("echo: 'a' # b"), cloudinit.Exec("true")}
	c.APT.Preserve, c.APT.Proxy = cloudinit.Off, "http://127.0.0.1:3128"
	c.APT.Sources = []cloudinit.APTSource{{Name: "a.list", Source: "deb http://127.0.0.1/ a main", Key: "-----BEGIN\n", KeyID: "0123ABCD", KeyServer: "127.0.0.1"}}
	c.PackageUpdate, c.RebootForThem = cloudinit.On, cloudinit.Off
	c.FinalMessage = "up after $UPTIME s\n"
	c.PowerState.Delay, c.PowerState.Message, c.PowerState.Condition = 2*60e9, "going: down", cloudinit.Exec("test", "-e", "/x")
	return c
}

func TestInvalidDeprecatedFieldsAreRefused(t *testing.T) {
	for want, c := range map[string]cloudinit.Config{
		"a group has no name":                     {Groups: []cloudinit.Group{{}}},
		"a command is empty":                      {Run: []cloudinit.Command{{}}},
		"a command has both a line and arguments": {Boot: []cloudinit.Command{{Line: "a", Args: []string{"b"}}}},
		`the apt source "" is empty`:              {APT: cloudinit.APT{Sources: []cloudinit.APTSource{{Source: "a"}}}},
		`the apt source "a" is empty`:             {APT: cloudinit.APT{Sources: []cloudinit.APTSource{{Name: "a"}}}},
		`there are two apt sources "a"`:           {APT: cloudinit.APT{Sources: []cloudinit.APTSource{{Name: "a", Source: "b"}, {Name: "a", Source: "c"}}}},
	} {
		if _, err := c.Text(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error is %v, want one with %q", err, want)
		}
	}
}
