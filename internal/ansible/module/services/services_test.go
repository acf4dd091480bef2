package services

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

type (
	args = scratchtest.Args
	want = module.Result
)

func TestPlans(t *testing.T) {
	unit := func(active, file string) string {
		return "systemd\nId=web.service\nLoadState=loaded\nActiveState=" + active + "\nUnitFileState=" + file + "\n"
	}
	for _, tt := range []struct {
		s         service
		got, want string // the steps, or the error
	}{
		{service{State: started, Enabled: on}, unit("activating", "static"), ""},
		{service{State: started, Enabled: on}, unit("failed", "enabled-runtime"), "enabled started"},
		{service{State: stopped, Enabled: off}, unit("deactivating", "generated") + "is-enabled=enabled\n", "disabled stopped"},
		{service{Enabled: on}, unit("active", "indirect") + "also=enabled disabled\n", "enabled"},
		{service{Enabled: on}, unit("active", "indirect") + "also=enabled static\n", ""},
		{service{Enabled: off}, unit("active", "indirect") + "also=enabled disabled\n", "disabled"},
		{service{State: reloaded}, unit("inactive", "enabled"), "started"},
		{service{State: reloaded}, unit("active", "enabled"), "reloaded"},
		{service{State: restarted}, unit("active", "enabled"), "restarted"},
		{service{State: started, Enabled: on, Masked: off}, unit("inactive", "masked"), "unmasked enabled started"},
		{service{State: stopped, Enabled: off, Masked: on}, unit("active", "enabled"), "disabled masked stopped"},
		{service{State: started}, unit("inactive", "masked"), "unit web.service is masked, so it cannot be enabled or started"},
		{service{State: stopped}, "systemd\nLoadState=not-found\n", "Could not find the requested service web: host"},
		{service{Masked: on}, "systemd\nLoadState=not-found\n", "masked"},
		{service{State: started, Enabled: on}, "unit files\nUnitFileState=disabled\nignores-commands=yes\n", "enabled"},
		{service{State: started}, "unit files\nUnitFileState=disabled\ncannot-control=no bus\n", "cannot control web: no bus"},
		{service{State: started}, "unit files\nUnitFileState=\ncannot-control=no bus\n", "Could not find the requested service web: host"},
		{service{State: started, Enabled: on}, "openrc\ncrashed\nboot\n", "enabled started"},
		{service{State: started, Enabled: on, Runlevel: "boot"}, "openrc\nstopped\nboot\npattern=started\n", ""},
		{service{State: started}, "openrc\nunknown\n", "Could not find the requested service web: host"},
		{service{Enabled: on, Runlevels: []string{"2", "3"}}, "sysv\nstatus=started\nrunlevels=25\n", "enabled"},
		{service{Enabled: off, Runlevels: []string{"3"}}, "sysv\nstatus=started\nrunlevels=25\n", ""},
		{service{Masked: on}, "sysv\nstatus=started\nrunlevels=\n", "cannot mask or unmask web: systemd does not manage it"},
	} {
		tt.s.Name, tt.s.Scope = "web", "system"
		c, err := tt.s.Plan(tt.got)
		var got []string
		for _, step := range c.Steps {
			got = append(got, step.Want)
		}
		if err != nil {
			got = []string{err.Error()}
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%+v after %q: got %q, want %q", tt.s, tt.got, got, tt.want)
		}
		taskstest.Syntax(t, "scripts", sh.Lines(sh.Subshell(tt.s.Probe()), c.Script()))
	}
}

func TestUnitsShareAQuery(t *testing.T) {
	h := taskstest.NewHost(t, "busybox", map[string]string{"systemctl": `gap=
for unit; do
	case $3 in Names,*) names="Names=other.service $unit\n" ;; esac
	case $unit in *.service) printf "${gap}Id=$unit\n${names}ActiveState=active\n"; gap='\n' ;; esac
done`})
	a, b := service{Name: "a", Scope: "system", Enabled: on}, service{Name: "b", Scope: "system"}
	for _, s := range []service{a, b} {
		if answer, ok := h.Answer(s, a, b); !ok || answer != h.Probe(s) {
			t.Errorf("%s: the answer is %q, %t; the probe prints %q", s, answer, ok, h.Probe(s))
		}
	}
}

func TestWaitFor(t *testing.T) {
	for _, kind := range []string{"dash", "busybox"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			h := scratchtest.New(t, kind, Modules(), nil)
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			port := l.Addr().(*net.TCPAddr).Port
			go func() {
				for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
					_, _ = conn.Write([]byte("SSH-2.0-Test\n"))
					_ = conn.Close()
				}
			}()
			h.Expect("wait_for", args{"port": port}, want{"changed": false, "port": port, "state": "started"})
			h.Expect("wait_for", args{"port": port, "search_regex": `(?<=-)(?P<v>\d)\.(\d)`}, want{"match_groups": []string{"2", "0"}, "match_groupdict": jinja.DictOf("v", "2")})
			h.Expect("wait_for", args{"port": port, "state": "drained", "timeout": 1}, want{"failed": true, "msg": fmt.Sprintf("Timeout when waiting for 127.0.0.1:%d to drain", port)})
			h.Expect("wait_for", args{"port": port, "state": "drained", "exclude_hosts": "::1,127.0.0.1"}, nil)
			h.Expect("wait_for", args{"port": port, "state": "drained", "active_connection_states": "SYN_SENT"}, nil)
			_ = l.Close()
			h.Expect("wait_for", args{"port": port, "state": "stopped"}, nil)
			taskstest.Files(map[string]string{"/log": "starting\nready\n"})(t, h.Root)
			h.Expect("wait_for", args{"path": "~/log", "search_regex": "^ready$"}, want{"path": "~/log"})
			h.Expect("wait_for", args{"path": "nosuch", "search_regex": "^", "timeout": 0, "msg": "late"}, want{"failed": true, "msg": "late"})
			h.Expect("wait_for", args{"path": "nosuch", "state": "absent"}, nil)
		})
	}
}

func TestRebootSparesTheControlNode(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), nil)
	h.Check = true
	h.Expect("reboot", args{"reboot_command": "/bin/false"}, want{"failed": true, "msg": "rebooting this host would reboot the control node"})
}

func TestRebootCommand(t *testing.T) {
	h := taskstest.NewHost(t, "busybox", nil)
	taskstest.Files(map[string]string{"/full/shutdown": "#!/bin/sh\necho shutdown $*", "/small/reboot": "#!/bin/sh\necho reboot $*"})(t, h.Root)
	h.Run(sh.Cmd("chmod", "+x", h.Root+"/full/shutdown", h.Root+"/small/reboot"))
	for want, given := range map[string]args{
		"shutdown -r +0 bye\n": {"search_paths": h.Root + "/small," + h.Root + "/full", "msg": "bye"},
		"reboot\n":             {"search_paths": h.Root + "/small"},
		"reboot -f\n":          {"search_paths": h.Root + "/small", "reboot_command": "reboot -f"},
		`Unable to find command "shutdown" in search paths: ` + h.Root + "\n": {"search_paths": h.Root},
	} {
		bound, err := rebootModule().Bind(jinja.FromGo(given).(*jinja.Dict))
		if err != nil {
			t.Fatal(err)
		}
		if r := h.Run(rebootCommand(&module.Call{Args: bound}, 0) + "\n\"$@\""); r.Stdout+r.Stderr != want {
			t.Errorf("%v: %+v, want %q", given, r, want)
		}
	}
}

func TestServiceTakesTheDefaultsOfItsManager(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{"systemctl": `printf 'Id=web.service\nLoadState=loaded\nActiveState=active\nUnitFileState=enabled\n'`})
	h.Check = true
	h.Call.Defaults = func(m module.Module) (*jinja.Dict, error) {
		if m.Names[0] == "systemd" {
			return jinja.DictOf("unit", "web", "state", stopped), nil
		}
		return jinja.DictOf("name", "other"), nil
	}
	h.Expect("service", args{"use": "systemd"}, want{"name": "web", "state": stopped})
	h.Expect("service", args{"use": "systemd", "state": started}, want{"name": "web", "state": started})
}

func TestUnknownStatusIsNotStopped(t *testing.T) {
	h := scratchtest.New(t, "dash", nil, nil)
	s := service{Name: "web", State: stopped}
	probe := sh.Script(strings.ReplaceAll(string(s.probeScript()), "/etc/init.d", h.Root))
	for status, fails := range map[string]bool{"3": false, "4": true, "126": true} {
		r := h.Run(sh.Cmd("printf", `#!/bin/sh\nexit %s\n`, status) + ` >"$ROOT/web"; chmod +x "$ROOT/web"` + "\n" + probe)
		if (r.Status != 0) != fails || strings.Contains(r.Stdout, "status=stopped") == fails {
			t.Errorf("status %s: got %+v, want a failure: %t", status, r, fails)
		}
	}
}

func TestLinksCountThatSystemdHasNotNoticed(t *testing.T) {
	for _, c := range []struct {
		load, cached, onDisk string
		given                args
		changed              bool
	}{
		{"loaded", "enabled", "disabled", args{"enabled": true}, true},
		{"loaded", "disabled", "enabled", args{"enabled": false}, true},
		{"loaded", "disabled", "enabled", args{"enabled": true}, false},
		{"masked", "masked", "not-found", args{"masked": true}, true},
		{"loaded", "enabled", "masked", args{"masked": false}, true},
	} {
		h := scratchtest.New(t, "dash", Modules(), map[string]string{"systemctl": `case $* in
'is-enabled -- web.service') echo ` + c.onDisk + ` ;;
show*) printf '%s\n' 'ExecStart={ argv[]=web -DnodeId=3 }' Id=web.service LoadState=` + c.load + ` ActiveState=active UnitFileState=` + c.cached + ` ;;
esac`})
		h.Check, c.given["name"] = true, "web"
		h.Expect("systemd", c.given, want{"changed": c.changed})
	}
}
