package agreementtest

import (
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/apt"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/cron"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/hostname"
	"github.com/hrun-dev/hrun/tasks/hosts"
	"github.com/hrun-dev/hrun/tasks/mount"
	"github.com/hrun-dev/hrun/tasks/openssh"
	"github.com/hrun-dev/hrun/tasks/openssl"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/sysctl"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
	"github.com/hrun-dev/hrun/tasks/user"
)

// placeless are the types of tasks that change nothing at a path that they are given,
// by the reason.
var placeless = map[string]string{
	"has no path, or one in a directory of the system": `apt.Pin apt.Source cib.Configuration cron.Job debconf.Answers
		kernel.Blacklist kernel.Module kernel.Options locale.Generated locale.System network.Address network.Route
		nftables.Table openrc.Service packages.Available packages.Lists packages.Set packages.Upgraded reboot.Host repository.APK
		repository.APKKey repository.Module repository.RPM repository.RPMKey selinux.Boolean selinux.Port sudo.Rules
		sysctl.Value systemd.DefaultTarget systemd.DropIn systemd.Timer systemd.Unit systemd.UnitFile timezone.Zone user.Group
		firewalld.Setting firewalld.Zone mysql.Database mysql.User postgresql.Database postgresql.Grant postgresql.Role
		postgresql.Statement ufw.Firewall ufw.Rule apt.Entry packages.Refresh packages.Request service.Service
		debconf.Selection kernel.Loaded repository.Entry`,
	"leaves its paths to a program that follows links": "alternatives.Choice command.Exec pip.Packages",
	"only looks": "command.Read expect.That file.Stat outage.Answered outage.Asking outage.Holding systemd.Current wait.Until",
	"works as the user whose directory it is": "openssh.AuthorizedKeys openssh.KnownHost",
	"is made of a module's task; see TestPortedTasksRefuseLinks": `cron.Entry file.FromURL file.Permissions
		openssh.Authorization sysctl.Entry user.Account apt.TrustedKey`,
	"wraps another task":                 "selinux.Optional",
	"needs SELinux":                      "selinux.Module",
	"does what its script says":          "guard.Guarded guard.Undone",
	"needs SELinux, and is tested there": "selinux.Label",
}

// placed returns tasks that change something in a directory, by type. It holds the
// file "f", and the directory "full" with another one.
func placed(dir string) map[string][]tasks.Task {
	const owner = "anna:ops"
	address := netip.MustParseAddr("192.0.2.1")
	f, full, made := dir+"/f", dir+"/full", dir+"/new"
	return map[string][]tasks.Task{
		"archive.Extracted":   {archive.Extracted{Source: "/srv/a.tar", Into: made}},
		"command.Command":     {command.Command{Name: "a", Script: "touch new", Directory: dir, Creates: made}},
		"command.Run":         {command.Run{Name: "a", Script: "touch new", Directory: dir}},
		"file.Absent":         {file.Absent{Path: f}, file.Absent{Path: full, Recursive: true}},
		"file.Attributes":     {file.Attributes{Path: f, Owner: owner}, file.Attributes{Path: full, Owner: owner, Recursive: true}},
		"file.Block":          {file.Block{Path: f, Name: "a"}},
		"file.Content":        {file.Content{Path: made, Owner: owner}, file.Content{Path: f, Body: "text\n", Mode: 0o666}},
		"file.Directory":      {file.Directory{Path: made, Owner: owner}, file.Directory{Path: made + "/a/b", Parents: true}, file.Directory{Path: full, Mode: 0o777}},
		"file.Download":       {file.Download{Path: made, URL: "http://127.0.0.1/", SHA256: strings.Repeat("ab", 32)}},
		"file.Line":           {file.Line{Path: f, Line: "a"}},
		"file.Link":           {file.Link{Path: made, Target: "a"}},
		"file.Secret":         {file.Secret{Path: made, Body: sh.NewSecret("secret")}},
		"file.Settings":       {file.Settings{Path: made, Create: true, Settings: []file.Setting{{Key: "a", Value: "1"}}}},
		"file.Tree":           {file.Tree{Path: full, Purge: true}, file.Tree{Path: made, Entries: []file.Entry{{Name: "a/b"}}}},
		"file.Upload":         {file.Upload{Path: made, Source: file.Source{Text: "a"}}},
		"git.Checkout":        {git.Checkout{URL: "file:///srv/repository", Path: made, Version: "main"}},
		"hostname.Name":       {hostname.Name{Name: "a", Path: f}},
		"hosts.Entry":         {hosts.Entry{Address: address, Names: []string{"a"}, Path: f}},
		"mount.Mount":         {mount.Mount{Source: "tmpfs", Type: "tmpfs", Path: made, State: mount.Ephemeral}},
		"file.EditBlock":      {file.EditBlock{Path: f, Body: "a"}, file.EditBlock{Path: made, Body: "a", Create: true}},
		"file.EditINI":        {file.EditINI{Path: f, Option: "a"}},
		"file.EditLine":       {file.EditLine{Path: f, Line: "a"}},
		"file.EditText":       {file.EditText{Path: f, Match: "text", With: "word"}},
		"file.Replace":        {file.Replace{Path: f, Match: "text", With: "word"}},
		"openssl.PrivateKey":  {openssl.PrivateKey{Path: made}},
		"openssl.Certificate": {openssl.Certificate{Path: made, Key: "/srv/key", Names: []string{"a"}}},
		"user.User":           {user.User{Name: "ben", CreateHome: true}},
	}
}

// rootless are the types that cannot do their work below a link of root's on this host.
var rootless = map[string]string{
	"file.Download": "there is no server",
	"mount.Mount":   "a mount point is named without links",
}

// After the probe, the tasks' directory is replaced by another user's link. Apply then stops, and
// check plans nothing. A link that root owns is followed.
func TestLinksOfOtherUsersAreNotFollowed(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := host(t, kind)
			names, all := furnish(t, h)
			home := filepath.Join(h.Root, "srv/home")
			plans := make([]sh.Script, len(all))
			plan := func() {
				t.Helper()
				for i, seen := range together(t, h, probes(all)) {
					c, err := all[i].Plan(seen.Stdout)
					if seen.Err() != nil || err != nil || c.Empty() {
						t.Fatalf("%s, %s: %v, planned %+v, %v", names[i], all[i], seen.Err(), c, err)
					}
					plans[i] = c.Script()
				}
			}
			plan()
			must(t, os.Rename(home+"/conf", home+"/old"))
			must(t, os.Symlink("../precious", home+"/conf"))
			must(t, os.Lchown(home+"/conf", 1001, 1001))

			const look = "find /srv/precious -exec stat -c '%n %i %f %u %z' {} +"
			before := h.Run(look).Stdout
			const refused = "/srv/home/conf is a link that anna created, and is not followed: "
			for i, r := range together(t, h, plans) {
				if r.Status == 0 || !strings.Contains(r.Stderr, refused) && names[i] != "mount.Mount" {
					t.Errorf("apply of %s, %s: status %d, %s", names[i], all[i], r.Status, r.Stderr)
				}
			}
			if after := h.Run(look).Stdout; after != before || !strings.Contains(before, "/full/f ") {
				t.Errorf("what the link leads to became\n%swas\n%s", after, before)
			}
			// What these do is up to other programs, which hrun starts just after it has looked.
			checked := append(slices.Clone(all),
				user.User{Name: "new", Home: "/srv/home/conf/0/new", CreateHome: true},
				user.User{Name: "ben", Absent: true, RemoveHome: true})
			for i, r := range together(t, h, probes(checked)) {
				_, err := checked[i].Plan(r.Stdout)
				if r.Status == 0 && err == nil || r.Status != 0 && !strings.Contains(r.Stderr, refused) {
					t.Errorf("check of %s: status %d, %s", checked[i], r.Status, r.Stderr)
				}
			}

			if kind != "dash" {
				return // the tests of package safelink try its links on all kinds of hosts
			}
			must(t, os.Lchown(home+"/conf", 0, 0))
			for i := len(all) - 1; i >= 0; i-- {
				if rootless[names[i]] != "" {
					names, all, plans = slices.Delete(names, i, i+1), slices.Delete(all, i, i+1), slices.Delete(plans, i, i+1)
				}
			}
			plan()
			for i, r := range together(t, h, plans) {
				if r.Err() != nil {
					t.Errorf("below root's link, %s, %s: %v", names[i], all[i], r.Err())
				}
			}
			for i, r := range together(t, h, probes(all)) {
				if c, err := all[i].Plan(r.Stdout); r.Err() != nil || err != nil || !c.Empty() && !c.Always {
					t.Errorf("below root's link, %s, %s is done, and there is still %+v, %v, %v", names[i], all[i], c, err, r.Err())
				}
			}
		})
	}
}

// furnish returns all tasks of placed and their types, each with its own directory in /srv/home/conf,
// and creates what they need. /srv/precious gets a copy.
func furnish(t *testing.T, h *taskstest.Host) (names []string, all []tasks.Task) {
	t.Helper()
	without := strings.Join(slices.Collect(maps.Values(placeless)), " ")
	for _, name := range slices.Sorted(maps.Keys(types(t))) {
		n := len(placed("")[name])
		if slices.Contains(strings.Fields(without), name) == (n > 0) {
			t.Errorf("%s: name tasks that work in a directory in placed, or in placeless why there are none", name)
		}
		for i := range n {
			dir := "srv/home/conf/" + strconv.Itoa(len(all))
			names, all = append(names, name), append(all, placed("/" + dir)[name][i])
			for _, d := range []string{dir, strings.Replace(dir, "home/conf", "precious", 1)} {
				debiantest.Write(t, h, d+"/f", "text = 1\n")
				debiantest.Write(t, h, d+"/full/f", "text = 1\n")
			}
			if name == "user.User" {
				debiantest.Write(t, h, "etc/passwd", "root:x:0:0:root:/root:/bin/sh\nanna:x:1001:1001::/home/anna:/bin/sh\nben:x:1002:1002::/"+dir+"/ben:/bin/sh\n")
			}
		}
	}
	must(t, os.Chown(filepath.Join(h.Root, "srv/home"), 1001, 1001))
	debiantest.Write(t, h, "quick/sync", "#!/bin/sh\n") // nothing here has to outlast a crash
	must(t, os.Chmod(filepath.Join(h.Root, "quick/sync"), 0o755))
	h.Shell.Path = append([]string{"/quick"}, h.Shell.Path...)
	r := h.Run("openssl ecparam -genkey -name prime256v1 -noout -out /srv/key && git init -q -b main /srv/repository && cd /srv/repository && git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m a")
	must(t, r.Err())
	return names, all
}

func probes(all []tasks.Task) []sh.Script {
	s := make([]sh.Script, len(all))
	for i, task := range all {
		s[i] = task.Probe()
	}
	return s
}

// together runs scripts one after another in one shell of the host, which takes less time
// than a shell for each.
func together(t *testing.T, h *taskstest.Host, scripts []sh.Script) []taskstest.Result {
	t.Helper()
	var all sh.Script
	for i, s := range scripts {
		all += "( eval " + sh.Word(string(s)) + sh.Script(fmt.Sprintf("\n) >/tmp/out%d 2>/tmp/err%d; echo $? >/tmp/status%d\n", i, i, i))
	}
	must(t, h.Run(all).Err())
	results := make([]taskstest.Result, len(scripts))
	for i := range results {
		read := func(name string) string {
			body, err := os.ReadFile(filepath.Join(h.Root, "tmp", name+strconv.Itoa(i)))
			must(t, err)
			return string(body)
		}
		status, err := strconv.Atoi(strings.TrimSpace(read("status")))
		must(t, err)
		results[i] = taskstest.Result{Stdout: read("out"), Stderr: read("err"), Status: status}
	}
	return results
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The tasks that are made of a module's own refuse such a link in their probe or their plan.
func TestPortedTasksRefuseLinks(t *testing.T) {
	h := host(t, "dash")
	must(t, os.Symlink("../etc", h.Root+"/srv/link"))
	must(t, os.Lchown(h.Root+"/srv/link", 1001, 1001))
	all := []tasks.Task{
		apt.TrustedKey{From: "/srv/file", Keyring: "/srv/link/new.gpg"},
		user.Account{Name: "new", Home: "/srv/link/new"},
		cron.Entry{Name: "a", Command: "true", User: "root", File: "/srv/link/group"},
		file.FromURL{Path: "/srv/link/new", URL: "file:///srv/file"},
		file.Permissions{Path: "/srv/link/group", Mode: 0o600},
		file.Permissions{Path: "/srv", Symbolic: "go-r", Recursive: true},
		openssh.Authorization{User: "anna", Keys: "ssh-rsa AAAA", Path: "/srv/link/group"},
		sysctl.Entry{Key: "net.ipv4.ip_forward", Value: "1", File: "/srv/link/group"},
	}
	for i, r := range together(t, h, probes(all)) {
		said := r.Stderr
		if _, err := all[i].Plan(r.Stdout); r.Status == 0 && err != nil {
			said = err.Error()
		}
		if !strings.Contains(said, "/srv/link is a link") {
			t.Errorf("%s: got %q, want the link refused", all[i], said)
		}
	}
}
