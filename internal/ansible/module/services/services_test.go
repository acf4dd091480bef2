package services

import (
	"fmt"
	"net"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv/porttest"
	"github.com/hrun-dev/hrun/internal/hosttask/initsys"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

type (
	args = scratchtest.Args
	want = module.Result
)

func TestWaitFor(t *testing.T) {
	for _, kind := range []string{"dash", "busybox"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			h := scratchtest.New(t, kind, Modules(), nil)
			l := porttest.Listen(t)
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
			return jinja.DictOf("unit", "web", "state", initsys.Stopped), nil
		}
		return jinja.DictOf("name", "other"), nil
	}
	h.Expect("service", args{"use": "systemd"}, want{"name": "web", "state": initsys.Stopped})
	h.Expect("service", args{"use": "systemd", "state": initsys.Started}, want{"name": "web", "state": initsys.Started})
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
