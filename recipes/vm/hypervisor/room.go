package hypervisor

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Room lists the disk space needed on a hypervisor.
type Room []Need

// Need is the disk space needed for a file or directory.
type Need struct {
	Path string // needs no space if it already exists
	MiB  int
}

// Probe returns a probe fragment that prints a line for each file system with
// too little space. It prints nothing for the others, since free space changes
// constantly.
func (r Room) Probe() sh.Script {
	if len(r) == 0 {
		return ":"
	}
	calls := make([]sh.Script, len(r))
	for i, n := range r {
		calls[i] = sh.Script("room ") + sh.Word(n.Path) + sh.Script(" "+strconv.Itoa(n.MiB))
	}
	script := sh.Script(`(
room() {
	[ ! -e "$1" ] || return 0
	dir=${1%/*}
	while [ -n "$dir" ] && [ ! -d "$dir" ]; do
		dir=${dir%/*}
	done
	free=$(df -P -k "${dir:-/}") || return
	printf '%s\n' "$free" | awk -v need="$2" 'NR == 2 { free = int($4 / 1024); for (i = 0; i < 5; i++) sub(/^[^ ]+ +/, ""); print need, free, $0 }'
}
needs=$(`)
	for i, call := range calls {
		if i > 0 {
			script += " && "
		}
		script += call
	}
	return script + `) || exit
printf '%s\n' "$needs" | awk 'NF { need = $1; have = $2; sub(/^[0-9]+ [0-9]+ /, ""); needs[$0] += need; free[$0] = have }
	END { for (on in needs) if (needs[on] > free[on]) print "room", needs[on], free[on], on }' | sort
)`
}

// Short turns a line from [Room.Probe] into a message. It returns "" for any
// other line.
func Short(line string) string {
	words := strings.SplitN(strings.TrimSpace(line), " ", 4)
	if len(words) != 4 || words[0] != "room" {
		return ""
	}
	return fmt.Sprintf("disk space on %s: %s MiB are needed, %s MiB are free", words[3], words[1], words[2])
}
