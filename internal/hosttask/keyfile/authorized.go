// Package keyfile has the scripts and tasks for SSH keys in a user's files.
package keyfile

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Authorization is the task of authorized_key. Like that module, it sets owners and modes
// only when it changes the keys.
type Authorization = authorization

type authorization struct {
	User, Path string
	Keys       List // the text may also be a URL
	Directory  bool // make the directory private to the user
	Follow     bool // write through a link, and do not replace it
	Insecure   bool // do not verify the URL's certificate
}

func (a authorization) String() string { return "authorized keys of " + a.User }

var (
	url       = lazyregexp.New(`^(https?|file)://`)
	plainName = lazyregexp.New(`^[A-Za-z_][\w.@-]*$`)
)

// download prints the lines at the URL, each after the word "source".
func (a authorization) download() sh.Script {
	if !url().MatchString(a.Keys.Text) {
		return ""
	}
	d := web.Download{URL: strings.TrimSpace(a.Keys.Text), Insecure: a.Insecure}
	address := strings.ReplaceAll(web.Public(d.URL), "\n", " ") // an error shows only the last line
	return d.Possible() + ` || { echo nocurl; return; }
keys=$( ` + d.Print() + ` ) || { ` + sh.Cmd("echo", "cannot download the key from "+address) + ` >&2; return 1; }
printf '%s\n' "$keys" | sed 's/^/source /'
`
}

func (a authorization) Outbound() bool {
	return url().MatchString(a.Keys.Text) && web.IsRemote(a.Keys.Text)
}

func (a authorization) Having(got string) tasks.Task {
	if f := readKeyFile(got); f.lacks != "nocurl" && !url().MatchString(f.source) { // a server must not name a local file
		a.Keys.Text = f.source
	}
	return a
}

// look is the body of a function. It starts no process in the usual case. If there is a link
// in the path, it returns 1 unless $links is set.
func (a authorization) look() sh.Script {
	s := `home=$(` + sh.Cmd("getent", "passwd", a.User) + `) || home='~:'; home=${home%:*}; home=${home##*:}`
	if plainName().MatchString(a.User) {
		s = "home=~" + sh.Script(a.User)
	}
	s += "\n" + a.download() + `case $home in '~'*) echo nouser; return ;; esac
p=${home%/}/.ssh/authorized_keys` + "\n"
	if a.Path != "" {
		s += "p=" + hostfile.Path{Name: a.Path}.Word() + "\n"
	}
	resolve := sh.Script(`"$(readlink -f "${p%/*}/" || printf %s "${p%/*}")/${p##*/}"`)
	if a.Follow {
		resolve = `"$(readlink -f "$p" || printf %s ` + resolve + `)"`
	}
	return s + `case $p in /*) ;; *) p=$(` + login.Directory + `printf %s "${PWD%/}/")$p ;; esac
printf 'path %s\n' "$p"
d=$p; until [ -z "$d" ] || [ -L "$d" ]; do d=${d%/*}; done
if [ -n "$d" ]; then
	[ -n "$links" ] && check_links "$p" || return
	printf 'at %s\n' ` + resolve + `
fi
if [ ! -e "$p" ]; then
	d=${p%/*}; until [ -z "$d" ] || [ -e "$d" ]; do d=${d%/*}; done
	[ -x "$d/" ] || { printf 'cannot look into %s\n' "$d" >&2; return 1; }
	d=${p%/*}; [ -d "${d%/*}/" ] || echo orphan
	return 0
fi
[ -f "$p" ] && [ -r "$p" ] || { printf '%s is not a readable file\n' "$p" >&2; return 1; }
echo text
while IFS= read -r line; do printf '%s\n' "$line"; done <"$p"
printf %s "$line"`
}

func (a authorization) Probe() sh.Script {
	return CheckLinks + "look() {\n" + a.look() + "\n}\nlinks=yes; look"
}

func (a authorization) Question() tasks.Question {
	if a.download() != "" || a.Path != "" && !path.IsAbs(a.Path) { // a question does not know the login directory
		return tasks.Question{}
	}
	return tasks.Question{Probe: a.Probe(), Answer: "links=\n" + a.look()}
}

// keyFile is the output of the probe.
type keyFile struct {
	path, at, text, source string
	exists                 bool
	lacks                  string // nouser, nocurl or orphan
}

func readKeyFile(got string) (f keyFile) {
	got, f.text, f.exists = strings.Cut(got, "\ntext\n")
	for _, line := range textfile.Lines(got) {
		switch word, rest, _ := strings.Cut(line, " "); word {
		case "path":
			f.path = rest
		case "at":
			f.at = rest
		case "source":
			f.source += rest + "\n"
		default:
			f.lacks = word
		}
	}
	return f
}

func (a authorization) Plan(got string) (c tasks.Change, err error) {
	f, keys := readKeyFile(got), a.Keys
	if a.download() != "" {
		keys.Text = f.source
	}
	text, err := keys.Edit(f.text)
	switch {
	case f.lacks == "nocurl":
		return c, hosttask.Unsupportedf("the host needs curl or wget to get the keys from %s", web.Public(a.Keys.Text))
	case err != nil:
		return c, &tasks.FinalError{Err: err}
	case f.lacks == "nouser":
		return c, fmt.Errorf("there is no user %s", a.User)
	case text == f.text:
		return c, nil
	}
	at := path.Clean(cmp.Or(f.at, f.path))
	write := textfile.Replace(at, text, "600")
	step := tasks.Step{Op: tasks.Update, Field: "content", Was: f.text, Want: text, Private: true}
	step.Do = sh.Lines(a.prepare(at), write, sh.Subshell(a.enter(at)+give+relabel))
	if !f.exists {
		step.Op, step.Was = tasks.Create, "absent"
	}
	c.Add(step)
	if f.lacks == "orphan" && a.Directory {
		err = fmt.Errorf("the directory %s does not exist", path.Dir(path.Dir(at)))
	}
	return c, err
}

// enter changes to the file's directory, where the user can no longer swap it for a link.
func (a authorization) enter(at string) sh.Script {
	return "owner=" + hosttask.LoginOwner(a.User) + " d=" + sh.Word(path.Dir(at)) + " n=" + sh.Word("./"+path.Base(at)) + `
cd -P "$d" || exit
[ "$PWD" = "$d" ] || { printf '%s has become a link\n' "$d" >&2; exit 1; }
`
}

const (
	give    sh.Script = `chown -h "$owner" "$n" 2>/dev/null || [ "$(id -u)" != 0 ] || [ "$(stat -c %U: "$n")" = "${owner%:*}:" ] || { echo "cannot give $d/$n to $owner" >&2; exit 1; }` + "\n"
	relabel sh.Script = `if ` + atomicwrite.SELinux + `; then restorecon . "$n"; fi`
)

// prepare makes the directory, and gives the file its owner before it gets the keys, so that
// an interrupted run does not leave keys that sshd cannot read.
func (a authorization) prepare(at string) sh.Script {
	s := sh.Cmd("mkdir", "-p", path.Dir(at)) + " || exit\n" + a.enter(at)
	if a.Directory {
		s += `chown "$owner" . && chmod 00700 . || exit` + "\n"
	}
	return sh.Subshell(s + `[ -e "$n" ] || [ -L "$n" ] || (umask 077; set -C; : >"$n") || exit` + "\n" + give)
}

// Sample simulates a user without keys.
func (a authorization) Sample() (before, after string) {
	before = "path " + cmp.Or(a.Path, "/home/"+a.User+"/.ssh/authorized_keys") + "\n"
	if a.download() != "" {
		a.Keys.Text = "ssh-ed25519 AAAA sample"
		before = "source " + a.Keys.Text + "\n" + before
	}
	text, _ := a.Keys.Edit("")
	return before, before + "text\n" + text
}

// Path returns the file that the probe has looked at.
func Path(got string) string { return readKeyFile(got).path }
