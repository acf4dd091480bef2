package haproxy

import (
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/loaded"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const logPath = "/var/log/haproxy.log"

// logRule precedes the rule of Debian's package, and stands in for it on RHEL. Both
// packages rotate the file.
const logRule = `# Written by hrun; changes are lost.
if $programname == "haproxy" then {
  action(type="omfile" file="` + logPath + `")
  stop
}
`

func installLogFile(h *recipes.Host) {
	h.Do(loaded.Log{Daemon: "rsyslog", Path: logPath}, packages.Set{Names: []string{"logrotate", "rsyslog"}})
	h.DoThen(file.Content{Path: "/etc/rsyslog.d/48-hrun-haproxy.conf", Body: logRule, Mode: 0o644, Owner: "root:root"},
		h.Handler("restart rsyslog", systemd.Restart("rsyslog")))
	h.Do(systemd.Running("rsyslog"))
}
