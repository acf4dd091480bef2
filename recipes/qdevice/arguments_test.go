package qdevice

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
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

func TestDatabaseThatChangedAfterTheStartIsFound(t *testing.T) {
	dir := t.TempDir()
	for _, prelude := range []string{"", "find() { return 1; }\n"} {
		for age, want := range map[time.Duration]bool{time.Hour: true, -time.Hour: false} {
			started := time.Now().Add(-age)
			create := func(name string) error { return os.WriteFile(dir+name, nil, 0o600) }
			err := errors.Join(create("/cert9.db"), create("/key4.db"), create("/pid"), os.Chtimes(dir+"/pid", started, started))
			if err != nil {
				t.Fatal(err)
			}
			out, err := exec.Command("sh", "-c", prelude+string(printTouched(dir, dir+"/pid"))).Output()
			if err != nil || strings.Contains(string(out), touchedDatabase) != want {
				t.Errorf("with %q, started %v ago: got %q; error: %v", prelude, age, out, err)
			}
		}
	}
}
