package recipestest_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/cron"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/hostname"
	"github.com/hrun-dev/hrun/tasks/mount"
	"github.com/hrun-dev/hrun/tasks/openssh"
	"github.com/hrun-dev/hrun/tasks/openssl"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/pip"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/sysctl"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/user"
)

const publicKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl a"

var (
	shopRole     = postgresql.Role{Name: "shop"}
	shopDatabase = postgresql.Database{Name: "shop", Owner: "shop"}
)

func content(path string) file.Content     { return file.Content{Path: path, Body: "a=1\n"} }
func directory(path string) file.Directory { return file.Directory{Path: path} }
func install(names ...string) packages.Set { return packages.Set{Names: names} }

func ownedBy(name string) file.Content {
	return file.Content{Path: "/etc/shop.conf", Owner: name + ":" + name}
}

func inOrder(list ...tasks.Task) func(*recipes.Host) {
	return func(h *recipes.Host) {
		for _, task := range list {
			h.Task(task)
		}
	}
}

// applyAlone returns by which words an Apply of the role ends a test, or "".
func applyAlone(t *testing.T, role func(*recipes.Host)) string {
	t.Helper()
	play := alone(t, role)
	return fatal(t, func(t testing.TB) { recipestest.Simulate(t, play).Apply() })
}

func TestTaskBeforeWhatItNeeds(t *testing.T) {
	app, dir := user.User{Name: "app", CreateHome: true}, directory("/srv/app")
	unit := systemd.UnitFile{Name: "app.service", Body: "[Service]\nExecStart=/bin/true\n"}
	for _, c := range []struct {
		needs string
		tasks []tasks.Task // the last one creates it
	}{
		{"the user app", []tasks.Task{ownedBy("app"), app}},
		{"the user app", []tasks.Task{ownedBy("app"), user.Account{Name: "app"}}},
		{"the user app", []tasks.Task{ownedBy("app"), install("curl"), app}},
		{"the user app", []tasks.Task{hostname.Name{Name: "a"}, sysctl.Value{Key: "vm.swappiness", Value: "1"}, ownedBy("app"), app}},
		{"the user app", []tasks.Task{openssh.AuthorizedKeys{User: "app", Keys: []string{publicKey}}, app}},
		{"the user app", []tasks.Task{openssl.PrivateKey{Path: "/srv/key", Owner: "app:app"}, app}},
		{"the user app", []tasks.Task{command.Run{Name: "migrate", Script: "true", User: "app"}, app}},
		{"the group web", []tasks.Task{user.User{Name: "app", Group: "web"}, user.Group{Name: "web"}}},
		{"the group app", []tasks.Task{user.User{Name: "app", Group: "app"}, user.Group{Name: "app"}}},
		{"the group app", []tasks.Task{user.Account{Name: "app", Group: "app"}, user.Group{Name: "app"}}},
		{"the group web", []tasks.Task{user.User{Name: "app", Groups: user.Membership{Names: []string{"web"}}}, user.Group{Name: "web"}}},
		{"the postgresql role shop", []tasks.Task{shopDatabase, shopRole}},
		{"the postgresql role shop", []tasks.Task{install("postgresql"), systemd.Running("postgresql"), shopDatabase, shopRole}},
		{"the postgresql role shop", []tasks.Task{postgresql.Role{Name: "other"}, grant("SELECT", false), shopRole}},
		{"/srv/app", []tasks.Task{content("/srv/app/conf"), dir}},
		{"/srv/app", []tasks.Task{file.Absent{Path: "/srv/app/old"}, content("/srv/app/conf"), dir}},
		{"/srv/app", []tasks.Task{directory("/srv/app/log"), dir}},
		{"/srv/app", []tasks.Task{file.Link{Path: "/srv/app/log", Target: "/var/log"}, dir}},
		{"/srv/app", []tasks.Task{file.Line{Path: "/srv/app/conf", Line: "a", Create: true}, dir}},
		{"/srv/app", []tasks.Task{openssl.PrivateKey{Path: "/srv/app/key"}, dir}},
		{"/srv/app", []tasks.Task{git.Checkout{URL: "https://example.com/a", Path: "/srv/app/src", Version: "main"}, dir}},
		{"/srv/app", []tasks.Task{archive.Extracted{Source: "/tmp/a.tar", Into: "/srv/app/src"}, dir}},
		{"/srv/app", []tasks.Task{command.Run{Name: "build", Script: "make", Directory: "/srv/app"}, dir}},
		{"/srv/app/log", []tasks.Task{content("/srv/app/log/a"), directory("/srv/app/log")}},
		{"/etc/app/conf.d", []tasks.Task{directory("/etc/app"), content("/etc/app/conf.d/a"), directory("/etc/app/conf.d")}},
		{"/etc/app/conf.d", []tasks.Task{content("/etc/app/conf.d/a"), file.Directory{Path: "/etc/app/conf.d", Parents: true}}},
		{"/home/app", []tasks.Task{content("/home/app/notes"), app}},
		{"/home/app/.ssh", []tasks.Task{app, content("/home/app/.ssh/config"), directory("/home/app/.ssh")}},
		{"/etc/nginx", []tasks.Task{content("/etc/nginx/conf.d/shop.conf"), install("nginx")}},
		{"/srv/app/conf", []tasks.Task{dir, file.Line{Path: "/srv/app/conf", Line: "a=1"}, content("/srv/app/conf")}},
		{"/srv/app/conf", []tasks.Task{dir, file.Attributes{Path: "/srv/app/conf", Mode: 0o644}, content("/srv/app/conf")}},
		{"/tmp/app.tar", []tasks.Task{archive.Extracted{Source: "/tmp/app.tar", Into: "/opt/app"}, content("/tmp/app.tar")}},
		{"/srv/key", []tasks.Task{openssl.Certificate{Path: "/srv/cert", Key: "/srv/key", Names: []string{"a"}}, openssl.PrivateKey{Path: "/srv/key"}}},
		{"/etc/systemd/system/app.service", []tasks.Task{dir, systemd.Running("app"), unit}},
	} {
		want := " needs " + c.needs + ", which only the later " + c.tasks[len(c.tasks)-1].String() + " ("
		why := applyAlone(t, inOrder(c.tasks...))
		if !strings.Contains(why, want) {
			t.Errorf("%v: the test ends with %q, want %q", c.tasks, why, want)
		}
	}
}

func TestHostsMayHaveTheRole(t *testing.T) {
	world := recipestest.Simulate(t, alone(t, inOrder(shopDatabase, shopRole)))
	_, after := shopRole.Sample()
	world.Prints("a", shopRole.String(), after)
	world.Apply()
	recipestest.SimulateAfter(t, alone(t, inOrder(shopDatabase)), alone(t, inOrder(postgresql.Database{Name: "other", Owner: "shop"}, shopRole))).Apply()
}

func TestWrongOrderNamesBothLines(t *testing.T) {
	why := applyAlone(t, func(h *recipes.Host) {
		h.Task(command.Read{Name: "version", Script: "true"}).As("app")
		h.Do(user.User{Name: "app"})
	})
	lines := regexp.MustCompile(`^host a: command version \(recipestest/order_test.go:(\d+)\) needs the user app, ` +
		`which only the later user app \(recipestest/order_test.go:(\d+)\) creates`).FindStringSubmatch(why)
	if lines == nil || lines[1] == lines[2] {
		t.Errorf("the test ends with %q", why)
	}
}

type sampledTask interface {
	tasks.Task
	tasks.Sampler
}

// readsUser is a task that reads an account without needing it.
type readsUser struct{ sampledTask }

func (readsUser) Effects(string) tasks.Effects {
	return tasks.Effects{Reads: tasks.User.Of("app"), Alters: tasks.Path.Of("/srv/app/log")}
}

func TestOrdersThatMayWork(t *testing.T) {
	app, dir, conf := user.User{Name: "app", CreateHome: true}, directory("/srv/app"), content("/srv/app/conf")
	for name, role := range map[string]func(*recipes.Host){
		"right order":                     inOrder(user.Group{Name: "app"}, user.User{Name: "app", Group: "app"}, dir, conf, ownedBy("app")),
		"nothing creates it":              inOrder(conf, ownedBy("app")),
		"account of a package":            inOrder(install("postgresql"), ownedBy("postgres"), user.User{Name: "postgres", Shell: "/bin/bash"}),
		"directory of a package":          inOrder(install("nginx-light"), content("/etc/nginx/conf.d/a"), directory("/etc/nginx")),
		"seeded package":                  inOrder(directory("/etc/nginx"), content("/etc/nginx/nginx.conf"), install("nginx")),
		"standard package":                inOrder(content("/etc/chrony/conf.d/a.conf"), install("chrony")),
		"script":                          inOrder(command.Run{Name: "install", Script: "./install"}, conf, ownedBy("app"), dir, app),
		"service":                         inOrder(content("/etc/a"), systemd.Running("app"), content("/var/lib/app/a"), directory("/var/lib/app")),
		"mount":                           inOrder(mount.Mount{Path: "/srv/app", Source: "/dev/sdb", Type: "ext4"}, conf, dir),
		"virtualenv":                      inOrder(pip.Packages{Names: []string{"a"}, Virtualenv: "/srv/app/venv"}, conf, dir),
		"archive":                         inOrder(archive.Extracted{Source: "/tmp/a.tar", Into: "/srv/app"}, content("/srv/app/etc/a"), directory("/srv/app/etc")),
		"tree":                            inOrder(file.Tree{Path: "/srv/app", Entries: []file.Entry{{Name: "etc/a"}}}, content("/srv/app/etc/b"), directory("/srv/app/etc")),
		"parents":                         inOrder(file.Directory{Path: "/srv/app/log", Parents: true}, conf, dir),
		"edit with parents":               inOrder(file.EditLine{Path: "/srv/app/env", Line: "a", Create: true}, conf, dir),
		"drop-in":                         inOrder(systemd.DropIn{Unit: "app.service", Name: "a", Body: "[Unit]\n"}, directory("/etc/systemd/system/app.service.d")),
		"home":                            inOrder(user.User{Name: "app", Home: "/srv/app/home", CreateHome: true}, conf, dir),
		"home of an account":              inOrder(user.Account{Name: "app"}, content("/home/app/a"), directory("/home/app")),
		"skeleton":                        inOrder(app, file.Line{Path: "/home/app/.bashrc", Line: "a"}, file.Content{Path: "/home/app/.bashrc", IfAbsent: true}),
		"keys":                            inOrder(app, openssh.AuthorizedKeys{User: "app", Keys: []string{publicKey}}, content("/home/app/.ssh/config"), directory("/home/app/.ssh")),
		"timer of a preinstalled service": inOrder(systemd.Timer{Name: "certbot", OnCalendar: []string{"daily"}}, unitFile("certbot.service")),
		"keys of an existing user":        inOrder(user.User{Name: "deploy"}, openssh.AuthorizedKeys{User: "deploy", Keys: []string{publicKey}}),
		"link first":                      inOrder(file.Link{Path: "/srv/current", Target: "/srv/app"}, dir),
		"through a link":                  inOrder(dir, file.Link{Path: "/srv/current", Target: "app"}, directory("/srv/current/etc"), content("/srv/app/etc/a"), directory("/srv/app/etc")),
		"removal first":                   inOrder(file.Absent{Path: "/srv/app/old"}, file.Line{Path: "/srv/app/env", Line: "a", Absent: true}, dir),
		"read first":                      inOrder(file.Stat{Path: "/srv/app/conf"}, dir, conf),
		"guard first":                     inOrder(command.Command{Name: "a", Script: "true", Unless: "test -e /srv/app/conf"}, dir, conf),
		"standard account":                inOrder(ownedBy("www-data"), user.User{Name: "www-data", Shell: "/bin/sh"}),
		"standard group":                  inOrder(user.User{Name: "app", Groups: user.Membership{Names: []string{"wheel"}}}, user.Group{Name: "wheel"}),
		"standard directories": inOrder(content("/etc/sudoers.d/a"), content("/etc/apt/keyrings/a"), content("/usr/local/bin/a"), content("/root/.ssh/config"), content("/opt/a"),
			directory("/etc/sudoers.d"), directory("/etc/apt/keyrings"), directory("/usr/local/bin"), directory("/root/.ssh"), directory("/opt")),
		"file in /etc":             inOrder(file.Line{Path: "/etc/vconsole.conf", Line: "a"}, file.Content{Path: "/etc/vconsole.conf", IfAbsent: true}),
		"installed software":       inOrder(content("/etc/nginx/conf.d/a"), directory("/etc/nginx/conf.d")),
		"own group":                inOrder(app, ownedBy("app"), user.Group{Name: "app", GID: 900}),
		"other group":              inOrder(user.User{Name: "app", Group: "users"}, user.Group{Name: "app"}),
		"edited group file":        inOrder(file.Line{Path: "/etc/group", Line: "web:x:900:"}, user.User{Name: "app", Group: "web"}, user.Group{Name: "web"}),
		"number":                   inOrder(ownedBy("900"), user.Account{Name: "app", UID: 900}),
		"cron job":                 inOrder(cron.Job{Name: "a", Schedule: "@daily", User: "app", Command: "true"}, app),
		"task of the user":         inOrder(readsUser{file.Directory{Path: "/srv/app/log", Parents: true}}, app, dir),
		"role first":               inOrder(shopRole, shopDatabase, shopRole),
		"nothing creates the role": inOrder(shopDatabase, postgresql.Role{Name: "other"}),
		"role of a script":         inOrder(command.Run{Name: "restore", Script: "./restore"}, shopDatabase, shopRole),
		"role of a statement":      inOrder(postgresql.Statement{Name: "role", SQL: "CREATE ROLE shop", Unless: "SELECT false"}, shopDatabase, shopRole),
		"role of a package":        inOrder(install("shop-pgsql"), shopDatabase, shopRole),
		"standard role":            inOrder(postgresql.Database{Name: "shop", Owner: "postgres"}, postgresql.Role{Name: "postgres"}),
		"role of the login":        inOrder(postgresql.Database{Name: "shop", Owner: "shop", Login: postgresql.Login{User: "shop"}}, shopRole),
		"role on another server":   inOrder(shopDatabase, postgresql.Role{Name: "shop", Login: postgresql.Login{Port: 5433}}),
		"role on another port":     inOrder(shopDatabase, postgresql.Role{Name: "shop", Login: postgresql.Login{Defaults: map[string]string{"PGPORT": "5433"}}}),
		"owner on another port":    inOrder(postgresql.Database{Name: "shop", Owner: "shop", Login: postgresql.Login{Parameters: map[string]string{"port": "5433"}}}, shopRole),
		"role by another login":    inOrder(postgresql.Role{Name: "shop", Login: postgresql.Login{Port: 5432}}, shopDatabase, shopRole),
		"ignored": func(h *recipes.Host) {
			h.Task(conf).IgnoreFailure()
			h.Do(dir)
		},
		"rescued": func(h *recipes.Host) {
			h.Try(func(h *recipes.Host) error { h.Do(conf); return nil }).Rescue(func(h *recipes.Host) error { h.Debug("later"); return nil })
			h.Do(dir)
		},
		"not due": func(h *recipes.Host) {
			removal := h.Task(file.Absent{Path: "/srv/old"})
			h.Task(conf).IfChanged(removal)
			h.Do(dir)
		},
		"added by the run": func(h *recipes.Host) {
			h.After(h.Task(content("/etc/a")), func(h *recipes.Host, _ recipes.Result) error {
				h.Do(file.Directory{Path: "/srv/app/log", Parents: true})
				return nil
			})
			h.Do(conf, dir)
		},
	} {
		why := applyAlone(t, role)
		if why != "" {
			t.Errorf("%s: %s", name, why)
		}
	}
}

func TestOrderOnHostsThatAreNotNew(t *testing.T) {
	dir, conf := directory("/srv/app"), content("/srv/app/conf")
	late := alone(t, inOrder(conf, install("app"), dir))
	recipestest.SimulateAfter(t, alone(t, inOrder(file.Directory{Path: "/srv/app/log", Parents: true})), late).Apply()
	for _, task := range []sampledTask{dir, install("app")} {
		world := recipestest.Simulate(t, late)
		_, after := task.Sample()
		world.Prints("a", task.String(), after)
		world.Apply()
	}
	earlier := alone(t, inOrder(content("/etc/motd")))
	why := fatal(t, func(t testing.TB) { recipestest.SimulateAfter(t, earlier, late).Apply() })
	if !strings.Contains(why, "needs /srv/app") {
		t.Errorf("after a play without the directory, the test ends with %q", why)
	}
}

func TestOrderAcrossStagesAndHosts(t *testing.T) {
	inv := recipestest.Inventory(t, "a ansible_user=deploy\nb\nalias ansible_host=a\nhere ansible_connection=local\n")
	type stage struct {
		host string
		task tasks.Task
	}
	app, script := user.User{Name: "app"}, command.Run{Name: "provision", Script: "./provision"}
	for name, c := range map[string]struct {
		stages []stage
		fails  bool
	}{
		"later stage":        {[]stage{{"a", ownedBy("app")}, {"a", app}}, true},
		"script elsewhere":   {[]stage{{"b", script}, {"a", ownedBy("app")}, {"a", app}}, true},
		"other host":         {[]stage{{"a", ownedBy("app")}, {"b", app}}, false},
		"login":              {[]stage{{"a", ownedBy("deploy")}, {"a", user.User{Name: "deploy"}}}, false},
		"same machine":       {[]stage{{"alias", app}, {"a", ownedBy("app")}, {"a", app}}, false},
		"local provisioning": {[]stage{{"here", script}, {"a", ownedBy("app")}, {"a", app}}, false},
	} {
		play := recipestest.Build(t, inv, recipe(func(p *recipes.Play) error {
			for i, s := range c.stages {
				hosts, err := p.Inventory.Match(s.host)
				if err != nil {
					return err
				}
				p.Stage(string(rune('a'+i)), hosts, recipes.RoleFunc(func(h *recipes.Host) error { h.Do(s.task); return nil }))
			}
			return nil
		}))
		why := fatal(t, func(t testing.TB) { recipestest.Simulate(t, play).Apply() })
		if strings.Contains(why, "needs the user") != c.fails {
			t.Errorf("%s: the test ends with %q", name, why)
		}
	}
}
