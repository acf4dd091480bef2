package corosync

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestOnlyWhatCorosyncItselfUsesIsPrinted(t *testing.T) {
	const process = `cd "$ROOT" && mkdir -p 1/fd 1/net && echo 1 >pid && : >log && : >old && ln -s ../../log 1/fd/3 || exit
for n in 71 72 73; do ln -s "socket:[$n]" 1/fd/$n; done
rows() { printf '  12: %s 00000000:%s 07 0:0 0:0 0 0 0 %s 2 0 0\n' "$@"; }
rows 0100000A:151D 0000 71 0100000A:9C40 0035 72 0100000A:007B 0000 7 00000000:151E 0000 8 >1/net/udp
rows 000000FD000000000000000001000000:151E 0000 73 >1/net/udp6`
	const rest = "\nactual node 2 2Node WaitForAll\nactual udp 0100000A:151D\nactual foreign 00000000:151E\nactual udp 000000FD000000000000000001000000:151E\n"
	script := sh.Script(strings.NewReplacer("/proc/", "./", pidPath, "pid").Replace(string(printActual)))
	for _, kind := range taskstest.Kinds() {
		h := taskstest.NewHost(t, kind, map[string]string{"corosync-cmapctl": ":", "corosync-quorumtool": `printf 'Node ID:   2\nFlags:   2Node Quorate WaitForAll \n'`})
		h.Run(process)
		for log, state := range map[string]string{"log": "open", "old": "closed", "missing": "closed"} {
			r := h.Run(`cd "$ROOT"; corosync_keys='totem.interface.1.mcastport (u16) = 5406' corosync_log=` + sh.Word(log) + "\n" + script)
			if r.Stdout != "actual log "+state+rest {
				t.Errorf("%s, %s: %+v", kind, log, r)
			}
		}
	}
}

func TestEachLinkHasThePortOfItsOwnSocket(t *testing.T) {
	const cmap = `totem.interface.0.mcastport (u16) = 5405
totem.interface.1.mcastport (u16) = 5406
nodelist.node.0.nodeid (u32) = 1
nodelist.node.0.ring0_addr (str) = 10.0.0.1
nodelist.node.0.ring1_addr (str) = fd00::1
`
	const node, peer = "actual node 1\n", "nodelist.node.1.nodeid (u32) = 2\n"
	const first, second = "actual udp 0100000A:", "actual udp 000000FD000000000000000001000000:"
	const both = first + "151D\n" + second + "151E\n"
	for name, c := range map[string]struct{ printed, ports, warning string }{
		"never reloaded": {peer, "5405 5406", ""},
		"no peer":        {node, "5405 5406", ""},
		"current":        {node + peer + both, "5405 5406", ""},
		"swapped":        {node + peer + first + "151E\n" + second + "151D\n", "5406 5405", ""},
		"one is missing": {node + peer + first + "151D\n", "5405 none", ""},
		"big-endian":     {node + peer + "actual udp 0A000001:151D\nactual udp FD000000000000000000000000000001:1528\n", "5405 5416", ""},
		"no sockets":     {node + peer, "5405 5406", "no UDP socket"},
		"old and new":    {node + peer + both + first + "1527\n", "5405,5415 5406", ""},
		"no answer":      {peer + both, "5405 5406", "does not answer"},
	} {
		printed := cmapHeading + cmap + c.printed
		d := parseDaemon(printed)
		if d.running.settings[portSetting] != c.ports || !strings.Contains(d.unchecked, c.warning) || c.warning == "" && d.unchecked != "" {
			t.Errorf("%s: got %q and %q", name, d.running.settings[portSetting], d.unchecked)
		}
	}
}

func TestUncheckedSettingsWarnUnlessARestartIsPending(t *testing.T) {
	for pending, warns := range map[string]bool{Reload: true, RestartEverywhere: false} {
		change, err := current{Kind: startup}.Plan(cmapHeading + "actual log \npending " + pending)
		if err != nil || !change.Empty() || strings.Contains(change.Warning, "[unchecked-daemon]") != warns {
			t.Errorf("with %q pending: %+v, %v", pending, change, err)
		}
	}
}

func TestWaitForAllIsTakenFromTheFlags(t *testing.T) {
	for _, c := range []struct{ shown, flags, want string }{
		{"", "", ""}, {"", "2Node WaitForAll", ""}, {"0", "2Node", "0"}, {"1", "WaitForAll", "1"},
		{"", "WaitForAll", "1"}, {"", "2Node", "0"}, {"0", "2Node WaitForAll", "1"}, {"1", "", "0"},
	} {
		settings := map[string]string{"quorum.wait_for_all": c.shown}
		actual{flags: strings.Fields(c.flags)}.correctQuorum(settings)
		if len(settings) != 1 || settings["quorum.wait_for_all"] != c.want {
			t.Errorf("%+v: got %v", c, settings)
		}
	}
}

func TestLogThatStaysClosedIsAFailure(t *testing.T) {
	script := sh.Script(strings.NewReplacer("/proc/", "./", pidPath, "pid").Replace(string(reopenLog)))
	for _, kind := range taskstest.Kinds() {
		for cmapctl, status := range map[string]int{":": 1, "ln -sf ../../log 1/fd/4": 0, "ln -sf ../root/log 1/fd/4": 0} {
			h := taskstest.NewHost(t, kind, map[string]string{"corosync-cfgtool": "exit 1", "corosync-cmapctl": cmapctl})
			r := h.Run(`cd "$ROOT" && mkdir -p 1/fd 1/root && echo 1 >pid && touch log 1/root/log 1/fd/3 || exit 9; corosync_log=log; ` + script)
			if r.Status != status {
				t.Errorf("%s, %s: %+v", kind, cmapctl, r)
			}
		}
	}
}

func TestFileThatHrunHasNotWrittenWarns(t *testing.T) {
	probe := sh.Script(strings.NewReplacer("/proc/", "./", "/run/systemd/", "./", confPath, "conf", pidPath, "pid").Replace(string(current{}.Probe())))
	for _, kind := range taskstest.Kinds() {
		for files, warns := range map[sh.Script]bool{"echo 1 | tee pid >conf": true, "echo 1 >pid": true, "echo 1 >conf": false, "echo 1 >pid; echo '# Written by hrun' >conf": false} {
			h := taskstest.NewHost(t, kind, map[string]string{"corosync-cmapctl": "echo totem.version"})
			r := h.Run(`cd "$ROOT" && mkdir 1 && echo '1 (corosync) S 0' >1/stat || exit; ` + files + "\n" + probe)
			change, err := current{Kind: startup}.Plan(r.Stdout)
			if r.Status != 0 || err != nil || !change.Empty() || (change.Warning != "") != warns {
				t.Errorf("%s, %s: %+v, %+v, %v", kind, files, r, change, err)
			}
		}
	}
}
