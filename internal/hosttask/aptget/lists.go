package aptget

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Update returns the script that downloads the package lists. Between tries, it waits for up to
// longest seconds. apt-get only warns about a source that it cannot reach.
func Update(tries, longest, lockTimeout int) sh.Script {
	return sh.Lines(await(lockTimeout), sh.Group(sh.Script(fmt.Sprintf(`tries=%d delay=1 longest=%d
until said=$(apt-get -q update 2>&1) && case $said in *'W: Failed to fetch'*) false ;; esac; do
	tries=$((tries - 1))
	[ "$tries" -gt 0 ] || { printf 'Failed to update apt cache:\n%%s\n' "$said" >&2; exit 100; }
	[ "$delay" -le "$longest" ] || delay=$longest
	sleep "$delay"
	delay=$((delay * 2))
done`, tries, max(longest, 0)))))
}

// Lists is the task that updates the package lists unless they are recent.
type Lists = lists

type lists struct {
	Valid  int // for how many seconds
	Update sh.Script

	Grace int `definition:"-"` // seconds by which they may be older, since a saved plan has aged
}

// stamp sets $stamp to the file whose time is that of the last update.
const stamp sh.Script = `stamp=/var/lib/apt/periodic/update-success-stamp
[ -e $stamp ] || stamp=/var/lib/apt/lists
`

func (lists) String() string { return "lists of packages" }

// An update is expected to bring nothing new if the last one is less than an hour old, and apt's
// configuration is older than that. The probe then prints one of these.
const (
	Current = "current\n"
	stamped = "current, with a hook that stamps every update\n" // so each counts as a change
)

// aged is the probe's output for any other lists. It prints nothing if there are none.
const aged = "old\n"

// Probe prints the time of the last update and "new" if the lists are still valid.
func (l lists) Probe() sh.Script {
	script := stamp + "[ -e $stamp ] || exit 0\n"
	if l.Valid > 0 {
		script += sh.Script(fmt.Sprintf(`find -H $stamp -maxdepth 0 -newermt '%d seconds ago' -printf '%%Ts new\n'`, l.Valid+l.Grace))
		script += " | grep . && exit\n"
	}
	minutes := sh.Script(strconv.Itoa(60 + l.Grace/60))
	return script + `set -- /var/lib/apt/lists/*_Packages*
[ -e "$1" ] || exit 0
[ -n "$(find -H $stamp -maxdepth 0 -mmin -` + minutes + `)" ] && [ -z "$(find /etc/apt -newer $stamp 2>/dev/null)" ] || { printf %s ` + sh.Word(aged) + `; exit; }
if [ -d $stamp ]; then printf %s ` + sh.Word(Current) + "; else printf %s " + sh.Word(stamped) + "; fi"
}

func (l lists) Sample() (before, after string) {
	if l.Valid <= 0 {
		return "", ""
	}
	return "", "1 new\n"
}

// Plan updates old lists, and prints their time and whether apt has changed them. If it has
// not, their time stays, so they are touched to make them last.
func (l lists) Plan(got string) (tasks.Change, error) {
	if strings.HasSuffix(got, " new\n") {
		return tasks.Change{Output: got}, nil
	}
	c, err := installer.Work{Title: "apt-get update", Do: stamp + `before=$(stat -L -c %y $stamp 2>/dev/null)
` + l.Update + ` || exit
` + stamp + `verdict=updated
[ "$(stat -L -c %y $stamp)" != "$before" ] || { verdict=same; touch $stamp; }
stat -L -c "%Y $verdict" $stamp`}.Plan("")
	if got == aged || got == stamped {
		c.Found = pkglists.Old
	}
	return c, err
}
