package agreementtest

import (
	"net/netip"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/alternatives"
	"github.com/hrun-dev/hrun/tasks/apt"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/cib"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/cron"
	"github.com/hrun-dev/hrun/tasks/expect"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/firewalld"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/hostname"
	"github.com/hrun-dev/hrun/tasks/hosts"
	"github.com/hrun-dev/hrun/tasks/kernel"
	"github.com/hrun-dev/hrun/tasks/locale"
	"github.com/hrun-dev/hrun/tasks/mount"
	"github.com/hrun-dev/hrun/tasks/mysql"
	"github.com/hrun-dev/hrun/tasks/network"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/openrc"
	"github.com/hrun-dev/hrun/tasks/openssh"
	"github.com/hrun-dev/hrun/tasks/openssl"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/pip"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/repository"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/sudo"
	"github.com/hrun-dev/hrun/tasks/sysctl"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/timezone"
	"github.com/hrun-dev/hrun/tasks/ufw"
	"github.com/hrun-dev/hrun/tasks/user"
)

// untried are the types that are not tried, and why.
var untried = map[string]string{
	"apt.Entry":          "a source that cannot be reached is found out by asking it",
	"packages.Refresh":   "a source that cannot be reached is found out by asking it",
	"apt.Pin":            "apt takes a pin for packages that there are not",
	"apt.Source":         "a source that cannot be reached is found out by asking it",
	"command.Exec":       "like the module, it leaves the directory and the program to the run",
	"debconf.Answers":    "debconf takes answers to questions that nobody asks",
	"debconf.Selection":  "debconf takes answers to questions that nobody asks",
	"guard.Guarded":      "what it does is up to the script that it is given",
	"guard.Undone":       "it takes back what a guard has done, and a host without one is as wanted",
	"outage.Answered":    "it waits for a measurement",
	"outage.Asking":      "it measures in the background, and has nothing to change",
	"outage.Holding":     "it measures in the background, and has nothing to change",
	"packages.Lists":     "a source that cannot be reached is found out by asking it",
	"packages.Upgraded":  "what it can upgrade it takes from the host",
	"reboot.Host":        "it would reboot this machine",
	"repository.APK":     "apk takes a repository that cannot be reached",
	"repository.APKKey":  "apk takes keys of repositories that there are not, and a missing directory is made",
	"repository.Module":  "only dnf has modules, and the host has apt",
	"repository.RPM":     "a repository that cannot be reached is found out by asking it",
	"repository.RPMKey":  "only rpm has such keys, and the host has dpkg",
	"selinux.Boolean":    "the host has no SELinux, and no state of it changes that",
	"selinux.Label":      "the host has no SELinux, and no state of it changes that",
	"selinux.Module":     "the host has no SELinux, and no state of it changes that",
	"selinux.Optional":   "does nothing without SELinux",
	"packages.Available": "installs nothing; TestAvailableWithApt covers a missing package",
	"selinux.Port":       "the host has no SELinux, and no state of it changes that",
	"wait.Until":         "what it waits for may come until then, which check cannot know",
}

// disagreeing are the tasks of impossible, by type and index, for which check plans what
// apply cannot do, and why that is so.
var disagreeing = map[string]string{
	"packages.Set 0":     "the lists of packages may be old: apply gets new ones before it looks for the name",
	"packages.Request 0": "the lists of packages may be old: apply gets new ones before it looks for the name",
}

// impossible returns tasks that cannot be done on the host, by type.
func impossible() map[string][]tasks.Task {
	const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGUFRSnZLkR7SrZt+9eRxYVpAXNJFTgOyIpUuqnNdzeE"
	const nobody = "missing:missing"
	address, elsewhere := netip.MustParseAddr("192.0.2.1"), netip.MustParsePrefix("198.51.100.0/24")
	return map[string][]tasks.Task{
		"archive.Extracted": {archive.Extracted{Source: "/srv/none.tar", Into: "/srv/new"}, archive.Extracted{Source: "/srv/a.tar", Into: "/srv/new", Owner: nobody}},
		"cib.Configuration": {cib.Configuration{Properties: cib.Values{"stonith-enabled": "no"}}},
		"command.Command":   {command.Command{Name: "a", Script: "true", Creates: "/srv/new", User: "missing"}, command.Command{Name: "b", Script: "true", Creates: "/srv/new", Directory: "/missing"}},
		"command.Read":      {command.Read{Name: "a", Script: "true", User: "missing"}, command.Read{Name: "b", Script: "true", Directory: "/missing"}},
		"command.Run":       {command.Run{Name: "a", Script: "true", User: "missing"}, command.Run{Name: "b", Script: "true", Directory: "/missing"}},
		"cron.Job":          {cron.Job{Name: "directory", Schedule: "@daily", Command: "true"}},
		"expect.That":       {expect.That{Condition: condition.Path{Path: "/srv/none"}}},
		"file.Absent":       {file.Absent{Path: "/srv/full"}},
		"file.Attributes":   {file.Attributes{Path: "/srv/file", Owner: nobody}, file.Attributes{Path: "/srv/none", Mode: 0o600}},
		"file.Block":        {file.Block{Path: "/srv/none", Name: "a"}, file.Block{Path: "/srv/none/a", Name: "a", Create: true}},
		"file.Content":      {file.Content{Path: "/srv/new", Owner: nobody}, file.Content{Path: "/srv/full"}, file.Content{Path: "/srv/none/a"}, file.Content{Path: "/srv/new", Verify: "false"}},
		"file.Directory":    {file.Directory{Path: "/srv/new", Owner: nobody}, file.Directory{Path: "/srv/file"}},
		"file.Download":     {file.Download{Path: "/srv/new", URL: "http://192.0.2.1/", SHA256: strings.Repeat("ab", 32), Owner: nobody}},
		"file.EditBlock":    {file.EditBlock{Path: "/srv/none", Body: "a"}, file.EditBlock{Path: "/srv/file/a", Body: "a", Create: true}},
		"file.EditINI":      {file.EditINI{Path: "/srv/full", Option: "a"}},
		"file.EditLine":     {file.EditLine{Path: "/srv/none", Line: "a"}, file.EditLine{Path: "/srv/file", Line: "a", Owner: nobody}},
		"file.EditText":     {file.EditText{Path: "/srv/file", Match: "text", Verify: "false"}},
		"file.Stat":         {file.Stat{Path: "/srv/file/a"}},
		"file.Line":         {file.Line{Path: "/srv/none", Line: "a"}, file.Line{Path: "/srv/file", Line: "a", After: "none"}},
		"file.Link":         {file.Link{Path: "/srv/file", Target: "a"}, file.Link{Path: "/srv/none/a", Target: "a"}},
		"file.Secret":       {file.Secret{Path: "/srv/new", Body: sh.NewSecret("secret"), Owner: nobody}},
		"file.Settings":     {file.Settings{Path: "/srv/ini", Settings: []file.Setting{{Key: "y", Value: "4"}}}},
		"file.Tree":         {file.Tree{Path: "/srv/full", Owner: nobody}, file.Tree{Path: "/srv/file"}},
		"file.Upload":       {file.Upload{Path: "/srv/new", Owner: nobody}},
		"git.Checkout":      {git.Checkout{URL: "file:///srv/none", Path: "/srv/new", Version: "main"}},
		"hostname.Name":     {hostname.Name{Name: "a", Path: "/srv/none/hostname"}, hostname.Name{Name: "a", Path: "/srv/full"}},
		"hosts.Entry": {
			hosts.Entry{Address: address, Names: []string{"a"}, Path: "/srv/none/hosts"}, hosts.Entry{Address: address, Names: []string{"a"}, Path: "/srv/full"},
			hosts.Entry{Address: address, Names: []string{"a"}, Path: "/srv/a.tar"},
		},
		"kernel.Blacklist": {kernel.Blacklist{Module: "ext4"}, kernel.Blacklist{Module: "none"}},
		"kernel.Module": {
			kernel.Module{Name: "none"}, kernel.Module{Name: "ext4"}, kernel.Module{Name: "ext4", Absent: true}, kernel.Module{Name: "loaded", Absent: true},
		},
		"kernel.Options":   {kernel.Options{Module: "a", Values: []string{"a=1"}}},
		"locale.Generated": {locale.Generated{}},
		"locale.System":    {locale.System{Lang: "xx_XX.UTF-8"}},
		"mount.Mount":      {mount.Mount{Source: "/srv/none", Path: "/mnt/none", Type: "ext4"}},
		"network.Address": {
			network.Address{Device: "none", Prefix: netip.MustParsePrefix("192.0.2.1/24")}, network.Address{Device: "lo", Prefix: netip.MustParsePrefix("fd00::1/64")},
		},
		"network.Route": {network.Route{To: elsewhere, Via: address}, network.Route{To: elsewhere, Device: "none"}, network.Route{To: elsewhere, Device: "lo"}},
		"nftables.Table": {
			nftables.Table{Name: "a", Rules: "nonsense"}, nftables.Table{Name: "a", Rules: "chain a { jump none; }"},
			nftables.Table{Name: "a", Rules: "chain a { type nat hook input priority 0; masquerade; }"},
		},
		"openrc.Service":         {openrc.Running("none")},
		"openssh.AuthorizedKeys": {openssh.AuthorizedKeys{User: "missing", Keys: []string{key}}},
		"openssh.KnownHost":      {openssh.KnownHost{User: "missing", Names: []string{"a"}, Keys: []string{key}}},
		"packages.Request":       {packages.Request{Names: []string{"none"}}},
		"service.Service":        {service.Service{Name: "none", State: service.Started}},
		"packages.Set":           {packages.Set{Names: []string{"none"}}},
		"sudo.Rules":             {sudo.Rules{Name: "a", Rules: []sudo.Rule{{Who: "anna", Commands: []string{"/bin/true"}}}}},
		"sysctl.Value":           {sysctl.Value{Key: "net.none", Value: "1"}},
		"systemd.Current":        {systemd.Current{Unit: "none", Files: []string{"/srv/file"}}},
		"systemd.DefaultTarget":  {systemd.DefaultTarget("none.target"), systemd.DefaultTarget("masked.target"), systemd.DefaultTarget("runlevel3.target")},
		"systemd.DropIn": {
			systemd.DropIn{Unit: "directory.service", Name: "a", Body: "[Service]\n"}, systemd.DropIn{Unit: "file.service", Name: "a", Body: "[Service]\n"},
		},
		"systemd.Timer": {
			systemd.Timer{Name: "directory", Command: "/bin/true", OnCalendar: []string{"daily"}}, systemd.Timer{Name: "own", OnCalendar: []string{"sometimes"}},
		},
		"systemd.Unit": {
			systemd.Running("none"), systemd.Running("masked"), systemd.Unit{Name: "unmet", State: systemd.Started}, systemd.Unit{Name: "unmet", Boot: systemd.Enabled},
			systemd.Unit{Name: "own", Mask: systemd.Masked}, systemd.Unit{Name: "second", Boot: systemd.Enabled}, systemd.Unit{Name: "refused", State: systemd.Started},
		},
		"systemd.UnitFile": {
			systemd.UnitFile{Name: "directory.service", Body: "[Service]\nExecStart=/bin/true\n"}, systemd.UnitFile{Name: "new.service", Body: "[Service]\nNone=1\n"},
		},

		"alternatives.Choice": {alternatives.Choice{Name: "a", Path: "/srv/none", Link: "/srv/new"}, alternatives.Choice{Name: "none", Path: "/srv/file"}},
		"file.Replace":        {file.Replace{Path: "/srv/none", Match: "a"}, file.Replace{Path: "/srv/file", Match: "text", Verify: "false"}},
		"openssl.Certificate": {openssl.Certificate{Path: "/srv/new", Key: "/srv/none", Names: []string{"a"}}, openssl.Certificate{Path: "/srv/new", Key: "/srv/file", Names: []string{"a"}}},
		"openssl.PrivateKey":  {openssl.PrivateKey{Path: "/srv/none/a"}, openssl.PrivateKey{Path: "/srv/new", Owner: nobody}},
		"pip.Packages":        {pip.Packages{Names: []string{"a"}, Python: "/srv/none"}},

		"apt.TrustedKey": {apt.TrustedKey{From: "/srv/none"}, apt.TrustedKey{From: "/srv/file"}, apt.TrustedKey{ID: "0123456789ABCDEF"}},
		"cron.Entry":     {cron.Entry{Name: "a", Command: "true", User: "missing"}, cron.Entry{Name: "a", Command: "true", User: "root", File: "directory"}},
		"file.FromURL": {
			file.FromURL{Path: "/srv/none/a", URL: "file:///srv/file"}, file.FromURL{Path: "/srv/new", URL: "file:///srv/file", Owner: nobody},
		},
		"file.Permissions": {
			file.Permissions{Path: "/srv/none", Mode: 0o600}, file.Permissions{Path: "/srv/full", Owner: nobody, Recursive: true},
			file.Permissions{Path: "/srv/file", Mode: 0o600, Recursive: true},
		},
		"user.Account":          {user.Account{Name: "new", UID: 1001}, user.Account{Name: "new", Group: "none"}, user.Account{Name: "anna", NoHome: true, KeyType: "ed25519"}},
		"kernel.Loaded":         {kernel.Loaded{Name: "none"}},
		"openssh.Authorization": {openssh.Authorization{User: "missing", Keys: key}, openssh.Authorization{User: "anna", Keys: key}},
		"repository.Entry":      {repository.Entry{ID: "a", Options: map[string]string{"name": "a", "baseurl": "file:///srv"}}},
		"sysctl.Entry":          {sysctl.Entry{Key: "net.none", Value: "1"}, sysctl.Entry{Key: "net.ipv4.ip_forward", Value: "1", File: "/srv/none/a"}},

		// The host runs none of these servers and firewalls.
		"firewalld.Setting":    {firewalld.Setting{Kind: firewalld.Port, Values: []string{"22/tcp"}}},
		"firewalld.Zone":       {firewalld.Zone{Name: "a"}},
		"mysql.Database":       {mysql.Database{Name: "a"}},
		"mysql.User":           {mysql.User{Name: "a"}},
		"postgresql.Database":  {postgresql.Database{Name: "a"}},
		"postgresql.Grant":     {postgresql.Grant{Roles: []string{"a"}, Privileges: []string{"SELECT"}, All: true}},
		"postgresql.Role":      {postgresql.Role{Name: "a"}},
		"postgresql.Statement": {postgresql.Statement{Name: "a", SQL: "SELECT 1", Unless: "SELECT 1"}},
		"ufw.Firewall":         {ufw.Firewall{Logging: "low"}},
		"ufw.Rule":             {ufw.Rule{Port: "22"}},

		"timezone.Zone": {timezone.Zone{Name: "Nowhere/None"}},
		"user.Group": {
			user.Group{Name: "new", GID: 1002}, user.Group{Name: "web", GID: 1001}, user.Group{Name: "ops", Absent: true},
		},
		"user.User": {
			user.User{Name: "new", UID: 1001}, user.User{Name: "new", Group: "none"}, user.User{Name: "new", Group: "4711"},
			user.User{Name: "new", Groups: user.In("none")}, user.User{Name: "anna", Home: "/srv/none/anna", CreateHome: true},
		},
	}
}
