package manager

import (
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// dormant installs packages without starting or enabling some of their units, as Debian's
// would. It does not embed the set, which would merge with its neighbors.
type dormant struct {
	Set   packages.Set
	Units []string
}

var (
	_ tasks.Sampler  = dormant{}
	_ tasks.Declarer = dormant{}
)

func (d dormant) String() string { return d.Set.String() }

// Probe delegates to the set.
func (d dormant) Probe() sh.Script { return d.Set.Probe() }

// Effects delegates to the set.
func (d dormant) Effects(got string) tasks.Effects { return d.Set.Effects(got) }

// Sample delegates to the set.
func (d dormant) Sample() (before, after string) { return d.Set.Sample() }

// Plan holds the units back during each step.
func (d dormant) Plan(got string) (tasks.Change, error) {
	change, err := d.Set.Plan(got)
	for i, s := range change.Steps {
		change.Steps[i].Do = sh.Cmd("set", append([]string{"--"}, d.Units...)...) + "\n" + holdBack + sh.Subshell(s.Do)
	}
	return change, err
}

// holdBack gives the idle units in $@ a condition that fails while this shell lives. Unlike a
// mask or a policy-rc.d, it cannot block the new cluster after a crash, even if the shell's
// PID is used again.
const holdBack sh.Script = `cd /run/systemd/system || exit
held=
release() {
	for unit in $held; do
		! systemctl is-enabled --quiet "$unit" 2>/dev/null || systemctl disable --no-reload "$unit" >&2 || status=1
		rm -f "$unit.service.d/hrun-install.conf"
		rmdir "$unit.service.d" 2>/dev/null
	done
	systemctl daemon-reload
}
trap 'status=$?; release; exit $status' EXIT
trap 'exit 1' HUP INT TERM
read -r shell _ </proc/self/stat || exit
for unit; do
	if systemctl is-active --quiet "$unit" || systemctl is-enabled --quiet "$unit" 2>/dev/null; then continue; fi
	held="$held $unit"
	file=$unit.service.d/hrun-install.conf
	mkdir -p "${file%/*}" && printf '[Unit]\nConditionPathExists=!/proc/%s/cwd/%s\n' "$shell" "$file" >"$file" || exit
done
systemctl daemon-reload || exit
`
