package qdevice

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestSettingsThatTheDaemonHasNotLoaded(t *testing.T) {
	const verbose = `Model:			Net
HB interval:		10000ms
Sync HB interval:	30000ms
Last poll call:		2026-01-01T12:00:00 (cast vote)
QNetd host:		192.168.4.30:5403
Connect timeout:	8000ms
HB interval:		8000ms
TLS:			Required
Algorithm:		Fifty-Fifty split
Tie-breaker:		Node with lowest node ID
KAP Tie-breaker:	Enabled
`
	d := device(t)
	for _, kind := range taskstest.Kinds() {
		h := taskstest.NewHost(t, kind, map[string]string{"corosync-qdevice-tool": tool(verbose, "0")})
		h.Run(`echo kept >"$ROOT/settings"`)
		task := current{Settings: slices.Concat(d.sharedSettings(), d.ownSettings()), Path: filepath.Join(h.Root, "settings"), Body: "kept\n", Handler: RestartDevice}
		got := h.Probe(task)
		if strings.Contains(got, "poll") {
			t.Errorf("the probe prints a time: %s", got)
		}
		for _, c := range []struct {
			edits []string
			want  string
			warns bool
		}{
			{},
			{edits: []string{"TLS:", touchedDatabase + "\nTLS:"}, warns: true},
			{edits: []string{"timeout:\t8000ms", "timeout:\t2000ms\nForce IP version:\t4\nKAP Tie-breaker:\tDisabled"}, want: "connect_timeout force_ip_version keep_active_partition_tie_breaker"},
			{edits: []string{"TLS:", replacedDatabase + "\nTLS:"}, want: deviceDirectory},
			{edits: []string{got, ""}},
			{edits: []string{"192.168.4.30:5403", "fd00::1:5404"}, want: "host port"},
			{edits: []string{"Fifty-Fifty split", "LMS", "lowest node ID", "node ID 2"}, want: "algorithm tie_breaker"},
			{edits: []string{"0000ms", "000ms", "Required", "Supported"}, want: "timeout sync_timeout tls"},
			{edits: []string{"0000ms", "000ms", "kept", "to be written"}},
			{edits: []string{"Fifty-Fifty split", "new wording"}, warns: true},
		} {
			change, err := task.Plan(strings.NewReplacer(c.edits...).Replace(got))
			var fields []string
			for _, s := range change.Steps {
				fields = append(fields, s.Field)
			}
			if err != nil || strings.Join(fields, " ") != c.want || (change.Warning != "") != c.warns {
				t.Errorf("%s, %q: %+v, %v", kind, c.edits, change, err)
			}
		}
	}
}

func TestUnreadableDaemonFails(t *testing.T) {
	_, err := current{}.Plan(statusHeading + "unreadable: corosync-qdevice-tool has failed\n")
	if err == nil {
		t.Error("want an error")
	}
}
