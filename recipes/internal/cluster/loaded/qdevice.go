package loaded

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// DevicePIDFile exists while corosync-qdevice runs.
const DevicePIDFile = "/run/corosync-qdevice/corosync-qdevice.pid"

// AskDevice sets $qdevice_status, which is empty if corosync-qdevice does not run.
const AskDevice = Ask + `loaded_ask corosync-qdevice ` + DevicePIDFile + ` corosync-qdevice-tool -s -v
qdevice_status=$loaded_answer`

// PrintDevice prints the lines of that for [CompareDevice] and [Unreadable]. Others change by themselves.
const PrintDevice sh.Script = `while read -r qdevice_line; do
	case $qdevice_line in *'HB interval:'* | 'QNetd host:'* | TLS:* | Algorithm:* | Tie-breaker:* | \
		'Connect timeout:'* | 'Force IP version:'* | 'KAP Tie-breaker:'*Disabled | '` + unreadable + `'*) printf '%s\n' "$qdevice_line" ;; esac
done <<STATUS
$qdevice_status
STATUS`

// setting is a value that corosync-qdevice-tool(8) shows. The pattern matches only known
// wording, so that a new one cannot cause a restart in every run.
type setting struct{ Name, Pattern, Want string }

// DeviceSettings are the values that corosync-qdevice should have.
type DeviceSettings = []setting

// SharedDeviceSettings returns those that all nodes must change together.
func SharedDeviceSettings(host, algorithm string) DeviceSettings {
	titles := map[string]string{"ffsplit": "Fifty-Fifty split", "lms": "LMS"}
	return DeviceSettings{
		{"host", `QNetd host:\s+([\w.:%-]+):\d+`, host},
		{"algorithm", `Algorithm:\s+(Fifty-Fifty split|LMS|2 Node LMS|Test)`, titles[algorithm]},
		{"tie_breaker", `Tie-breaker:\s+Node with (?:node ID )?(lowest|highest|\d+).*`, "lowest"},
	}
}

// OwnDeviceSettings returns the others.
func OwnDeviceSettings(port int, timeout, syncTimeout time.Duration) DeviceSettings {
	return DeviceSettings{
		{"port", `QNetd host:.*:(\d+)`, fmt.Sprint(port)},
		{"timeout", `HB interval:\s+(\d+)ms\nSync .*`, fmt.Sprint(timeout.Milliseconds())},
		{"sync_timeout", `Sync HB interval:\s+(\d+)ms`, fmt.Sprint(syncTimeout.Milliseconds())},
		{"tls", `TLS:\s+(Required|Supported|Unsupported)`, "Required"},
	}
}

// RemovedDeviceSettings returns a step for each setting in the status that hrun never writes.
// The daemon keeps those of its start, whatever a reload removes from cmap.
func RemovedDeviceSettings(status string) []tasks.Step {
	shown := map[string]string{}
	for line := range strings.Lines(status) {
		name, value, _ := strings.Cut(line, ":")
		shown[name] = strings.TrimSpace(value)
	}
	var c tasks.Change
	for _, s := range []struct{ name, has, want string }{
		{"connect_timeout", shown["Connect timeout"], shown["HB interval"]}, // the last one, which is the connection's
		{"force_ip_version", shown["Force IP version"], "0"},
		{"keep_active_partition_tie_breaker", shown["KAP Tie-breaker"], "Enabled"},
	} {
		if s.has != "" && s.want != "" {
			c.Add(Setting(s.name, s.has, s.want))
		}
	}
	return c.Steps
}

// CompareDevice returns a step for each setting that differs, and the names of those that the status does not tell.
func CompareDevice(status string, settings DeviceSettings) (change tasks.Change, unknown []string) {
	for _, s := range settings {
		found := regexp.MustCompile("(?m)^" + s.Pattern + "$").FindStringSubmatch(status)
		if found == nil {
			unknown = append(unknown, s.Name)
			continue
		}
		change.Add(Setting(s.Name, found[1], s.Want))
	}
	return change, unknown
}
