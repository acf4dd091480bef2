package qdevice

import (
	"strings"
	"testing"
)

func TestArbiterRestartsOnlyIfThatLoadsItsOptions(t *testing.T) {
	const unit = `
ExecStart={ path=/usr/bin/corosync-qnetd ; argv[]=/usr/bin/corosync-qnetd -f $COROSYNC_QNETD_OPTIONS ; ignore_errors=no }
EnvironmentFiles=/etc/default/corosync-qnetd (ignore_errors=yes)
`
	debug := strings.Replace(unit, "-f", "-f -d", 1)
	for name, c := range map[string]struct {
		got             string
		restarts, fails bool
	}{
		"stopped":              {},
		"current":              {got: "-f -s req -c on \n"},
		"other options":        {got: "-f -s on " + unit, restarts: true},
		"more options":         {got: "-f -s req -c on -m 2 " + unit, restarts: true},
		"other certificates":   {got: "-f -s req -c on \n" + replacedDatabase, restarts: true},
		"added by the unit":    {got: "-f -d -s req -c on " + debug},
		"spelled out":          {got: "-f -d -s req -c on " + strings.Replace(debug, "$"+optionsVariable, optionsValue, 1)},
		"overridden, and old":  {got: "-f -d -s on " + debug, fails: true},
		"another file applies": {got: "-f " + unit + "EnvironmentFiles=/etc/own (ignore_errors=no)\n", fails: true},
	} {
		change, err := loadedOptions{}.Plan(c.got)
		if change.Empty() == c.restarts || (err != nil) != c.fails {
			t.Errorf("%s: %+v, %v", name, change, err)
		}
	}
}
