package hostfile

import (
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/checksum"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Shown is the size in bytes up to which a diff shows a file's text.
const Shown = 64 << 10

// Look says what to find out about a path. [Parse] reads what its probe prints.
type Look struct {
	Path   Path
	Into   string // if Path is a directory, look at this name in it
	Follow bool   // if it is a symbolic link, also look at what that leads to

	// Parents says that the task creates missing directories. The output then stays the same
	// when an earlier task creates some of them.
	Parents bool

	// Caller asks for [File.Account] whatever is at the path, unless that is root.
	Caller bool

	// User and Group are resolved to numbers, unless the file belongs to them.
	User, Group string

	Flags   bool // as lsattr(1) prints them
	Context bool // the SELinux context and its default, if SELinux is enabled

	Modified, Accessed bool // the times

	// The others concern regular files.

	Sums    []string // digests, such as "sha256"
	Size    int64    // in bytes, that it is expected to have; it only chooses the program for Sums
	Text    bool     // the content; the look must be the last of its probe
	Limit   int64    // in bytes; if it is not 0, Text leaves out larger files
	Preview bool     // the content if a diff can show it, unless the last of Sums is Unless
	Unless  string
	Backups bool // the names of its backups
	Account bool // see [File.Account]
	Blind   bool // a file that cannot be read is not an error, and then has neither Sums nor a preview
}

// status is the format of stat(1) that [ParseStatus] reads. Names come last, because they
// may hold spaces.
const status = "%f %s %h %d:%i %u:%g :%U:%G:"

// Ownership is a format for stat(1) that prints the same for files of the same type, mode
// and owner.
const Ownership = "is %f 0 1 0:0 %u:%g :%U:%G:"

// locate sets $p to an absolute path without links above it, and $s to what it is if it
// does not exist. It fails if a directory cannot be entered, so that a file is never taken
// for absent because it is out of sight. oneline refuses a newline, with which whoever owns a
// link could add lines to the output, and so direct a change to another file.
const locate = `oneline() {
case $1 in *'
'*) printf '%s: its path or target contains a newline\n' "$p" >&2; exit 1 ;; esac
}
locate() {
d=${p%/*} n=${p##*/} s=absent
until [ -z "$d" ] || [ -e "$d" ] || [ -L "$d" ]; do n=${d##*/}/$n d=${d%/*} s=$missing; done
if [ ! -d "$d/" ]; then s=blocked
elif cd -P "$d/" 2>/dev/null; then p=${PWD%/}/$n; [ "${PWD%/}" = "$d" ] || vet "$d"
else printf 'cannot search %s: Permission denied\n' "$d/" >&2; exit 1; fi
oneline "$p"
printf '%s %s\n' "$1" "$p"
if [ -L "$p" ] || [ -e "$p" ]; then s=$(stat -c 'is ` + status + `' "$p") || exit; fi
`

// busy withholds the size of a large file that is being written to, such as a log. The
// output would never be the same twice, and so no change could be applied.
const busy = `z=${s#is * }
if [ -f "$p" ] && [ "${z%% *}" -gt 65536 ] && [ -n "$(find "$p" -prune -mmin -1)" ]; then s="${s%% $z} -1 ${z#* }"; fi
`

// own succeeds if the shell is root's, who owns "/", or if $p has the shell's user and group.
const own sh.Script = `{ [ -O / ] || { [ -O "$p" ] && [ -G "$p" ]; }; }`

// account prints [File.Account].
const account sh.Script = `echo "account $(id -u) $(id -G)"
`

// resolve follows the link $p, whose target is $l, although it may dangle.
const resolve = `vet "$p"
i=0
while [ -L "$p" ] && [ $((i += 1)) -le 40 ]; do
l=$(readlink "$p") || exit
case $l in /*) p=$l ;; *) p=${p%/*}/$l ;; esac
done
[ ! -d "$p" ] || { cd -P "$p" 2>/dev/null && p=$PWD; }
locate to
`

// Probe returns the script. It exits if it fails, changes the working directory, and leaves
// the path in $p and a link's target in $l.
func (l Look) Probe() sh.Script { return l.ProbeAt(l.Path.Word()) }

// ProbeAt is like Probe, with a shell word in place of Path.
func (l Look) ProbeAt(word sh.Script) sh.Script {
	s := vet + locate + hosttask.If(len(l.Sums) == 0 && !l.Text, busy) + `printf '%s\n' "$s"
}
p=` + word + " l= missing=" + l.missing() + "\n"
	s += "case $p in /*) ;; *) " + login.Directory + "esac\n"
	s += hosttask.If(l.Into != "", `[ ! -d "$p" ] || p=${p%/}/`+sh.Word(l.Into)+"\n")
	s += `printf 'path %s\numask ' "$p"; umask
case $p in '') p=/dev/null/none ;; /*) ;; *) p=$PWD/$p ;; esac
while case $p in ?*/) ;; *) false ;; esac; do p=${p%/}; done
locate at
if [ -L "$p" ]; then
l=$(readlink "$p") || exit
oneline "$l"
printf 'link %s\n' "$l"
[ -e "$p" ] || echo dangling
` + hosttask.If(l.Follow, resolve) + "fi\n"
	return s + hosttask.If(l.Caller, "[ -O / ] || "+account) + l.owners() + l.details() + l.content()
}

func (l Look) missing() sh.Script {
	if l.Parents {
		return "absent"
	}
	return "missing"
}

// named reports whether an owner has to be looked up.
func named(owner string) bool { return strings.Trim(owner, "0123456789") != "" && owner != "root" }

// These scripts set $uid to the ID of the user $1, and $gid to that of the group $1, or to nothing.
const (
	findUser  sh.Script = `uid=$(id -u -- "$1" 2>/dev/null)`
	findGroup sh.Script = `gid=
if x=$(getent group -- "$1" 2>/dev/null); then case $x in "$1":*) x=${x#*:*:}; gid=${x%%:*} ;; esac
else { while IFS=: read -r x y i y; do [ "$x" != "$1" ] || { gid=$i; break; }; done </etc/group; } 2>/dev/null; fi`
)

// unlessOwned returns the commands that call the functions look_user and look_group with the
// look's names, unless the file has those.
func (l Look) unlessOwned() (user, group sh.Script) {
	unless := func(pattern, function sh.Script, name string) sh.Script {
		return hosttask.If(named(name), "case $s in "+pattern+") ;; *) "+function+" "+sh.Word(name)+" ;; esac")
	}
	return unless("*"+sh.Word(" :"+l.User+":")+"*", "look_user", l.User), unless("*"+sh.Word(":"+l.Group+":"), "look_group", l.Group)
}

func (l Look) owners() sh.Script {
	user, group := l.unlessOwned()
	return hosttask.If(user != "", "look_user() { "+findUser+`; echo "user $uid"; }`+"\n"+user+"\n") +
		hosttask.If(group != "", "look_group() { "+findGroup+`; echo "group $gid"; }`+"\n"+group+"\n")
}

func (l Look) details() sh.Script {
	s := hosttask.If(l.Modified, `stat -c 'modified %y' "$p" || exit`+"\n") +
		hosttask.If(l.Accessed, `stat -c 'accessed %x' "$p" || exit`+"\n") +
		hosttask.If(l.Flags, `x=$(lsattr -d "$p" 2>/dev/null); echo "flags ${x%% *}"`+"\n") +
		hosttask.If(l.Context, `if `+atomicwrite.SELinux+`; then
stat -c 'context %C' "$p" || exit; echo "default $(matchpathcon -n "$p" 2>/dev/null)"; fi`+"\n")
	return hosttask.If(s != "", "case $s in is*)\n"+s+"esac\n")
}

// readShort sets $z to the size of the file $p, and $text to its content. The shell reads byte by byte, which beats
// starting cat(1) only for a short file. It drops NUL bytes, so what it has read counts only if it has the file's size.
const readShort = `z=${s#is * }; z=${z%% *} text=
if [ "$z" -gt 0 ] && [ "$z" -le 1024 ]; then { while IFS= read -r x; do text="$text$x
"; done <"$p" && text=$text$x; } 2>/dev/null; fi
`

// hasRead succeeds if [readShort] has read the whole file.
const hasRead = `[ -n "$text" ] && [ ${#text} = "$z" ]`

// printText prints the file $p.
const printText = readShort + `if ` + hasRead + `; then printf %s "$text"; else cat "$p"; fi || exit
`

func (l Look) content() sh.Script {
	s := hosttask.If(l.Backups, `for x in "$p".[0-9]*@??:??:??~; do case $x in *'
'*) continue ;; esac; [ ! -f "$x" ] || printf 'backup %s\n' "${x#"$p"}"; done`+"\n")
	s += hosttask.If(l.Account && !l.Caller, own+" || "+account)
	s += hosttask.If(l.Blind && len(l.Sums) > 0, `[ -r "$p" ] || exit 0`+"\n")
	for _, sum := range l.Sums {
		s += `h=$(` + checksum.Command(sum, sh.Script(`"$p"`), l.Size) + `) || exit; echo "sum ` + sh.Word(sum) + ` ${h%% *}"` + "\n"
	}
	s += hosttask.If(l.Preview, `if [ "${h%% *}" != `+sh.Word(l.Unless)+` ]; then
`+readShort+`if `+hasRead+`; then printf 'preview %s\n%s' "$z" "$text" || exit
elif [ "$z" -le `+sh.Script(strconv.Itoa(Shown))+` ] && [ "$(tr -d '\000' <"$p" | wc -c)" -eq "$z" ]; then echo "preview $z"; cat "$p" || exit; fi
fi
`)
	s += hosttask.If(l.Limit > 0, `z=${s#is * }; [ "${z%% *}" -le `+sh.Script(strconv.FormatInt(l.Limit, 10))+" ] || exit 0\n")
	s += hosttask.If(l.Text, "echo text\n"+printText)
	return hosttask.If(s != "", "case $s in 'is 8'*)\n"+s+"esac\n")
}
