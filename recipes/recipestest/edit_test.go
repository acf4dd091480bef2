package recipestest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/openssl"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/sysctl"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/ufw"
	"github.com/hrun-dev/hrun/tasks/user"
)

func dropIn(name string, only bool) systemd.DropIn {
	return systemd.DropIn{Unit: "shop.service", Name: name, Body: "[Service]\nNice=1\n", Only: only}
}

func grant(privilege string, exact bool) postgresql.Grant {
	return postgresql.Grant{Roles: []string{"shop"}, Privileges: []string{privilege}, Objects: []string{"orders"}, Exact: exact}
}

// systemEdits would change the machine that runs the test, so no run confirms them here.
func systemEdits() map[string]edit {
	member := func(groups ...string) user.User { return user.User{Name: "ann", Groups: user.In(groups...)} }
	timer := systemd.Timer{Name: "report", Command: "/bin/true", OnCalendar: []string{"daily"}}
	table := func(port string) nftables.Table {
		return nftables.Table{Name: "site", Rules: "chain input {\n\ttcp dport " + port + " drop\n}\n"}
	}
	persistent := table("1")
	persistent.Persistent = true
	installed := func(names ...string) packages.Set { return packages.Set{Names: names} }
	role := postgresql.Role{Name: "shop"}
	expiring := func(v string) tasks.Task { return postgresql.Role{Name: "shop", Expires: "203" + v + "-01-01"} }
	certificate := func(name string, days int) openssl.Certificate {
		return openssl.Certificate{Path: "/etc/site.crt", Key: "/etc/site.key", Names: []string{name}, Days: days}
	}
	database := func(encoding string) postgresql.Database {
		return postgresql.Database{Name: "shop", Encoding: encoding}
	}
	return map[string]edit{
		"another encoding":                    becomes("fails", database("UTF8"), database("LATIN1")),
		"encoding after a script":             becomes("restarts", database("UTF8"), command.Command{Name: "drop", Script: "dropdb shop", Creates: "/dropped"}, database("LATIN1")),
		"encoding after a drop":               becomes("restarts", database("UTF8"), postgresql.Database{Name: "shop", Absent: true}, database("LATIN1")),
		"encoding is respelled":               becomes("nothing", database("UTF8"), database("utf-8")),
		"encoding may be an alias":            becomes("restarts", database("UNICODE"), database("UTF8")),
		"encoding may get an alias":           becomes("restarts", database("LATIN1"), database("ISO-8859-1")),
		"encoding is left alone":              becomes("nothing", database("UTF8"), database("")),
		"owner is not recursive now":          becomes("nothing", file.Permissions{Path: "/srv", Owner: "ann:ann", Recursive: true}, file.Permissions{Path: "/srv", Owner: "ann:ann"}),
		"mode of a file is not recursive now": becomes("nothing", file.Permissions{Path: "/srv", Mode: 0o644, Recursive: true}, file.Permissions{Path: "/srv", Mode: 0o644}),
		"another group":                       becomes("restarts", member("adm"), member("adm", "sudo")),
		"fewer groups":                        becomes("nothing", member("adm", "sudo"), member("adm")),
		"user removed":                        becomes("restarts", member("adm"), user.User{Name: "ann", Absent: true}),
		"user is back":                        becomes("restarts", user.User{Name: "ann", Absent: true}, member("adm")),
		"two tasks for one user":              {"nothing", func(string) restarting { return restarting{member("adm"), member("sudo")} }},
		"timer removed":                       becomes("restarts", timer, systemd.Timer{Name: "report", Absent: true}),
		"timer is back":                       becomes("restarts", systemd.Timer{Name: "report", Absent: true}, timer),
		"unit is on again":                    becomes("restarts", systemd.Off("shop"), systemd.Running("shop")),
		"unit is still masked":                becomes("fails", systemd.Unit{Name: "shop", Mask: systemd.Masked}, systemd.Running("shop")),
		"other rules":                         becomes("restarts", table("1"), table("2")),
		"table is persistent now":             becomes("restarts", table("1"), persistent),
		"rule removed":                        becomes("restarts", ufw.Rule{Port: "80"}, ufw.Rule{Port: "80", Absent: true}),
		"another file of settings": versioned("restarts", func(v string) tasks.Task {
			return sysctl.Value{Key: "vm.swappiness", Value: "1", File: "/etc/sysctl.d/" + v + ".conf"}
		}),
		"another package":          becomes("restarts", installed("bc"), installed("bc", "cron")),
		"fewer packages":           becomes("nothing", installed("bc", "cron"), installed("cron")),
		"package removed":          becomes("restarts", installed("bc", "cron"), packages.Set{Absent: []string{"bc"}}),
		"package is still absent":  becomes("nothing", packages.Set{Absent: []string{"bc", "cron"}}, packages.Set{Absent: []string{"bc"}}),
		"latest version":           becomes("restarts", installed("bc"), packages.Set{Latest: []string{"bc"}}),
		"purged now":               becomes("restarts", packages.Set{Absent: []string{"bc", "cron"}}, packages.Set{Absent: []string{"bc"}, Purge: true}),
		"rules by pointer":         becomes("restarts", new(table("1")), new(table("2"))),
		"another version":          versioned("restarts", func(v string) tasks.Task { return installed("bc=" + v) }),
		"role cannot log in":       becomes("restarts", role, postgresql.Role{Name: "shop", Attributes: []string{"NOLOGIN"}}),
		"role can still log in":    becomes("nothing", role, postgresql.Role{Name: "shop", Attributes: []string{"LOGIN"}}),
		"role expires later":       versioned("restarts", expiring),
		"expiry is left alone":     becomes("nothing", expiring("1"), role),
		"another name to certify":  becomes("restarts", certificate("a.example", 0), certificate("b.example", 0)),
		"days of the next renewal": becomes("nothing", certificate("a.example", 0), certificate("a.example", 400)),
	}
}

func TestSimulatedEditOfTheSystem(t *testing.T) {
	inv := recipestest.Inventory(t, "web")
	for name, e := range systemEdits() {
		t.Run(name, func(t *testing.T) {
			world := recipestest.SimulateAfter(t, recipestest.Build(t, inv, e.of("1")), recipestest.Build(t, inv, e.of("2")))
			checked := world.Check()
			story := world.Apply()
			if got := outcome(strings.Contains(story, "handler restart"), strings.Contains(story, ", failed")); got != e.want {
				t.Errorf("got %s, want %s:\n%s", got, e.want, story)
			}
			if (checked == "") != (story == "") || strings.Contains(checked, ", failed") != (e.want == "fails") {
				t.Errorf("the check differs:\n%s", checked)
			}
			if left := world.Check(); left != "" && e.want != "fails" {
				t.Errorf("a second run would change:\n%s", left)
			}
		})
	}
}

func TestNoOtherChangeLetsADatabaseBeRecoded(t *testing.T) {
	was := postgresql.Database{Name: "shop", Encoding: "UTF8", Collate: "C"}
	for _, now := range []postgresql.Database{{Name: "shop", Encoding: "LATIN1"}, {Name: "shop", Collate: "de_DE.UTF-8"}} {
		run := recipestest.SimulateAfter(t, alone(t, inOrder(was)), alone(t, inOrder(content("/etc/note"), now))).Apply()
		if !strings.Contains(run, "postgresql database shop, failed: the database has the ") {
			t.Errorf("%+v:\n%s", now, run)
		}
	}
}

func TestPackageIsBackAfterItsRemoval(t *testing.T) {
	later := inOrder(packages.Set{Absent: []string{"bc"}}, command.Read{Name: "look", Script: "true"}, install("bc"))
	run := recipestest.SimulateAfter(t, alone(t, inOrder(install("bc", "cron"))), alone(t, later)).Apply()
	if !strings.Contains(run, "packages absent bc\n") || !strings.Contains(run, "packages bc\n") {
		t.Error(run)
	}
}

func TestCheckAfterAResultSeesTheEarlierPlay(t *testing.T) {
	r := recipe(func(p *recipes.Play) error {
		var asked recipes.Step
		p.Stage("ask", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			asked = h.Task(command.Read{Name: "ask", Script: "true"})
			return nil
		}))
		_, known := p.Result(asked)
		if !known {
			return nil
		}
		return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error { h.Do(user.User{Name: "ann"}); return nil }))
	})
	inv := recipestest.Inventory(t, "web")
	if left := recipestest.SimulateAfter(t, recipestest.Build(t, inv, r), recipestest.Build(t, inv, r)).Check(); left != "" {
		t.Error(left)
	}
}
