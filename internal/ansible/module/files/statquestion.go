package files

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// statQuery runs each program of the stat module once for all subjects, which are
// "LETTERS:PATH". The letters say what is needed: s for the status, c for the checksum, m for
// the MIME type and a for the attributes. Each sets stat_LETTERN to its line for subject N.
// Only regular files of up to 1 MiB and directories are looked at.
//
// stat_ask LETTER PATTERN COMMAND... assigns a line to the next path if it matches the pattern,
// since most of the programs leave out what they cannot read.
const statQuery sh.Script = `set -f; IFS='
'
count=0
for subject; do
	count=$((count + 1))
	eval "stat_path$count=\${subject#*:} stat_need$count=${subject%%:*} stat_s$count= stat_c$count= stat_m$count= stat_a$count="
done
stat_ask() {
	letter=$1 pattern=$2 n=0 list= asked=
	shift 2
	while [ $((n += 1)) -le $count ]; do
		eval "p=\$stat_path$n need=\$stat_need$n s=\$stat_s$n"
		case $need in *$letter*) ;; *) continue ;; esac
		[ ! -L "$p" ] && { [ -f "$p" ] || [ -d "$p" ]; } || continue
		if [ $letter = c ]; then
			s=${s#* * * }
			[ -f "$p" ] && [ -n "$s" ] && [ "${s%% *}" -le 1048576 ] || continue
		fi
		list=$list$IFS$p asked=$asked$IFS$n
	done
	[ -n "$list" ] && command -v "$1" || return 0
	set -- $("$@" $list)
	for n in $asked; do
		eval "p=\$stat_path$n; case \$1 in $pattern) stat_$letter$n=\$1; shift ;; esac"
	done
}
stat_ask s '*"|$p//"' stat -c '` + entryFormat + `'
stat_ask c '*"  $p"' sha1sum
stat_ask m '?*' file -b --mime-type --mime-encoding
stat_ask a '*" $p"' lsattr -vd
stat_answer() {
	eval "p=\$stat_path$1 need=\$stat_need$1 s=\$stat_s$1 h=\$stat_c$1 m=\$stat_m$1 a=\$stat_a$1"
	if [ -z "$s" ]; then
		[ ! -L "$p" ] && [ ! -e "$p" ] || return
		until p=${p%/*}; [ -z "$p" ] || [ -e "$p" ]; do :; done
		[ -d "$p/" ] && [ -x "$p/" ]
		return
	fi
	printf '%s\n' "$s"
	[ ! -r "$p" ] || echo readable; [ ! -w "$p" ] || echo writeable; [ ! -x "$p" ] || echo executable
	case $need:$s in *c*:8*) [ -n "$h" ] && echo "checksum ${h%% *}" || return ;; esac
	case $need in *m*) ! command -v file >/dev/null || { [ -n "$m" ] && printf 'mime %s\n' "$m"; } || return ;; esac
	case $need in *a*) ! command -v lsattr >/dev/null || printf 'lsattr %s\n' "$a" ;; esac
}`

// statQuestion returns the question for the probe of the stat module, whose checksum must be SHA-1.
func statQuestion(probe sh.Script, p hostfile.Path, checksum, mime, attributes bool) tasks.Question {
	if !strings.HasPrefix(p.Name, "/") || strings.ContainsAny(p.Name, "$\\\r:") {
		return tasks.Question{}
	}
	need := "s" + module.If(checksum, "c") + module.If(mime, "m") + module.If(attributes, "a")
	return tasks.Question{Probe: probe, Query: statQuery, Subject: string(need) + ":" + p.Name, Answer: "stat_answer $1"}
}
