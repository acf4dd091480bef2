//go:build lab

package shipping_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/ship"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type onBox struct{ recipes.Role }

func (r onBox) Build(p *recipes.Play) error { return p.On("box", r.Role) }

const awkward = " a\"b'c\\d\\\n$HOME ${HOME} `id` %n #;\té\\"

// script returns a service that writes down what it has been given, and then runs the last command.
// Each version has a health check that no other one passes.
func script(t *testing.T, version, secret, last string) ship.Service {
	dir := t.TempDir()
	body := "#!/bin/sh\n" + `printf '%s|' ` + version + ` "$SECRET" "$PLAIN" "$@" >/var/lib/app/given` + "\n" + last + "\n"
	must(t, os.WriteFile(filepath.Join(dir, "run"), []byte(body), 0o700))
	return ship.Service{
		Name: "app", Directory: dir, Command: []string{"run", awkward, ";", ""},
		Environment:       map[string]string{"PLAIN": awkward},
		SecretEnvironment: map[string]sh.Secret{"SECRET": sh.NewSecret(secret)},
		Health:            condition.Command{Name: "it has started", Script: sh.Cmd("grep", "-q", "^"+version, "/var/lib/app/given")},
		Settle:            time.Second, Within: time.Minute, Keep: 2,
	}
}

func TestLabReleases(t *testing.T) {
	const serve = `[ "$SECRET" != wrong-secret ] && exec sleep infinity`
	const first, second = "first-secret" + awkward, "second-secret"
	box := containertest.Start(t, "box\n", vm.Parameters{})
	fails := func(s ship.Service, why string) {
		t.Helper()
		s.Within = time.Second
		summary, err := box.Try(onBox{s})
		wantText(t, fmt.Sprint(err), why)
		if failed := summary.Hosts["box"].Failed; failed != 1 {
			t.Fatalf("%d tasks have failed, want 1 and a rollback that succeeds", failed)
		}
	}
	wantRunning := func(version, secret string) {
		t.Helper()
		got := box.Sh("box", "systemctl -q is-active app && cmp /etc/systemd/system/app.service /opt/app/current/../unit && cat /var/lib/app/given")
		if want := strings.Join([]string{version, secret, awkward, awkward, ";", "", ""}, "|"); got != want {
			t.Fatalf("the service has %q, want %q", got, want)
		}
	}
	history := func() []string { return strings.Fields(box.Sh("box", "sed 1d /opt/app/healthy")) }

	t.Log("the name of another unit")
	other := script(t, "v0", first, serve)
	other.Name = "ssh"
	fails(other, "is not the unit of a release")

	t.Log("the name of another program's data")
	other.Name = "dpkg"
	fails(other, "/var/lib/dpkg belongs to root")

	t.Log("a first release that passes its check, and then dies")
	dying := script(t, "v0", first, "sleep 0.3")
	dying.Settle = 3 * time.Second
	fails(dying, "app")
	box.Sh("box", "! systemctl is-active app && ! systemctl is-enabled app && ! [ -L /opt/app/current ]")

	t.Log("a good one")
	box.Apply(onBox{script(t, "v1", first, serve)})
	wantRunning("v1", first)
	box.Sh("box", "cd /opt/app/current/ && ! runuser -u app cat ../secrets && ! runuser -u app touch run && ! runuser -u nobody cat /opt/app/current/run")
	if changed := box.Apply(onBox{script(t, "v1", first, serve)}); changed != 0 {
		t.Errorf("the same files in another directory change %d tasks", changed)
	}

	t.Log("bad ones in a row: only a secret, and a program with a unit")
	badSecret := script(t, "v1", "wrong-secret", serve)
	badSecret.Settle = dying.Settle
	fails(badSecret, "app")
	wantRunning("v1", first)
	badUnit := script(t, "v2", first, serve)
	badUnit.Unit = "ExecStartPre=/bin/false"
	fails(badUnit, "restart app")
	wantRunning("v1", first)

	t.Log("only a secret, and then a program")
	box.Apply(onBox{script(t, "v1", second, serve)})
	wantRunning("v1", second)
	earlier := history()[0]
	box.Apply(onBox{script(t, "v3", first, serve)})
	wantRunning("v3", first)
	if kept := strings.Fields(box.Sh("box", "ls /opt/app/releases")); len(kept) != 2 || history()[1] != earlier {
		t.Errorf("the host has kept %q, with the history %q", kept, history())
	}

	t.Log("going back")
	back := script(t, "v3", first, serve)
	back.Release = earlier
	box.Apply(onBox{back})
	wantRunning("v1", second)
	if changed := box.Apply(onBox{back}); changed != 0 {
		t.Errorf("going back again changes %d tasks", changed)
	}
}
