package passwd

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Password is what a user's entry in shadow(5) should be.
type Password struct {
	Hash           sh.Secret
	Given, Initial bool // Initial: only a new user gets it
	Lock, Unlock   bool

	// Days has the minimum age, the maximum age, the warning period, the inactivity period
	// and the day of expiry, as in the file. Empty leaves one alone, and "-1" clears it.
	Days [5]string
}

// unfinished stands in for the hash of a new user until chpasswd(8) has run, so that the next
// run can tell that an Initial password is still due. useradd(8) would show the real hash in
// the process list.
const unfinished = "!*hrun-unfinished"

func (p Password) onlyAtFirst() bool { return p.Given && p.Initial }

// locksItself reports whether the hash begins with a lock that password_lock does not overrule.
func (p Password) locksItself() bool {
	hash := p.Hash.Reveal()
	return strings.HasPrefix(hash, "!") && !p.Lock && (!p.Unlock || strings.TrimLeft(hash, "!") == "")
}

func (p Password) managed() bool {
	return p.Given && !p.Initial || p.Lock || p.Unlock || p.Days != [5]string{}
}

// look prints "shadow LOCKS:STATE:DAYS...", where LOCKS is a "!" for each before the hash, and
// STATE is none, same or other. The hash itself never leaves the host. It also prints
// "unfinished" for that hash, and "unshadowed" for a local user without an entry.
func (p Password) look() (s sh.Script) {
	if p.onlyAtFirst() {
		s = "case $shadow in *" + sh.Word(":"+unfinished+":") + "*) echo unfinished ;; esac\n"
	}
	if !p.managed() {
		return s
	}
	return s + `if [ -n "$shadow" ]; then
	shadow=${shadow%%"$IFS"*}; rest=${shadow#*:}; hash=${rest%%:*}; locks=${hash%%[!!]*}
	case ${hash#"$locks"} in '') hash=none ;; ` + sh.Word(strings.TrimLeft(p.Hash.Reveal(), "!")) + `) hash=same ;; *) hash=other ;; esac
	printf 'shadow %s:%s:%s\n' "$locks" "$hash" "${rest#*:*:}"
elif [ -e /etc/shadow ] && [ ! -r /etc/shadow ]; then
	echo 'cannot read /etc/shadow: this needs root' >&2; return 1
elif [ -e /etc/shadow ]; then
	case $found in *"${IFS}user "*) echo unshadowed ;; esac
fi
`
}

func (p Password) plan(c *tasks.Change, user string, now state) {
	f := append(strings.Split(now.more["shadow"], ":"), make([]string, 7)...)
	locks, is, days := len(f[0]), cmp.Or(f[1], "none"), f[2:]
	hash := p.Hash.Reveal()
	bare := strings.TrimLeft(hash, "!")
	switch differs := is == "other" || is == "none" && bare != "" || p.locksItself() && locks == 0; {
	case p.Given && (!now.exists || now.has("unfinished") || differs && !p.Initial):
		if p.Lock {
			hash = "!" + hash
		} else if p.Unlock && bare != "" {
			hash = bare
		}
		step := tasks.Step{Op: tasks.Update, Field: "password", Was: "none", Want: sh.Masked, Do: sh.Feed([]byte(user+":"+hash+"\n"), login.Start+"chpasswd -e")}
		if is != "none" {
			step.Was = "(another secret)"
		}
		c.Add(step)
	case p.Lock && locks == 0 && now.exists:
		c.Differ("password", "unlocked", "locked", login.Start+sh.Cmd("usermod", "-L", user))
	case p.Unlock && locks > 0 && is != "none": // usermod(8) does not unlock an empty password
		c.Differ("password", "locked", "unlocked", sh.Script(strings.Repeat(string(login.Start+sh.Cmd("usermod", "-U", user))+" && ", locks))+":")
	}
	for i, field := range []string{"minimum password age", "maximum password age", "password warning period", "password inactivity period", "expires"} {
		if p.Days[i] == "" {
			continue
		}
		was, want := cmp.Or(days[i], "-1"), p.Days[i]
		if !now.exists {
			was = "default"
		} else if now.has("unshadowed") {
			was = "no entry in /etc/shadow"
		}
		c.Differ(field, period(was, i == 4), period(want, i == 4), login.Start+sh.Cmd("chage", "-"+"mMWIE"[i:i+1], want, user))
	}
}

// period formats a number of days for a diff.
func period(days string, date bool) string {
	switch n, err := strconv.Atoi(days); {
	case n < 0:
		return "never"
	case err == nil && date:
		return time.Unix(int64(n)*86400, 0).UTC().Format(time.DateOnly)
	}
	return days
}

func (p Password) sample() string {
	locks, is := "", "same"
	if p.Lock || p.locksItself() {
		locks = "!"
	}
	if strings.TrimLeft(p.Hash.Reveal(), "!") == "" {
		is = "none"
	}
	return fmt.Sprintf("shadow %s:%s:%s\n", locks, is, strings.Join(p.Days[:], ":"))
}
