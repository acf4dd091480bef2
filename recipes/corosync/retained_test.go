package corosync

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// retained.txt is the output of the tools of corosync 3.1.7, after one reload had added compression,
// config_version and a monitor, and another had removed them.
func TestProbeFindsWhatReloadsHaveLeft(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	conf, captured := read("reference.conf"), read("reference.cmap")+read("retained.txt")
	const monitor = "resources.system.memory_used."
	clean := strings.NewReplacer("(u64) = 4\n", "(u64) = 0\n", "= 6179", "= 0", "= 30\n", "= 6\n", monitor, "gone.").Replace(captured)
	edited := func(edits ...string) string { return strings.NewReplacer(edits...).Replace(clean) }
	probe := sh.Script(strings.NewReplacer("/proc/", "./", "/run/", "./", directory, ".").Replace(string(current{}.Probe())))
	for _, shell := range taskstest.Kinds() {
		h := taskstest.NewHost(t, shell, map[string]string{
			"corosync-cmapctl":    `echo cmapctl >>calls; for prefix; do grep "^$prefix" answers || :; done`,
			"corosync-quorumtool": `echo quorumtool >>calls; sed -n '/^Quorum information/,$p' answers`,
		})
		ask := func(answers string) string {
			return h.Run(sh.Lines(`cd "$ROOT"`, "mkdir -p 1", "echo '1 (corosync) S 0' >1/stat", "echo 1 >corosync.pid", ": >calls",
				sh.Cmd("printf", "%s", conf)+" >corosync.conf", sh.Cmd("printf", "%s", answers)+" >answers", sh.Group(probe))).Stdout
		}
		for _, c := range []struct {
			answers string
			kind    kind
			fields  []string
		}{
			{clean, "", nil},
			{captured, startup, []string{monitor + "max", monitor + "poll_period", monitor + "recovery", "resources.watchdog_timeout", "totem.config_version", "totem.knet_compression_model"}},
			{edited("1.config_version (u64) = 0", "1.config_version (u64) = 4"), "", nil},
			{edited("uncompressed_packets (u64) = 0", "uncompressed_packets (u64) = 9"), startup, []string{"totem.knet_compression_model"}},
			{edited("= 1500", "= 4500"), tuning, []string{"totem.interface.knet_ping_timeout"}},
			{edited("status (i32) = 1", "status (i32) = 7"), tuning, []string{"last reload"}},
			{edited("config.reload_", "gone.", "_reload_in_progress (u8) = 0", "_reload_in_progress (u8) = 1"), tuning, []string{"last reload"}},
			{edited("barrier (u32) = 2", "barrier (u32) = 3"), tuning, []string{"expected votes"}},
			{edited("barrier (u32) = 2", "barrier (u32) = 1"), "", nil},
			{edited("config.reload_", "gone.", "2          1 ", "2          3 ") + cancelKey + " (u8) = 0\n", tuning, []string{"node.2.quorum_votes"}},
			{clean + "0 0 Qdevice (votes 2)\n", tuning, []string{"votes of the arbiter"}},
		} {
			d := parseDaemon(ask(c.answers))
			got, steps := d.behind(parse(conf))
			var fields []string
			for _, s := range steps {
				fields = append(fields, s.Field)
			}
			if got != c.kind || !slices.Equal(fields, c.fields) || d.unreadable != nil {
				t.Errorf("%s: got %q for %q, %v, want %q for %q", shell, got, fields, d.unreadable, c.kind, c.fields)
			}
		}
		if ask(captured) != ask(strings.NewReplacer("= 6179", "= 7000", "= 156140", "= 156150", "joined", "left").Replace(captured)) {
			t.Errorf("%s: the output changes with time", shell)
		}
		ask(edited("config.reload_", "gone.", "rx (u64) = 11", "rx (u64) = 0"))
		calls := h.Run(`cat "$ROOT/calls"`).Stdout
		if calls != "cmapctl\n" {
			t.Errorf("%s: without a reload, the probe runs %q", shell, calls)
		}
	}
}

func TestDeviceKeepsTheWaitForAllOfItsStart(t *testing.T) {
	for _, c := range []struct {
		algorithm, recorded, now string
		want                     kind
	}{
		{"lms", "1", "", startup}, {"lms", "0", "1", startup},
		{"lms", "0", "", ""}, {"lms", "1", "1", ""}, {"lms", "", "1", ""}, {"ffsplit", "1", "", ""},
	} {
		cmap := cmapHeading + "nodelist.node.0.nodeid (u32) = 1\nquorum.device.net.algorithm (str) = " + c.algorithm + "\nquorum.wait_for_all (u8) = " + c.now
		got, _ := parseDaemon(cmap + "\nretained device.pid 7\n" + deviceRecordKey + " (str) = 7 " + c.recorded).behind(parseDaemon(cmap).running)
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestUnrecordedDeviceWarnsAfterAReload(t *testing.T) {
	const lms, runs, reloaded = "quorum.device.net.algorithm (str) = lms\n", "retained device.pid 7\n", "actual node 1\n"
	const all = lms + runs + reloaded
	for lines, warns := range map[string]bool{
		all:                                     true,
		all + deviceRecordKey + " (str) = 71 0": true,
		all + deviceRecordKey + " (str) = 7 0":  false,
		all + "pending " + Restart:              false,
		lms + runs:                              false,
		lms + reloaded:                          false,
		runs + reloaded:                         false,
	} {
		change, err := current{Kind: startup}.Plan(cmapHeading + recordKey + " (str) = totem.token\n" + lines)
		if err != nil || !change.Empty() || strings.Contains(change.Warning, "corosync-qdevice") != warns {
			t.Errorf("%q: %+v, %v", lines, change, err)
		}
	}
}

func TestRunningDeviceIsRecordedOnlyBeforeAReload(t *testing.T) {
	script := sh.Script(strings.ReplaceAll(string(recordDevice{}.Do()), "/run/corosync-qdevice/", "./"))
	for _, shell := range taskstest.Kinds() {
		h := taskstest.NewHost(t, shell, map[string]string{"systemctl": ":", "corosync-cmapctl": `if [ "$1" = -s ]; then echo "$4"; else cat cmap; fi`})
		for cmap, want := range map[string]string{"": "7 0\n", "quorum.wait_for_all (u8) = 1": "7 1\n", reloadKey: "", deviceRecordKey: ""} {
			r := h.Run(sh.Lines(`cd "$ROOT"`, "echo 7 >corosync-qdevice.pid", sh.Cmd("echo", cmap)+" >cmap", script))
			if r.Status != 0 || r.Stdout != want {
				t.Errorf("%s, %q: %+v", shell, cmap, r)
			}
		}
	}
}
