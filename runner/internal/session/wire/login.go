package wire

import (
	"errors"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// ErrOutdated says that a new shell might start with other limits, groups or variables than this
// one. The rest of the batch has not run, and the shell only keeps its lock until it is closed.
var ErrOutdated = errors.New("the shell's login is outdated")

// watching notes the state of the files that sshd, PAM, the become methods and the login shells
// read, and of those that they name in turn. Of the user database, only the lines of the shell's own
// users count, since playbooks add many others. Of a directory, it only counts that it exists.
//
//	_fresh          succeed if none of them has changed since
//	_login          print the state of all, including the database's files and the directories
//	_decisive STATE print what counts of a state, and of the database
//
// Mostly the state is the same, which takes one process to see. The database's files come last, under
// names that no other file has. If stat(1) or a file system has only whole seconds, a second edit may leave a file's
// time as it was. So if such a time is recent, the state includes the content, too. The hour allows for the
// clock of a file server. Without TZ, stat would look at /etc/localtime for each file.
const watching = `_watched=$(
` + watchedPaths + `)
_login() {
  IFS='
'
  [ -z "$_coarse" ] || {
    (_users)
    (_d=$(for _s in $_watched; do [ ! -f "$_s" ] || printf '%s\n' "$_s"; done); set -f; exec sha256sum -- $_d)
  }
  export TZ=UTC0
  exec stat -L -c '%f %Z %n|%i %s %z' -- $_watched /././etc/passwd /././etc/group /././var/lib/extrausers/group
} 2>/dev/null </dev/null
_users() {
  exec grep -s -w -F -e "${USER:-root}" -e "${SUDO_USER:-${DOAS_USER:-root}}" ` + userDatabase + `
} 2>/dev/null </dev/null
_decisive() {
  set -f; IFS='
'
  for _s in $1; do case $_s in *' /././'*) ;; 4???' '*) _s=${_s%|*}; echo "/${_s#*/}" ;; *) echo "$_s" ;; esac; done
  _users
}
_fresh() {
  _is=$(_login)
  [ "$_is" = "$_was" ] || { [ "$(_decisive "$_is")" = "$_were" ] && case $_is in *' /././'*.000000000*) ;; *) _was=$_is ;; esac; }
}
_coarse=; _was=$(_login)
case $_was in *.000000000*)
  (set -f; IFS='
'
  for _s in $_was; do
    case $_s in *.000000000*) _s=${_s#* }; [ "${_s%% *}" -lt $((_began - 3600)) ] 2>/dev/null || exit ;; esac
  done) || { _coarse=1; _was=$(_login); } ;;
esac
_were=$(_decisive "$_was")
`

// userDatabase lists the files that give a login its groups.
const userDatabase = "/etc/passwd /etc/group /var/lib/extrausers/group"

// deciding defines a shell function, in addition to [watching].
//
//	_decides DIR NAME...  succeed if one of the files is watched, or would be
const deciding = `_decides() (
  _d=$1 IFS='
'
  shift; set -f
  for _p in $_watched; do
    set +f
    for _s in ${_p%/*}/.; do
      if [ "$_s" -ef "$_d" ]; then for _s; do case $_s in ${_p##*/}) exit 0 ;; esac; done; fi
    done
    for _p in $_p; do
      if [ -L "$_p" ]; then for _s; do [ ! "$_p" -ef "$_d/$_s" ] || exit 0; done; fi
    done
  done
  exit 1
) </dev/null 2>/dev/null 9>&-
`

// concerning defines a shell function, in addition to [watching]. It starts no process.
//
//	_concerns PATH  succeed if the path, which exists, or a directory above it is watched
const concerning = `_concerns() {
  _d=1 _ifs=$IFS IFS='
'
  for _s in $_watched ` + userDatabase + `; do
    if [ -d "$_s" ]; then
      _p=$1
      while [ -n "$_p" ]; do [ ! "$_s" -ef "$_p" ] || _d=0; _p=${_p%/*}; done
    elif [ "$_s" -ef "$1" ]; then _d=0; fi
  done
  IFS=$_ifs
  return $_d
}
`

// fresh returns the test of a link that has [Link.Fresh]. If the only change since the last test is
// to a path that is not watched, the answer is still the same.
func (c *chain) fresh(i int) string {
	if i == 0 {
		return "_fresh"
	}
	last := c.links[i-1]
	wasTested := i == 1 || last.Fresh
	mayEndSeries := i > 1 && writeOneDirectory(c.links[i-2], last) // a series has no test between its files
	if !wasTested || mayEndSeries || last.Always || !confined(last.Edit) {
		return "_fresh"
	}
	c.define(concerning)
	return "{ ! _concerns " + sh.Quote(last.Edit.Path) + " || _fresh; }"
}

func writeOneDirectory(a, b Link) bool {
	return a.Write != nil && b.Write != nil && path.Dir(a.Write.Path) == path.Dir(b.Write.Path)
}

// confined reports whether an edit, which may be nil, only leaves a regular file or a new directory,
// and the directories above it. Any other can hide or remove a file that is watched.
func confined(e *program.Edit) bool {
	switch {
	case e == nil || e.Wide:
		return false
	case e.Directory:
		return e.Was == effect.Absent
	}
	leavesFile := strings.HasPrefix(e.Status, "8") // the type in a mode of stat(2)
	return leavesFile && (e.Was == effect.Absent || e.Was == effect.Regular)
}

// watchedPaths prints a pattern on each line. It starts from the usual files, and in each round reads
// those that the last one has found. An entry starts with + if its files are read too, and otherwise
// with -. Shell completions name many files that playbooks change, and export nothing.
const watchedPaths = `  exec 2>/dev/null </dev/null
  set -f
  set -- +/etc/sudo.conf +/etc/sudoers +/etc/sudoers-rs +/etc/sudoers.d/* +/usr/etc/sudoers +/etc/pam.d/* \
    -/etc/environment -/etc/environment.d/* -/etc/default/locale -/etc/default/su -/etc/locale.conf -/etc/login.defs \
    -/etc/login.defs.d/* -/etc/nsswitch.conf -/etc/security/*.conf -/etc/security/*.d/* -/etc/doas.conf -/etc/doas.d/* \
    +/etc/ssh/sshrc +/etc/profile +/etc/profile.d/* +/etc/bash.bashrc +/etc/bashrc +/etc/zshenv +/etc/zsh/zshenv +/etc/csh.cshrc \
    +~/.bashrc +~/.bashrc.d/* +~/.bash_profile +~/.bash_login +~/.profile +~/.zshenv +~/.zprofile +~/.cshrc +~/.tcshrc \
    +~/.config/fish/config.fish -~/.config/fish/conf.d/* -~/.pam_environment -~/.ssh/environment +~/.ssh/rc "+${BASH_ENV-}"
  IFS='
' _read= _listed=
  _found="$*"
  for _round in 1 2 3 4 5 6 7 8; do
    set --
    for _s in $_found; do
      _p=${_s#?}
      case $_p in
      ('~/'*) _p=$HOME${_p#?}$IFS$hrun_login${_p#?} ;;
      ('$'[A-Za-z_]*/*)
        _d=${_p%%/*}
        case ${_d#?} in (*[!A-Za-z0-9_]*) continue ;; esac
        eval "_d=$_d"
        _p=${_d:+$_d/${_p#*/}} ;;
      esac
      for _p in $_p; do
        case $_p in (/dev/* | /proc/* | /sys/* | /var/log/* | [!/]*) continue ;; esac
        case $IFS$_listed in (*"$IFS$_p$IFS"*) ;; (*) _listed=$_listed$_p$IFS ;; esac
        case $_s in (-*) continue ;; esac
        set +f
        for _d in $_p; do
          case $_d in (*completion*) continue ;; esac
          case $IFS$_read in (*"$IFS$_d$IFS"*) continue ;; esac
          if [ -f "$_d" ] && [ -r "$_d" ]; then set -- "$@" "$_d"; _read=$_read$_d$IFS; fi
        done
        set -f
      done
    done
    [ $# != 0 ] || break
    _found=$(grep -H -o -E ` + references + ` "$@" | sed -E ` + asEntries + `)
  done
  printf %s "$_listed"
`

// references is the pattern for grep(1) that finds where a file names another one:
//
//   - an include of sudoers or PAM
//   - a setting of sudo or of a PAM module, other than a log
//   - a file that a shell sources
//   - one that it reads or tests, or a stack of PAM
//   - a pattern for the files in a directory, over which a shell loops
//
// It also finds the definitions of aliases, which hides the paths in them. No login reads those, and
// they are often logs or large files.
const references = `'^[[:space:]]*[@#]include(dir)?[[:space:]]+.+` +
	`|^[[:space:]]*alias[[:space:]]+[^=]+=("[^"]*"|'\''[^'\'']*'\'')` +
	`|(env_?file|conf(file|ig)?|sudoers_file)[[:space:]]*=[[:space:]]*("[^"]+|[^[:space:],]+)` +
	`|(^|[;&|[:space:]\\])(\.|source)[[:space:]]+[^[:space:];&|)]+` +
	`|(cat|<|-[defrsx]|include|substack)[[:space:]]*["'\'']?[/~$][^[:space:];&|)]+` +
	`|[/~$][^[:space:];]*(\.d"?/\*|/\*\.)[^[:space:];]*'`

// asEntries is the script for sed(1) that turns FILE:REFERENCE into an entry of [watchedPaths]. A relative
// include starts at its file, and any other relative path at the home directory.
const asEntries = `'/^[^:]*:[[:space:]]*alias[[:space:]]/d
      s/["'\'']//g; s/[[:space:]]+$//; s/\\ / /g; s/%h/*/; /[@#]includedir/s,$,/*,
      s,^([^:]*/)[^:]*:[[:space:]]*[@#]include(dir)?[[:space:]]+([^/[:space:]]),+\1\3,
      s,^/[^:]*:([[:space:]]*[@#]?include(dir)?|substack|sudoers_file[^=]*=|.?(\.|source)[[:space:]])[[:space:]]*,+,
      s,^/[^:]*:([a-z_]+[[:space:]]*=|cat|<|-.)[[:space:]]*,-,
      s,^/[^:]*:,+,
      s,^(.)\$\{([A-Za-z0-9_]+)\},\1$\2,; s,^(.)\$HOME/,\1~/,; s,^(.)([^/~$]),\1~/\2,'`

// Watch has the shell note what its login depends on. It must come before [Batch.Fresh],
// [Batch.Recheck] and [Link.Fresh], in this batch or an earlier one.
func (b *Batch) Watch() { b.define(watching) }

// WatchAfter is like [Batch.Watch] for later batches. The shell does it once it has answered this one, so
// that it takes no time of the run's own.
func (b *Batch) WatchAfter() { b.epilogue = watching }

// Fresh ends the batch with [ErrOutdated] if the shell's login is outdated. The shell then ignores
// all further input.
func (b *Batch) Fresh() {
	b.b.WriteString("_fresh || { _m outdated; cat >/dev/null; exit; }\n")
	b.steps = append(b.steps, func(a *answers) error {
		outdated, err := a.next("outdated")
		if outdated {
			return ErrOutdated
		}
		return err
	})
}

// Recheck calls outdated if the shell's login is. Unlike [Batch.Fresh], it lets the batch go on, so
// the shell remains usable for scripts that need no login.
func (b *Batch) Recheck(outdated func()) {
	b.b.WriteString("_fresh || _m outdated\n")
	b.steps = append(b.steps, func(a *answers) error {
		if is, err := a.next("outdated"); err != nil || !is {
			return err
		}
		outdated()
		return a.expect("outdated")
	})
}
