//go:build lab

package shipping_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// hrun must refuse exactly those drop-ins with which systemd gives the process another value.
func TestLabDropInsAreReadAsSystemdDoes(t *testing.T) {
	box := containertest.Start(t, "box\n", vm.Parameters{})
	s := shellService("app", "exec sleep infinity", "Type=exec")
	s.Environment = map[string]string{"KEY": "shipped"}
	box.Apply(onBox{s})
	box.Sh("box", "mkdir /etc/systemd/system/app.service.d && echo OTHER=1 >/etc/adds && echo ' KEY=local' >/etc/default/app")
	for lines, overrides := range map[string]bool{
		"Environment=KEY=local":          false,
		"EnvironmentFile=/etc/adds":      false,
		"UnsetEnvironment=KEY=local":     false,
		"EnvironmentFile=-%E/default/%N": true,
		"UnsetEnvironment=A \\\n\tKEY":   true,
	} {
		environment := box.Sh("box", sh.Cmd("printf", `[Service]\n%s\n`, lines)+` >/etc/systemd/system/app.service.d/local.conf &&
systemctl daemon-reload && systemctl reset-failed app && systemctl restart app &&
tr '\0' '\n' </proc/"$(systemctl show --value -p MainPID app)"/environ`)
		_, err := box.Try(onBox{s})
		overridden := !strings.Contains(environment, "KEY=shipped\n")
		refused := strings.Contains(fmt.Sprint(err), "the release's KEY")
		if overridden != overrides || refused != overrides || !refused && err != nil {
			t.Errorf("%q: overridden: %t, error: %v", lines, overridden, err)
		}
	}
}
