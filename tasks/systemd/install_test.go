package systemd

import (
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// installer answers as systemctl of systemd 252 does about three units, each of
// which is enabled in a way of its own: shop-backend, whose alias shop is there
// only while it is enabled; oldd, which has an init script; and also, whose
// [Install] section has nothing but "Also=shop-backend.service".
const installer = `
verb=$1
for name; do :; done
name=${name%.service}
is() { [ -e "$ROOT/$1" ]; }
word() { if is "$1"; then echo "$2"; else echo "$3"; fi; }
case "$*" in *UnitPath) echo "$ROOT/none $ROOT/units"; exit ;; esac
case $name in shop) if is enabled; then name=shop-backend; fi ;; esac
case $verb:$name in
show:shop) printf '%s\n' Id=shop.service Names=shop.service LoadState=not-found ActiveState=inactive SubState=dead UnitFileState= NeedDaemonReload=no; exit ;;
*:shop) echo "Unit shop.service not loaded." >&2; exit 5 ;;
esac
case $verb in
show)
	echo "Id=$name.service"
	echo "Names=$name.service$(word enabled ' shop.service')"
	echo LoadState=loaded
	echo "ActiveState=$(word active active inactive)"
	echo "SubState=$(word active running dead)"
	case $name in
	oldd) echo UnitFileState=generated ;;
	also) echo UnitFileState=indirect ;;
	*) echo "UnitFileState=$(word enabled enabled disabled)" ;;
	esac
	echo NeedDaemonReload=no ;;
cat) printf '%s\n' '[Install]' Also=shop-backend.service ;;
is-enabled) word enabled enabled disabled; is enabled ;;
enable) : >"$ROOT/enabled" ;;
disable) rm -f "$ROOT/enabled" ;;
start) : >"$ROOT/active" ;;
stop) rm -f "$ROOT/active" ;;
*) exit 1 ;;
esac`

// there returns a Setup of a host where the units are as said: "enabled", "active".
func there(states ...string) func(testing.TB, string) {
	return func(t testing.TB, root string) {
		write(t, root, "units/shop-backend.service", "[Install]\nWantedBy=multi-user.target\nAlias=store.service shop.service\n")
		for _, s := range states {
			write(t, root, s, "")
		}
	}
}

func TestEnabledInEveryWay(t *testing.T) {
	testenv.NeedRoot(t)
	var cases []taskstest.Case
	for _, name := range []string{"shop", "oldd", "also"} {
		cases = append(cases,
			taskstest.Case{Name: name + " to run", Task: is(Running(name)), Setup: there()},
			taskstest.Case{Name: name + " runs", Task: is(Running(name)), Setup: there("enabled", "active"), InSync: true},
			taskstest.Case{Name: name + " to be off", Task: is(Off(name)), Setup: there("enabled", "active")},
			taskstest.Case{Name: name + " disabled and running", Task: is(Off(name)), Setup: there("active")},
			taskstest.Case{Name: name + " is off", Task: is(Off(name)), Setup: there(), InSync: true},
		)
	}
	for i := range cases {
		cases[i].Commands, cases[i].MachineTools = map[string]string{"systemctl": installer, "journalctl": ""}, true
	}
	taskstest.ConformInTurn(t, cases...)
}

// The cluster knows the service by its own name, the task by an alias.
func TestManagedUnderAnotherName(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": installer})
	there("enabled")(t, h.Root)
	write(t, h.Root, "pacemaker/cib/cib.xml", `<primitive id="p" class="systemd" type="shop-backend"/>`+"\n")
	u := Running("shop")
	u.pacemaker = h.Root + "/pacemaker"
	if _, err := h.Plan(u); err == nil || !strings.Contains(err.Error(), "manages it as resource p (systemd:shop-backend)") {
		t.Errorf("error is %v", err)
	}
}

// A stopped service is not off while its socket can start it.
func TestStoppedWithItsSocketOpen(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": `case "$*" in
*is-active*docker.socket) ;;
*is-active*) exit 3 ;;
*) printf '%s\n' LoadState=loaded ActiveState=inactive SubState=dead UnitFileState=disabled NeedDaemonReload=no "TriggeredBy=docker.path docker.socket" ;;
esac`})
	c, err := h.Plan(Off("docker"))
	if want := "docker.socket can start it again"; err != nil || !c.Empty() || !strings.Contains(c.Warning, want) || strings.Contains(c.Warning, "path") {
		t.Errorf("%+v, %v, want a warning that %s", c, err, want)
	}
	if c, err := h.Plan(Unit{Name: "docker", Mask: Masked, State: Stopped}); err != nil || c.Warning != "" {
		t.Errorf("masked: %+v, %v", c, err)
	}
}

// A handler that leaves a service stopped, because a condition keeps systemd from starting
// it again, does not pass for done. One that never ran, as chrony in a container, is no
// reason to fail.
func TestRestartThatSystemdSkips(t *testing.T) {
	for _, ran := range []bool{true, false} {
		h := taskstest.NewHost(t, "dash", map[string]string{"journalctl": "", "systemctl": `case "$*" in
*is-active*) ` + strconv.FormatBool(ran) + ` ;;
*ConditionResult*) printf '%s\n' ActiveState=inactive ConditionResult=no ConditionTimestampMonotonic=12 ;;
esac`})
		for _, a := range []tasks.Action{Restart("x"), Reload("x")} {
			if r := h.Run(a.Do()); (r.Status != 0) != ran || strings.Contains(r.Stderr, "is not met") != ran {
				t.Errorf("%T, ran %v: exited with %d and %q", a, ran, r.Status, r.Stderr)
			}
		}
	}
}

// A unit that could not be started again keeps running, so that the next run tells it, too.
func TestRestartThatWouldOnlyStop(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{
		"systemd-analyze": "echo 'x.service: ConditionPathExists=/etc/x failed.' >&2; exit 1",
		"systemctl":       `case "$*" in *is-active*) ;; *CanReload*) echo no ;; show*) ;; *) echo "$@" ;; esac`,
	})
	for _, a := range []tasks.Action{Restart("x"), Reload("x")} {
		if r := h.Run(a.Do()); r.Status != 1 || r.Stdout != "" || !strings.Contains(r.Stderr, "ConditionPathExists=/etc/x") {
			t.Errorf("%T: exited with %d, %q and %q", a, r.Status, r.Stdout, r.Stderr)
		}
	}
}

// A file that exists only at run time may come from another unit.
func TestCheckKnowsWhatKeepsAUnitFromStarting(t *testing.T) {
	for said, want := range map[string]int{
		"x.service: ConditionPathExists=/etc/x failed.\nConditions failed.": 1,
		"x.service: AssertCapability=CAP_SYS_TIME failed.\nAsserts failed.": 1,
		"x.service: ConditionPathExists=/run/x failed.\nConditions failed.": 0,
		"x.service: ConditionPathExists=|/x failed.\nConditions succeeded.": 0,
		"systemd-analyze: unrecognized option '--unit=x.service'":           0,
		"Unit x.service not found.":                                         0,
		"Failed to initialize manager: Permission denied":                   0,
	} {
		status := "exit 1"
		if strings.Contains(said, "Conditions succeeded") {
			status = "exit 0"
		}
		h := taskstest.NewHost(t, "dash", map[string]string{"systemd-analyze": "printf '%b\\n' " + sh.Quote(said) + " >&2; " + status})
		if r := h.Run(startable("x")); r.Status != want {
			t.Errorf("%q: exited with %d and %q, want %d", said, r.Status, r.Stderr, want)
		}
	}
}

// Files on a mount cannot exist before it is mounted.
func TestCheckLeavesToSystemdWhatAnotherUnitBrings(t *testing.T) {
	for state, want := range map[string]int{"active\ninactive": 0, "active\nactive": 1} {
		h := taskstest.NewHost(t, "dash", map[string]string{
			"systemd-analyze": "echo 'x.service: ConditionPathIsMountPoint=/srv/data failed.'; exit 1",
			"systemctl":       `case "$*" in "is-active -- -.mount srv-data.mount") printf '%s\n' '` + state + `' ;; show*) printf '%s\n' -.mount srv-data.mount ;; esac`,
		})
		if r := h.Run(startable("x")); r.Status != want {
			t.Errorf("%q: exited with %d and %q, want %d", state, r.Status, r.Stderr, want)
		}
	}
}

// To systemctl it is a success if a condition keeps a unit from starting.
func TestStartThatSystemdSkips(t *testing.T) {
	const line = "NTP client was skipped because of an unmet condition check (ConditionCapability=CAP_SYS_TIME)."
	for name, c := range map[string]struct{ shown, journal, want string }{
		"known":                {"ConditionResult=no\nConditionTimestampMonotonic=12", line, "is not met: " + line},
		"known, no journal":    {"ConditionResult=no\nConditionTimestampMonotonic=12", "", "is not met: see systemctl status"},
		"forgotten":            {"ConditionResult=no\nConditionTimestampMonotonic=0", line, "is not met: " + line},
		"ended, and forgotten": {"ConditionResult=no\nConditionTimestampMonotonic=0", "Finished", ""},
		"ended":                {"ConditionResult=yes\nConditionTimestampMonotonic=12", "", ""},
	} {
		h := taskstest.NewHost(t, "dash", map[string]string{
			"systemctl":  "case $1 in show) printf '%s\\n' 'ActiveState=inactive\n" + c.shown + "' ;; esac",
			"journalctl": "echo '" + c.journal + "'",
		})
		change, err := Unit{Name: "chrony", State: Started}.Plan(shown("loaded", "inactive", "dead", "enabled", "no"))
		if err != nil {
			t.Fatal(err)
		}
		if r := h.Run(change.Script()); (r.Status != 0) != (c.want != "") || !strings.HasSuffix(r.Stderr, strings.TrimPrefix(c.want+"\n", "\n")) {
			t.Errorf("%s: exited with %d and %q, want %q", name, r.Status, r.Stderr, c.want)
		}
	}
}
