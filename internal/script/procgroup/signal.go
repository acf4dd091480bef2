// Package procgroup has the shell functions that signal processes on hosts: a whole group, or those of
// one script.
package procgroup

// Signal defines the shell function signal_group NAME GROUP. If sh has no builtin kill,
// it runs the one from procps, which needs "--": it would read -TERM -12345 as -TERM -1
// and signal every process. The builtins of dash and BusyBox reject "--".
const Signal = `signal_group() {
	case $(command -v kill) in
		/*) kill "-$1" -- "-$2" ;;
		*) kill "-$1" "-$2" ;;
	esac
}
`
