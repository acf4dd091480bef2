//go:build lab

package shipping_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/ship"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const (
	dropInDir  = "/etc/systemd/system/app.service.d"
	overriding = "EnvironmentFile=/etc/default/app"
	overridden = "the release's KEY"
	mainPID    = `"$(systemctl show --value -p MainPID app)"`
)

// withVariable returns a service whose wrapper changes the variable, after it has written down what it was given.
func withVariable(version string) ship.Service {
	s := shellService("app", `echo "$KEY" >/var/lib/app/given; KEY=`+version+` exec sleep infinity`, "Type=exec")
	s.Environment = map[string]string{"KEY": "shipped"}
	return s
}

func boxWithFiles(t *testing.T) *containertest.Containers {
	t.Helper()
	box := containertest.Start(t, "box\n", vm.Parameters{})
	box.Sh("box", "mkdir "+dropInDir+" && echo OTHER=1 >/etc/adds && echo ' KEY=local' | tee /etc/default/app '/etc/a (b).env'")
	return box
}

func writeDropIn(lines string) sh.Script {
	return sh.Cmd("printf", `[Service]\n%s\n`, lines) + " >" + dropInDir + "/local.conf"
}

// hrun must refuse exactly those drop-ins with which systemd gives the process another value.
func TestLabDropInsAreReadAsSystemdDoes(t *testing.T) {
	box := boxWithFiles(t)
	s := withVariable("v1")
	box.Apply(onBox{s})
	for lines, overrides := range map[string]bool{
		"Environment=KEY=local\nEnvironment=\nMemoryMax=1G": false,
		"EnvironmentFile=/etc/adds\nEnvironmentFile=-/none": false,
		"UnsetEnvironment=KEY=local":                        false,
		`UnsetEnvironment="A=a KEY b"`:                      false,
		"UnsetEnvironment=KEY\nUnsetEnvironment=":           false,
		"[Unit]\n" + overriding:                             false,
		"UnsetEnvironment=KEY=shipped":                      true,
		"UnsetEnvironment=A \\\n\tKEY":                      true,
		"EnvironmentFile=-%E/default/%N":                    true,
		"EnvironmentFile=/etc/default/%j%i":                 true,
		"EnvironmentFile=/etc/a (*).env":                    true,
		"EnvironmentFile=\nEnvironmentFile=/etc/adds":       true,
	} {
		given := box.Sh("box", writeDropIn(lines)+` && rm /var/lib/app/given &&
systemctl daemon-reload && systemctl reset-failed app && systemctl restart app &&
timeout 60 sh -c 'until [ -s /var/lib/app/given ]; do sleep 0.1; done' && cat /var/lib/app/given`)
		_, checkErr := runner.New(box.Inventory, box.Options()).Check(t.Context(), onBox{s})
		_, err := box.Try(onBox{s})
		refused := strings.Contains(fmt.Sprint(err), "the release's")
		if (given != "shipped\n") != overrides || refused != overrides || !refused && err != nil || (checkErr != nil) != overrides {
			t.Errorf("%q: the process has %q; check: %v; apply: %v", lines, given, checkErr, err)
		}
	}

	t.Log("an override in Unit, beside a harmless drop-in")
	box.Sh("box", writeDropIn("EnvironmentFile=/etc/adds")+" && systemctl daemon-reload")
	s.Unit += "\n" + overriding
	box.Apply(onBox{s})
	box.Sh("box", "grep -x local /var/lib/app/given")
}

func TestLabDropInLeavesTheServiceAsItWas(t *testing.T) {
	box := boxWithFiles(t)

	t.Log("a first release")
	box.Sh("box", writeDropIn(overriding))
	_, err := box.Try(onBox{withVariable("v1")})
	wantRefusal(t, err, overridden)
	box.Sh("box", "! systemctl cat app && ! test -e /opt/app && rm "+dropInDir+"/local.conf")

	box.Apply(onBox{withVariable("v1")})
	const state = "echo " + mainPID + "; cat /etc/systemd/system/app.service /opt/app/healthy; readlink /opt/app/current"
	before := box.Sh("box", state)
	for _, reload := range []sh.Script{"systemctl daemon-reload", "true"} {
		for lines, why := range map[string]string{overriding: overridden, "UnsetEnvironment=KEY=shipped": overridden, "ExecStart=\nExecStart=/bin/sleep 999": "sets ExecStart"} {
			t.Logf("a later one, after %q and %s", lines, reload)
			box.Sh("box", writeDropIn(lines)+" && "+reload)
			_, err := box.Try(onBox{withVariable("v2")})
			wantRefusal(t, err, why)
			after := box.Sh("box", state)
			if after != before {
				t.Errorf("the host had\n%s\nand now has\n%s", before, after)
			}
			box.Sh("box", "rm "+dropInDir+"/local.conf && systemctl daemon-reload")
		}
	}

	t.Log("a check, with a drop-in that systemd has not read")
	box.Sh("box", writeDropIn(overriding))
	_, err = runner.New(box.Inventory, box.Options()).Check(t.Context(), onBox{withVariable("v2")})
	wantRefusal(t, err, overridden)
	box.Sh("box", "systemctl show -p NeedDaemonReload app | grep =yes")

	t.Log("an earlier task removes the drop-in")
	box.Apply(onBox{recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(systemd.DropIn{Unit: "app.service", Name: "local", Absent: true})
		return withVariable("v2").On(h)
	})})

	t.Log("going back only warns")
	box.Sh("box", writeDropIn(overriding)+" && systemctl daemon-reload")
	back := withVariable("v2")
	back.Environment = nil // the kept release's variables count
	back.Release = strings.TrimSpace(box.Sh("box", "tail -n 1 /opt/app/healthy"))
	var shown strings.Builder
	options := box.Options()
	options.Reporter = report.Func(func(e report.Event) { fmt.Fprintf(&shown, "%+v\n", e) })
	_, err = runner.New(box.Inventory, options).Apply(t.Context(), onBox{back})
	must(t, err)
	box.Sh("box", "grep -a KEY=v1 /proc/"+mainPID+"/environ")
	if !strings.Contains(shown.String(), overridden) {
		t.Error("there is no warning")
	}
}

func wantRefusal(t *testing.T, err error, why string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(err), why) {
		t.Errorf("got %v, want %q", err, why)
	}
}

// followed has a task after the service, which notifies its restart.
type followed struct {
	task     tasks.Task
	ownStage bool
}

func (f followed) Build(p *recipes.Play) error {
	later := recipes.RoleFunc(func(h *recipes.Host) error {
		h.DoThen(f.task, h.Handler("restart app", systemd.Restart("app.service")))
		return nil
	})
	if f.ownStage {
		return errors.Join(p.On("box", withVariable("v1")), p.On("all", later))
	}
	return p.On("box", withVariable("v1"), later)
}

func TestLabDropInAfterTheService(t *testing.T) {
	box := boxWithFiles(t)
	dropIn := func(lines string) systemd.DropIn {
		return systemd.DropIn{Unit: "app.service", Name: "local", Body: "[Service]\n" + lines + "\n"}
	}
	plain := func(lines string) file.Content {
		return file.Content{Path: dropInDir + "/local.conf", Body: dropIn(lines).Body}
	}
	for _, c := range []struct {
		recipe followed
		why    string
		then   sh.Script
	}{
		{followed{task: dropIn(overriding)}, overridden, "grep -x shipped /var/lib/app/given"},
		{followed{task: dropIn(overriding), ownStage: true}, overridden, "grep -x shipped /var/lib/app/given"},
		{followed{task: dropIn("WorkingDirectory=/")}, "sets ExecStart or WorkingDirectory", "systemctl is-active app"},
		{followed{task: plain(overriding)}, overridden, "grep -x shipped /var/lib/app/given"},
	} {
		_, err := box.Try(c.recipe)
		wantRefusal(t, err, c.why)
		box.Sh("box", "rm "+dropInDir+"/local.conf && systemctl daemon-reload")
		if err != nil {
			box.Sh("box", c.then)
		}
	}

	t.Log("harmless ones")
	for _, task := range []tasks.Task{plain("MemoryMax=1G"), dropIn("EnvironmentFile=/etc/adds")} {
		box.Apply(onBox{withVariable("v1")}) // a plan is out of date if the process settles after it was made
		must(t, applyStrictly(t, box, followed{task: task}))
	}
	changed := box.Apply(followed{task: dropIn("EnvironmentFile=/etc/adds")})
	if changed != 0 {
		t.Errorf("a second run changes %d tasks", changed)
	}

	t.Log("only the file of a drop-in")
	_, err := box.Try(followed{task: file.Content{Path: "/etc/adds", Body: "KEY=local\n"}})
	wantRefusal(t, err, overridden)
}

// drained has a task with the tag "motd", and then the service, in an update that drains the host.
func drained(version, motd string) onBox {
	return onBox{recipes.RoleFunc(func(h *recipes.Host) error {
		h.RollingUpdate(&recipes.Rolling{
			Name: "update", Before: []tasks.Task{file.Content{Path: "/srv/drained"}}, After: []tasks.Task{file.Absent{Path: "/srv/drained"}},
		})
		h.Task(file.Content{Path: "/etc/motd", Body: motd}).Tags("motd")
		return withVariable(version).On(h)
	})}
}

func TestLabRefusedDropInOnADrainedHost(t *testing.T) {
	box := boxWithFiles(t)
	box.Apply(drained("v1", "a"))
	const process, pending = "echo " + mainPID + "; cat /var/lib/app/given", "find /srv /var/lib/hrun/owed -maxdepth 1 -type f"
	before := box.Sh("box", process)
	options := box.Options()
	options.Filter.Tags = []string{"motd"}
	onlyMotd := runner.New(box.Inventory, options)

	box.Sh("box", writeDropIn(overriding))
	_, err := box.Try(drained("v2", "a"))
	wantRefusal(t, err, overridden)
	left := box.Sh("box", pending)
	if left != "" {
		t.Errorf("the refusal has left\n%s", left)
	}

	t.Log("a refusal that needs the values of the uploaded release, and then a run without the service")
	box.Sh("box", writeDropIn("UnsetEnvironment=KEY=shipped"))
	_, err = box.Try(drained("v2", "a"))
	wantRefusal(t, err, overridden)
	_, err = onlyMotd.Apply(t.Context(), drained("v2", "b"))
	must(t, err)
	after := box.Sh("box", process)
	if after != before {
		t.Errorf("the service had\n%s\nand now has\n%s", before, after)
	}

	t.Log("a harmless drop-in that systemd has not read")
	box.Sh("box", writeDropIn("MemoryMax=1G"))
	must(t, applyStrictly(t, box, drained("v2", "b")))
	box.Sh("box", "grep -a KEY=v2 /proc/"+mainPID+`/environ && [ -z "$(`+pending+`)" ]`)
	summary, err := box.Try(drained("v2", "b"))
	must(t, err)
	counts := summary.Hosts["box"]
	if counts.Changed != 0 || counts.Trips != 2 {
		t.Errorf("a second run has %+v", counts)
	}
}
