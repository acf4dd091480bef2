package user

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// lookUser returns the script that prints "user" and the entry of passwd(5)
// without the password, "absent" or "foreign". It leaves the number of the
// primary group in $gid and the home directory in $home.
func lookUser(in input, name string) sh.Script {
	return `found= gid= home=
while IFS=: read -r name _ uid group comment dir shell || [ -n "$name" ]; do
	if [ "$name" = ` + sh.Word(name) + ` ]; then found=$name:$uid:$group:$comment:$dir:$shell gid=$group home=$dir; break; fi
done ` + in("passwd") + `
if [ -n "$found" ]; then
	printf 'user %s\n' "$found"
else
` + foreign("passwd", name) + `
fi`
}

// Probe prints the passwd(5) entry, the primary and supplementary groups, which
// of the desired groups exist, and whether the tools are installed. If needed,
// it adds the shadow(5) state, with a digest in place of the password, and
// whether the home directory exists. For an existing user it starts no process
// unless Password is set, or a change of the UID or the group is unfinished.
func (u User) Probe() sh.Script { return u.look(whole(u.etc)) }

func (u User) look(in input) sh.Script {
	if u.Absent {
		return u.probeAbsent(in)
	}
	return sh.Lines(
		sh.Group(lookUser(in, u.Name)),
		sh.Group(u.lookGroups(in)),
		tools,
		u.lookShadow(),
		u.lookHome(),
		lookTaken(in, "passwd", u.Name, u.UID),
		u.markers().lookUnfinished(u.UID != 0, u.Group != "", u.CreateHome),
		u.lookProcesses(),
	)
}

// lookProcesses prints "busy" if the UID or home directory must change while
// the user has processes.
func (u User) lookProcesses() sh.Script {
	var other []string
	if u.UID != 0 {
		other = append(other, `[ "$uid" != `+strconv.FormatInt(u.UID, 10)+` ]`, `[ -n "$former_uid" ]`)
	}
	if u.Home != "" {
		other = append(other, `[ "$home" != `+string(sh.Word(u.Home))+` ]`)
	}
	if other == nil {
		return ""
	}
	return sh.Script(`if [ -n "$found" ] && { `+strings.Join(other, " || ")+"; }; then\n") + lookBusy(u.etc) + "\nfi"
}

func (u User) lookGroups(in input) sh.Script {
	wanted := append([]string{u.Name, u.Group}, u.Groups.Names...)
	number := sh.Script("")
	if u.numbered() {
		number = `
if ` + sh.Cmd("getent", "group", u.Group) + ` >/dev/null 2>&1 || cut -d: -f3 ` + sh.Word(below(u.etc, "group")) + ` | grep -qx ` + sh.Word(u.Group) + `; then known="$known "` + sh.Word(u.Group) + `; fi`
	}
	if u.Group != "" && !u.numbered() { // it may come from another source, such as LDAP
		number = `
case "$known " in *` + sh.Word(" "+u.Group+" ") + `*) ;; *)
	if other=$(` + sh.Cmd("getent", "group", u.Group) + ` 2>/dev/null); then
		known="$known "` + sh.Word(u.Group) + ` other=${other#*:*:}
		if [ "${other%%:*}" = "$gid" ]; then primary=` + sh.Word(u.Group) + `; fi
	fi ;;
esac`
	}
	return `primary= member= known=
while IFS=: read -r name _ id users || [ -n "$name" ]; do
	if [ "$id" = "$gid" ]; then primary=${primary:-$name}; fi
	case ,$users, in *,` + sh.Word(u.Name) + `,*) member="$member $name" ;; esac
	case ` + sh.Word(" "+strings.Join(wanted, " ")+" ") + ` in *" $name "*) known="$known $name" ;; esac
done ` + in("group") + number + `
printf 'primary %s\nmember%s\nknown%s\n' "$primary" "$member" "$known"`
}

// lookShadow prints "shadow", the state of the lock, "none", "set" or the
// digest of the password, and the day of expiry as shadow(5) has it. Only root
// can read the file.
func (u User) lookShadow() sh.Script {
	digest := sh.Script("hash=set")
	switch {
	case u.KeepPassword:
	case !u.Password.IsZero():
		digest = `hash=$(printf %s "$hash" | sha256sum) || exit; hash=${hash%% *}`
	case u.Lock == "" && u.Expires == "":
		return ""
	}
	return sh.Group(`hash= day=
while IFS=: read -r name field _ _ _ _ _ expires _ || [ -n "$name" ]; do
	if [ "$name" = ` + sh.Word(u.Name) + ` ]; then hash=$field day=$expires; break; fi
done <` + sh.Word(below(u.etc, "shadow")) + ` || exit
lock=unlocked
case $hash in '!'*) lock=locked hash=${hash#!} ;; esac
case $hash in ''|'*'|'!'|x) hash=none ;; *) ` + digest + ` ;; esac
printf 'shadow %s %s %s\n' "$lock" "$hash" "${day:-never}"`)
}

// lookHome prints whether Home, or else the current home directory, exists.
func (u User) lookHome() sh.Script {
	if !u.CreateHome {
		return ""
	}
	home := sh.Script(`p=${home:-` + sh.Word("/home/"+u.Name) + `}`)
	if u.Home != "" {
		home = "p=" + sh.Word(u.Home)
	}
	return sh.Group(home + `
if [ -d "$p" ]; then
	echo home directory
elif [ -n "$found" ] && [ ! -e "${p%/*}/" ]; then
	echo home below nothing
elif [ -e "$p" ] || [ -L "$p" ]; then
	echo home other
else
	while [ ! -e "$p" ]; do p=${p%/*} p=${p:-/}; done
	[ ! -d "$p" ] || [ -x "$p" ] || { printf 'cannot look into %s\n' "$p" >&2; exit 1; }
	` + safelink.CheckFound(`"$p"`) + `	echo home absent
fi`)
}

// account is the current state of a user.
type account struct {
	there                          bool
	uid, gid, comment, home, shell string

	primary       string   // name of the primary group
	member, known []string // groups
	tools         bool

	lock, hash, expires string // empty if not probed
	homeIs              string // empty if not probed

	taken string // another user with the desired UID
	busy  bool   // running processes block the change
}

// parseEntry reads the first line of a probe.
func parseEntry(name, head string) (a account, err error) {
	entry, there := strings.CutPrefix(head, "user "+name+":")
	switch f := strings.SplitN(entry, ":", 5); {
	case there && len(f) == 5:
		return account{there: true, uid: f[0], gid: f[1], comment: f[2], home: f[3], shell: f[4]}, nil
	case head == "foreign":
		return a, &ForeignError{"user", name}
	case head == "absent":
		return a, nil
	}
	return a, fmt.Errorf("user %s: probe printed %q, want a passwd entry", name, head)
}

func parse(name, got string) (a account, err error) {
	head, rest, _ := strings.Cut(got, "\n")
	if a, err = parseEntry(name, head); err != nil {
		return a, err
	}
	ended := false
	for line := range strings.Lines(rest) {
		word, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		f := strings.Fields(value)
		switch {
		case word == "primary":
			a.primary = value
		case word == "member":
			a.member = f
		case word == "known":
			a.known = f
		case word == "tools" || word == "no":
			a.tools, ended = word == "tools", true
		case word == "shadow" && len(f) == 3:
			a.lock, a.hash, a.expires = f[0], f[1], f[2]
		case word == "home":
			a.homeIs = value
		case word == "taken":
			a.taken = value
		case word == "busy":
			a.busy = true
		case word == "former" || word == "begun" || word == "partial": // read by [printed]
		default:
			return a, fmt.Errorf("user %s: probe printed %q", name, line)
		}
	}
	if !ended {
		return a, fmt.Errorf("user %s: probe printed only %q", name, got)
	}
	return a, nil
}
