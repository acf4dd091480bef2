package maintenance

import (
	"fmt"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Saved ensures that [CIB] is up to date. After one failed write, as on a full disk,
// pacemaker stops saving until it gets SIGPIPE. The node would then boot with an old
// configuration, and [ReadMark] would be wrong.
type Saved struct{}

var _ interface {
	tasks.Task
	tasks.Questioner
	tasks.Sampler
} = Saved{}

func (Saved) String() string { return "pacemaker saves its configuration" }

// current defines a function that succeeds if the file has the version of the live
// configuration, or if pacemaker does not answer, which other tasks report.
const current sh.Script = `version() { version=${1#*' admin_epoch="'} epoch=${1#*' epoch="'}; version=${version%%'"'*}.${epoch%%'"'*}; }
current() {
	live=$(timeout 20 cibadmin --query --no-children 2>/dev/null) || return 0
	version "$live"; live=$version
	{ read -r first <` + CIB + `; } 2>/dev/null && version "$first" && [ "$version" = "$live" ]
}
`

// await gives pacemaker, which writes in the background, the given number of tries.
func await(tries int) sh.Script {
	return current + sh.Script(fmt.Sprintf(`tries=%d
until current || [ $((tries -= 1)) -eq 0 ]; do sleep 0.2; done
`, tries))
}

// Probe prints "saved" or "stale".
func (Saved) Probe() sh.Script {
	return await(25) + `if [ $tries -gt 0 ]; then echo saved; else echo stale; fi`
}

// Question implements [tasks.Questioner].
func (s Saved) Question() tasks.Question {
	return tasks.Question{Probe: s.Probe(), Answer: current + "current && echo saved"}
}

// Plan turns the writes back on.
func (Saved) Plan(got string) (c tasks.Change, err error) {
	switch got {
	case "saved\n":
	case "stale\n":
		c.Differ("cib.xml", "out of date since a write failed", "up to date", resave+"\n"+await(100)+`[ $tries -gt 0 ] || { `+unsaved+`; }`)
	default:
		err = fmt.Errorf("probe printed %q", got)
	}
	return c, err
}

// Sample is a host without a cluster.
func (Saved) Sample() (before, after string) { return "saved\n", "saved\n" }

// resave makes pacemaker write [CIB] again. That takes a real change; a new epoch alone
// is not saved.
const resave sh.Script = `for dir in /proc/[0-9]*; do
	if { read -r name <"$dir/comm"; } 2>/dev/null && [ "$name" = pacemaker-based ]; then kill -s PIPE "${dir#/proc/}"; fi
done
timeout 20 cibadmin --create --scope crm_config --xml-text '<cluster_property_set id="hrun-save"/>'
timeout 20 cibadmin --delete --scope crm_config --xml-text '<cluster_property_set id="hrun-save"/>' || exit`

// AwaitSaved waits for a condition on [CIB]. After 5 s it turns the writes back on: [Saved]
// cannot tell that they are off until the configuration changes.
func AwaitSaved(condition sh.Script) sh.Script {
	return `tries=150
until ` + condition + `; do
	[ $((tries -= 1)) -gt 0 ] || { ` + unsaved + `; }
	[ $tries -ne 125 ] || ` + sh.Subshell(resave) + `
	sleep 0.2
done`
}

// unsaved ends the shell with the error for a configuration that does not reach the disk.
const unsaved sh.Script = `df -h /var/lib/pacemaker/cib >&2
echo 'pacemaker cannot save ` + CIB + `: make sure that this file system is writable and has space, and apply again, which turns the writes back on' >&2
exit 1`
