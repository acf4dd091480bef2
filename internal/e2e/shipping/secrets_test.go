//go:build lab

package shipping_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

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

const failingMigration = `ExecStartPre=/bin/sh -c "echo no such table; exit 1"`

func shellService(name, body, unit string) ship.Service {
	return ship.Service{
		Name: name, Files: map[string]string{"run": body}, Command: []string{"/bin/sh", "run"}, Unit: unit,
		Settle: time.Second, Within: time.Minute,
	}
}

// withKey provides a secret file as the manual suggests, on a host that is drained for any change.
func withKey(s ship.Service, value string) onBox {
	return onBox{recipes.RoleFunc(func(h *recipes.Host) error {
		h.RollingUpdate(&recipes.Rolling{
			Name: "update", Before: []tasks.Task{file.Content{Path: "/srv/drained"}}, After: []tasks.Task{file.Absent{Path: "/srv/drained"}},
		})
		key := file.Secret{Path: "/etc/" + s.Name + ".key", Body: sh.NewSecret(value), Owner: "root:users", Mode: 0o640}
		h.DoThen(key, h.Handler("restart "+s.Name, systemd.Restart(s.Name+".service")))
		return s.On(h)
	})}
}

func TestLabRotatedSecretFile(t *testing.T) {
	box := containertest.Start(t, "box\n", vm.Parameters{})
	for _, c := range []struct {
		name, path, unit string
		meanwhile        sh.Script
	}{
		{"direct", "/etc/direct.key", "SupplementaryGroups=users", "true"},
		{"loaded", "$CREDENTIALS_DIRECTORY/key", "LoadCredential=key:/etc/loaded.key", "printf rotated-value >/etc/loaded.key"}, // as a killed run does
	} {
		body := `key=$(cat ` + c.path + `) || exit; trap 'echo "closing $key"; sleep 1; exit' TERM; sleep infinity & wait`
		s := shellService(c.name, body, c.unit)
		box.Apply(withKey(s, "earlier-value"))
		changed := box.Apply(withKey(s, "earlier-value"))
		if changed != 0 {
			t.Errorf("%s: a second run changes %d tasks", c.name, changed)
		}
		box.Sh("box", c.meanwhile)

		var shown strings.Builder
		options := box.Options()
		options.Reporter = report.Func(func(e report.Event) { fmt.Fprintf(&shown, "%+v\n", e) })
		s.Unit += "\n" + failingMigration
		_, err := runner.New(box.Inventory, options).Apply(t.Context(), withKey(s, "rotated-value"))
		fmt.Fprintln(&shown, err)
		wantText(t, shown.String(), "closing "+sh.Masked)
		if strings.Contains(shown.String(), "earlier-value") {
			t.Errorf("%s: the output has the earlier secret:\n%s", c.name, &shown)
		}
	}
}
