package atomicwrite

import "github.com/hrun-dev/hrun/tasks/sh"

// A script that is killed cannot remove its staging directory. So the directory's name has the ID
// of the shell, which first notes in the state directory where it is about to create it.
const (
	// Template is the name of a staging directory, for mktemp(1).
	Template sh.Script = `.hrun.$$.XXXXXX`

	// Forget removes the note. It has no single quotes.
	Forget sh.Script = `[ -z "$note" ] || rm -f "$note"`
)

// Leave returns a command that removes the staging directory from within, and then its note. The
// optional shell word names the only file that is left in it. The rm(1) of BusyBox has no -d.
func Leave(file sh.Script) sh.Script {
	var remove sh.Script
	if file != "" {
		remove = "rm -f " + file
	}
	return `{ [ -z "${hrun_busybox-}" ] && rm -fd ` + file + ` "../$t" ${note:+"$note"} 2>/dev/null ||
	{ ` + sh.Lines(remove, `rmdir "../$t"`, "{ "+Forget+"; }") + `; }; }`
}

// Note records that the shell is about to create a staging directory in the one that a shell word
// names. It does not fail.
func Note(dir sh.Script) sh.Script {
	return `case ${hrun_state-} in /*) note=$hrun_state/staging.$$ ;; *) note= ;; esac
[ -z "$note" ] || { printf '%s\n' ` + dir + ` >"$note"; } 2>/dev/null || :
`
}

// Recover removes the staged files and [Entries] of shells that no longer exist. It prints nothing,
// and starts no process unless there are some. A staged [Directory] is left to [sweep], since it may
// be the only copy of what it replaces.
const Recover sh.Script = `for _s in "$hrun_state"/staging.[0-9]*; do
  [ ! -f "$_s" ] || kill -0 "${_s##*.}" 2>/dev/null || (
    IFS= read -r d <"$_s"
    for t in "$d/.hrun.${_s##*.}."??????; do
      (cd -P "$t" && [ -O . ] && [ "${PWD##*/}" = "${t##*/}" ] && { rm -rf "./${t##*/}"; rm -f ./* ./.[!.]* ./..?*; rmdir "$PWD"; })
    done
    rm -f "$_s"
  ) </dev/null >/dev/null 2>&1
done
`

// sweep removes the staging directories in the current one that [Recover] has missed, as after a
// crash of the host. Those less than an hour old may still be in use.
const sweep = `for o in .hrun.?????? .hrun.[0-9]*.??????; do
	if [ -d "$o" ] && [ -n "$(find "$o" -maxdepth 0 -user "$(id -u)" -mmin +60)" ]; then rm -rf "./$o"; fi
done`
