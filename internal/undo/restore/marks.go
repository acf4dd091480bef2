package restore

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// defineMarks defines print_mark, which decides whether the restored path number $i needs a [hostrecord.Restored].
// The marker of a directory that comes or goes also stands for its entries. print_unit_mark is for $unit.
const defineMarks sh.Script = `
print_mark() {
	used=
	for task in $tasks; do eval "used=\${used_$task:-\$used}"; done
	[ -n "$used" ] || return 0
	add_trait used
	[ $used = yes ] || name_unknown_dependents
	eval "covered_$i=\${covered_$parent-} task_name=\$name_$i; [ -z \"\$covered_$i\" ]" || return 0
	set -- $line
	if [ "${to%% *}" != "${now%% *}" ]; then
		aspect=type
		eval "covered_$i=yes"
	elif [ "$3:$4" != "$8:$9" ]; then
		aspect=attributes
	else
		aspect=content
	fi
	say mark "` + hostrecord.RestoredPrefix + `${logs%%"$tab"*}.$1" $aspect "$name" "$task_name" .
	if [ $used = yes ] && has_trait goes; then
		say stays "any command that ran because $name was created: unless the code removes that path, repeat it by hand"
	fi
}

print_unit_mark() {
	[ -z "$sequel" ] || name_sequel "$unit"
	[ -z "$used" ] || say mark "` + hostrecord.RestoredPrefix + `${logs%%"$tab"*}.unit$unit_number" unit "$unit" - .
}

name_unknown_dependents() {
	[ -z "$named_unknown" ] || return 0
	named_unknown=yes
	say stays "the record, from an earlier release, does not say which handlers and commands have loaded the restored files: run by hand any that the next apply skips, as it does if no task manages the file, or a condition compares versions"
}
`

// writeMarks writes a marker for each line of its input, which starts with the name of the file.
const writeMarks = `(
mkdir -p "$hrun_state"/owed && cd "$hrun_state"/owed && umask 077 || exit
while read -r file text; do printf '%s\n' "$text" >"$file" || exit; done
` + atomicwrite.Sync + ` ` + hostrecord.RestoredPrefix + `* .
)`

// Marks is a task that has the next run report some paths and units as changed. It has to come before those are restored.
type Marks struct{ Paths []hostrecord.Restored }

var _ tasks.Declarer = Marks{}

func (m Marks) String() string {
	names := m.Paths[0].Path
	if len(m.Paths) > 1 {
		names += fmt.Sprintf(" and %d more", len(m.Paths)-1)
	}
	return "next apply: report " + names + " as changed"
}

// Effects implements [tasks.Declarer]. No other task of an undo reads the markers.
func (Marks) Effects(string) tasks.Effects { return tasks.Effects{} }

func (m Marks) print() sh.Script {
	args := []string{`%s\t%s`}
	for _, r := range m.Paths {
		args = append(args, r.File, r.Line())
	}
	return sh.Cmd("printf", args...)
}

// Probe prints "pending" if all the markers are there, and have no reports.
func (m Marks) Probe() sh.Script {
	return "if " + m.print() + ` | (while read -r file _; do { read -r _ && ! read -r _; } <"$hrun_state/owed/$file" || exit; done) 2>/dev/null
then printf pending; else printf done; fi`
}

// Sample implements [tasks.Sampler].
func (Marks) Sample() (before, after string) { return "done", "pending" }

// Plan implements [tasks.Task].
func (m Marks) Plan(got string) (c tasks.Change, err error) {
	c.Differ("for tasks in this account, until 30 days after the first", got, "pending", m.print()+" | "+writeMarks)
	return c, nil
}
