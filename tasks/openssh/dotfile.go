package openssh

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/marked"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// dotFile is a text file in ~/.ssh. The user can replace anything there with a
// link at any time, so the scripts run with that user's privileges.
type dotFile struct {
	user string
	name string // of the file in .ssh
	sshd bool   // sshd must accept it, and is strict about the home directory
	home string // empty means the user's home on the host
}

func (d dotFile) validate() error {
	if d.user == "" {
		return errors.New(`"" is not a valid user name`)
	}
	return runas.Check(d.user)
}

// editable is the largest file, in bytes, that is read.
const editable = 1 << 20

// as wraps script to run as the user, with the home directory in $h, .ssh in $d
// and the file in $p. The script is passed on standard input, which has no size
// limit, as one compound command, so that it is read completely before it runs.
// It does not depend on the caller's environment.
//
// util-linux setpriv(1) only changes the IDs. busybox setpriv, recognizable as
// a link, cannot, but busybox su(1) is just as minimal.
func (d dotFile) as(script sh.Script) sh.Script {
	if d.validate() != nil {
		return "exit 1" // the name is unsafe to embed in a script
	}
	home := sh.Script("~" + d.user) // a shell asks getpwnam(3), as getent does
	if d.home != "" {
		home = sh.Word(d.home)
	}
	inner := "{ cd /\nh=" + home + "\nd=$h/.ssh p=$d/" + sh.Script(d.name) + "\n" + script + "\nexit\n} </dev/null\n"
	user := sh.Script(d.user)
	return `h=` + home + `
case $h in "~"*) echo 'no user' ; exit ;; esac
as() { sh; }
ids=$(id ` + user + `) || exit
uid=${ids#uid=} gid=${ids#*gid=} own=
while read -r word _ own _; do [ "$word" != Uid: ] || break; done </proc/self/status || exit
if [ "$own" != "${uid%%[!0-9]*}" ]; then
	setpriv=$(command -v setpriv) || setpriv=
	if [ -n "$setpriv" ] && [ ! -L "$setpriv" ]; then
		as() { setpriv --reuid="${uid%%[!0-9]*}" --regid="${gid%%[!0-9]*}" --init-groups sh; }
	else
		as() { su -s /bin/sh ` + user + ` -c 'exec sh'; }
	fi
fi
` + sh.Feed([]byte(inner), "as")
}

// probe prints the second file, the home directory's mode, and the state of
// .ssh and the file, or "no user". The common case costs one stat(1) if the
// shell has the non-POSIX -O test.
func (d dotFile) probe() sh.Script {
	size := sh.Script(strconv.Itoa(editable))
	return d.as(printSecond("${p}2") + `own() { [ -O "$1" ] 2>/dev/null || [ "$(stat -L -c %u "$1")" = "$(id -u)" ]; }
` + private + `
if [ ! -d "$h" ]; then echo 'home missing'; exit; fi
if [ ! -L "$d" ] && [ -d "$d" ] && own "$d" && [ -x "$d" ] && [ ! -L "$p" ] && [ -f "$p" ] && own "$p"; then
	set -- $(stat -c '%a %s' "$h/." "$d" "$p")
	[ $# = 6 ] || exit 1
	home "$1"
	printf 'directory own %s\nfile own %s\n' "$3" "$5"
	if [ "$6" -gt ` + size + ` ]; then echo large; exit; fi
	echo text
	exec cat "$p"
fi
m=$(stat -L -c %a "$h") && home "$m" || exit
if [ -L "$d" ]; then
	echo 'directory link'
elif [ -d "$d" ] && own "$d"; then
	stat -c 'directory own %a' "$d" || exit
elif [ -e "$d" ]; then
	stat -c 'directory other %F of %U' "$d"; exit
elif [ -x "$h" ]; then
	echo 'directory absent'; exit
else
	echo "cannot look into $h" >&2; exit 1
fi
[ -x "$d" ] || { echo "cannot look into $d" >&2; exit 1; }
if [ -L "$p" ]; then
	echo 'file link'
elif [ -e "$p" ]; then
	stat -c 'file other %F of %U' "$p"
else
	echo 'file absent'
fi`)
}

// private defines "home MODE", which prints the mode of the home directory. It
// adds "private" if the group may write, but has no member other than the user,
// and the host is Debian or derived from it: sshd accepts that only there.
const private = `home() {
	case $1 in *[2367]?)
		if [ -e /etc/debian_version ] && g=$(stat -L -c %g "$h") && u=$(id -un) && members=$(getent group "$g" 2>/dev/null) &&
			[ "$({ echo "${members#*:*:*:}" | tr , '\n'; getent passwd | awk -F: -v g="$g" '$4 == g { print $1 }'; } | sort -u | grep .)" = "$u" ]; then
			set -- "$1 private"
		fi ;;
	esac
	echo "home $1"
}`

// UnknownUserError reports that the user does not exist. An earlier task may
// still create it.
type UnknownUserError struct{ User string }

func (e *UnknownUserError) Error() string { return "there is no user " + e.User }

// UnsafeError reports a problem in the home directory that the task will not
// fix itself.
type UnsafeError struct{ User, What string }

func (e *UnsafeError) Error() string { return fmt.Sprintf("user %s: %s", e.User, e.What) }

// seen is the parsed probe output.
type seen struct {
	second    string // the text of the second file
	directory string // its mode; empty if absent
	mode      string // of the file; empty if absent
	text      string
}

func (d dotFile) parse(got string) (s seen, err error) {
	unsafe := func(format string, args ...any) error {
		return &UnsafeError{User: d.user, What: fmt.Sprintf(format, args...)}
	}
	s.second, got = marked.Cut(got, second)
	home, rest, _ := strings.Cut(got, "\n")
	directory, rest, _ := strings.Cut(rest, "\n")
	head, rest, _ := strings.Cut(rest, "\n")
	switch {
	case home == "no user":
		return s, &UnknownUserError{d.user}
	case home == "home missing":
		return s, unsafe("the home directory does not exist")
	}
	mode, ok := strings.CutPrefix(home, "home ")
	mode, alone := strings.CutSuffix(mode, " private")
	bits, err := strconv.ParseUint(mode, 8, 16)
	if alone {
		bits &^= 0o020
	}
	switch {
	case !ok || err != nil:
		return s, fmt.Errorf("probe of the home of %s printed %q", d.user, home)
	case d.sshd && bits&0o022 != 0:
		return s, unsafe("the home directory is writable by others (mode %s), so sshd ignores the keys in it: see StrictModes in sshd_config(5)", mode)
	}
	if what, ok := strings.CutPrefix(directory, "directory other "); ok {
		return s, unsafe("~/.ssh is a %s, want a directory owned by the user", what)
	}
	switch word, mode, _ := strings.Cut(strings.TrimPrefix(directory, "directory "), " "); word {
	case "absent":
		return s, nil
	case "link":
		return s, unsafe("~/.ssh is a link; refusing to follow it")
	case "own":
		s.directory = mode
	default:
		return s, fmt.Errorf("probe of the home of %s printed %q", d.user, directory)
	}
	if what, ok := strings.CutPrefix(head, "file other "); ok {
		return s, unsafe("~/.ssh/%s is a %s, want a file owned by the user", d.name, what)
	}
	switch word, mode, _ := strings.Cut(strings.TrimPrefix(head, "file "), " "); word {
	case "absent":
		return s, nil
	case "link":
		return s, unsafe("~/.ssh/%s is a link; refusing to follow it", d.name)
	case "own":
		s.mode = mode
	default:
		return s, fmt.Errorf("probe of the home of %s printed %q", d.user, head)
	}
	if text, ok := strings.CutPrefix(rest, "text\n"); ok {
		s.text = text
		return s, nil
	}
	return s, unsafe("~/.ssh/%s is larger than 1 MiB", d.name)
}

var errNotText = errors.New("the file contains NUL bytes")

// plan compares modes and content. The directory and file must be private to
// the user. A missing home directory counts as an empty file, which may be
// correct.
func (d dotFile) plan(got string, rewrite, second func(string) string) (c tasks.Change, err error) {
	if head, _, _ := strings.Cut(got, "\n"); (head == "no user" || head == "home missing") && rewrite("") == "" {
		return tasks.Change{Tentative: "user " + d.user + " has no home directory yet"}, nil
	}
	now, err := d.parse(got)
	if err != nil {
		return c, err
	}
	if strings.Contains(now.text+now.second, "\x00") {
		return c, errNotText
	}
	c = d.planFile(now, rewrite(now.text))
	other := d
	other.name += "2"
	text := second(now.second)
	c.Differ("content of "+other.name, now.second, text, other.as(write(text)))
	for i := range c.Steps {
		c.Steps[i].Private = true
	}
	return c, nil
}

func (d dotFile) planFile(now seen, text string) (c tasks.Change) {
	if now.mode == "" && text == "" {
		return c
	}
	if now.directory == "" {
		c.Differ("directory", "absent", "present, mode 700", d.as(`mkdir -m 700 "$d"`))
	} else {
		c.Differ("directory mode", now.directory, "700", d.as(`chmod 700 "$d"`))
	}
	was := now.text
	if now.mode == "" {
		was = "absent"
	}
	if was != text {
		c.Differ("content", was, text, d.as(write(text)))
	} else {
		c.Differ("mode", now.mode, "600", d.as(`chmod 600 "$p"`))
	}
	return c
}

// write returns a script that replaces the file atomically.
func write(text string) sh.Script {
	complete := atomicwrite.Complete(fmt.Sprintf("%x", sha256.Sum256([]byte(text))), 0)
	return atomicwrite.File{Word: `"$p"`, Fill: atomicwrite.Text(text), Check: complete, Mode: "600", Inherit: atomicwrite.WhatIsAllowed}.Script()
}

// sample simulates an empty home directory, and then a file with this text.
func (d dotFile) sample(text string) (before, after string) {
	before = "home 755\ndirectory absent\n"
	if text == "" {
		return before, before
	}
	return before, "home 755\ndirectory own 700\nfile own 600\ntext\n" + text
}
