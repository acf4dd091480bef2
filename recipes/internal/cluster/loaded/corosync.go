package loaded

import "github.com/hrun-dev/hrun/tasks/sh"

// The values of $corosync_key_state, besides the empty one.
const (
	KeyNotLoaded = "key not loaded" // corosync has another key
	KeyUnknown   = "unknown key"    // the file has changed, and corosync's key cannot be found
)

// CorosyncKey defines the function "corosync_compare_key KEYFILE PIDFILE", which sets $corosync_key_state.
//
// No interface of corosync tells its key, and a reload may replace it. So if the file has changed
// since the start, or its directory was renamed, the function looks for its content in struct
// totem_config, which is on the stack of corosync's main function: 4096 bytes, the length, and then
// the token timeout. The kernel may forbid that, and the layout may change, so only finding another
// key there justifies a restart.
const CorosyncKey sh.Script = Started + `corosync_compare_key() {
	corosync_key_state=
	set -- "$1" "$2" $(exec stat -L -c '%Z %Y %s' "$1" "$2" "${1%/*}" 2>/dev/null)
	[ $# = 11 ] || return 0
	corosync_changed=$3
	[ "$9" = "${10}" ] || [ "$9" -le "$3" ] || corosync_changed=$9
	loaded_started "$2" "$6"
	[ "$corosync_changed" -ge "$loaded_started" ] || return 0
	case $(corosync_find_key "$1" "$2" "$5" 2>/dev/null) in
	same) ;;
	other) corosync_key_state='` + KeyNotLoaded + `' ;;
	*) [ "$corosync_changed" = "$6" ] || corosync_key_state='` + KeyUnknown + `' ;;
	esac
}
corosync_find_key() {
	read -r pid <"$2" && stack=$(grep -F '[stack]' "/proc/$pid/maps") || return
	stack=${stack%% *}
	{
		od -An -v -tu4 -N4096 "$1" && echo stack &&
			dd if="/proc/$pid/mem" bs=4096 skip=$((0x${stack#*-} / 4096 - 16)) count=16 | od -An -v -tu4
	} | awk -v size=$(($3 < 4096 ? $3 : 4096)) '
	function is_same(from,  i) {
		for (i = 0; i < 1024; i++) if (word[from + i] != key[i] + 0) return 0
		return 1
	}
	function is_key(from, bytes,  i, last) {
		for (i = 0; i < 1024; i++) if (word[from + i]) last = i + 1
		return last && last * 4 < bytes + 4
	}
	$1 == "stack" { stack = 1; next }
	{ for (f = 1; f <= NF; f++) if (stack) word[words++] = $f + 0; else key[keys++] = $f + 0 }
	END {
		for (at = 1024; at < words; at++) if (size && word[at] == size && is_same(at - 1024)) { print "same"; exit }
		if (("timeout 10 corosync-cmapctl -g runtime.config.totem.token" | getline) <= 0 || $NF !~ /^[0-9]+$/) exit
		for (at = 1024; at < words; at++) {
			if (word[at + 1] == $NF && word[at] >= 128 && word[at] <= 4096 && is_key(at - 1024, word[at])) { print "other"; exit }
		}
	}'
}
`
