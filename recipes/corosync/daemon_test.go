package corosync

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestProbeFindsSectionsThatTheFileNoLongerHas(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	conf, cmap := read("reference.conf"), read("reference.cmap")
	const user, group = "uidgid.config.uid.7 (u8) = 1\n", "uidgid.config.gid.7 (u8) = 1\n"
	const dropIn = "uidgid {\n\tuid : lp\n  # gid: lp\n}\n"
	probe := sh.Script(strings.NewReplacer("/proc/", "./", "/run/", "./", directory, ".").Replace(string(current{}.Probe())))
	for _, shell := range taskstest.Kinds() {
		h := taskstest.NewHost(t, shell, map[string]string{"corosync-cmapctl": `for prefix; do grep "^$prefix" cmap || :; done`, "getent": `[ "$*" = 'passwd lp' ] && echo lp:x:7:8:lp:/:`})
		for name, c := range map[string]struct {
			keys, dropIn string
			want         kind
		}{
			"nozzle":             {"nozzle.name (str) = noz0\n", "", startup},
			"user":               {user, "", tuning},
			"user of uidgid.d":   {user, dropIn, ""},
			"another user":       {"uidgid.config.uid.8 (u8) = 1\n", dropIn, tuning},
			"not yet loaded":     {"", dropIn, tuning},
			"named twice":        {user, dropIn + "uidgid {\nuid: 007 \n}", ""},
			"watchdog":           {"resources.watchdog_device (str) = /root/dog\n", "", startup},
			"registered process": {"resources.process.81.recovery (str) = quit\n", "", ""},
			"and a group":        {user + group, dropIn, tuning},
			"pacemaker's group":  {"uidgid.gid.189 (u8) = 1\n", "", ""},
		} {
			r := h.Run(sh.Lines(`cd "$ROOT"`, "mkdir -p 1 uidgid.d", "echo '1 (corosync) S 0' >1/stat", "echo 1 >corosync.pid",
				sh.Cmd("printf", "%s", conf)+" >corosync.conf", sh.Cmd("printf", "%s", cmap+c.keys)+" >cmap",
				sh.Cmd("printf", "%s", c.dropIn)+" >uidgid.d/own", sh.Group(probe)))
			got, steps := parseDaemon(r.Stdout).behind(parse(conf))
			if r.Status != 0 || got != c.want {
				t.Errorf("%s, %s: got %q, %v, %s, want %q", shell, name, got, steps, r.Stderr, c.want)
			}
		}
	}
}

func TestUnknownUserCausesNoReload(t *testing.T) {
	for _, shell := range taskstest.Kinds() {
		h := taskstest.NewHost(t, shell, map[string]string{"getent": "exit 2"})
		r := h.Run(sh.Lines(`cd "$ROOT"`, "mkdir uidgid.d", "echo 'uid: gone' >uidgid.d/own", "corosync_daemon=",
			sh.Group(sh.Script(strings.ReplaceAll(string(askGrants), directory, "."))), printDaemon))
		_, err := current{Kind: tuning}.Plan(cmapHeading + r.Stdout)
		if err == nil || !strings.Contains(err.Error(), "uidgid.d/own names the uid gone") {
			t.Errorf("%s: %+v, %v", shell, r, err)
		}
	}
}
