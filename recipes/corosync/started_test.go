package corosync

import (
	"maps"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestRecordHasTheNamesOfTheFile(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	_, full := onDisk(t, "key", 2, func(m *Member) {
		m.Device = &Device{Address: netip.MustParseAddr("fd00::9"), Timeout: time.Second, Prefer: `/bin/sh -c "a: b"`}
	})
	const more = "totem{\n\tnetmtu :1400\n  # threads: 2\n}\n"
	cmap := read("reference.cmap") + "totem.netmtu (u32) = 1400\ntotem.interface.0.bindnetaddr (str) = 10.0.0.1\n"
	for _, kind := range taskstest.Kinds() {
		h := taskstest.NewHost(t, kind, map[string]string{"corosync-cmapctl": `if [ "$1" = -s ]; then echo "$4"; else cat cmap; fi`})
		for name, c := range map[string]struct{ argument, file, cmap string }{
			"start":    {"now", full + more, ""},
			"running":  {"", read("reference.conf") + more, cmap},
			"reloaded": {"", "", cmap + reloadKey},
			"recorded": {"", "", cmap + recordKey},
		} {
			r := h.Run(`cd "$ROOT" || exit; printf %s ` + sh.Word(c.file) + " >conf; printf %s " + sh.Word(c.cmap) + " >cmap\n" +
				sh.Cmd("sh", "-c", strings.ReplaceAll(recorder, confPath, "conf"), "recorder", c.argument))
			sorted := func(names []string) []string {
				slices.Sort(names)
				return slices.DeleteFunc(names, func(n string) bool { return strings.HasPrefix(n, "nodelist.") || strings.HasSuffix(n, ".linknumber") })
			}
			got, want := sorted(strings.Fields(r.Stdout)), sorted(slices.Collect(maps.Keys(parse(c.file).settings)))
			if r.Status != 0 || !slices.Equal(got, want) {
				t.Errorf("%s, %s: got %+v, want %q", kind, name, r, want)
			}
		}
	}
}

func TestReloadBeforeTheRecordWarns(t *testing.T) {
	for line, warns := range map[string]bool{"": true, recordKey + " (str) = totem.token": false, "pending " + Restart: false} {
		change, err := current{Kind: startup}.Plan(cmapHeading + "actual node 1\n" + line)
		if err != nil || !change.Empty() || (change.Warning != "") != warns {
			t.Errorf("%q: %+v, %v", line, change, err)
		}
	}
}
