package sshca

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// effective checks that the drop-in's setting is in effect and that its file
// holds a key. sshd starts without one, but then accepts no certificate. The
// task has no apply script: an administrator must resolve conflicting settings.
type effective struct{ Path string }

var _ tasks.Task = effective{}

func (e effective) String() string { return "sshd trusts " + e.Path }

// Probe prints the setting as sshd would read it now, and "key" or "no key".
func (e effective) Probe() sh.Script {
	return readSettings + setting("TrustedUserCAKeys") + `printf 'trustedusercakeys %s\n' "$value"
if [ -f ` + sh.Word(e.Path) + ` ] && ` + sh.Cmd("ssh-keygen", "-l", "-f", e.Path) + ` >/dev/null; then echo key; else echo no key; fi
` + findOverridden()
}

// findOverridden prints "overridden NAME" if the drop-in has a restriction that
// is not in $settings, because an earlier line sets it to "none".
func findOverridden() sh.Script {
	return `[ -e ` + dropIn + ` ] || exit 0
while IFS=' ' read -r name _; do
	case $name in
	RevokedKeys) ` + setting("RevokedKeys") + `	;;
	AuthorizedPrincipalsFile) ` + setting("AuthorizedPrincipalsFile") + `	;;
	*) continue ;;
	esac
	[ "$value" != none ] || { echo "overridden $name"; break; }
done <` + dropIn
}

// Plan has no steps. It fails if a setting is missing or overridden.
func (e effective) Plan(got string) (tasks.Change, error) {
	got, overridden, _ := strings.Cut(got, "overridden ")
	lines := strings.Split(got, "\n")
	setting, ok := strings.CutPrefix(lines[0], "trustedusercakeys ")
	var err error
	switch {
	case !ok || len(lines) != 3:
		err = fmt.Errorf("probe printed %q, want sshd's trustedusercakeys and whether there is a key", got)
	case setting == "none":
		err = fmt.Errorf("sshd has no TrustedUserCAKeys, want %s", e.Path)
	case setting != e.Path:
		err = fmt.Errorf("TrustedUserCAKeys is %s, want %s: sshd uses the first value that it finds; check %s and %s", setting, e.Path, dropIns, config)
	case lines[1] != "key":
		err = fmt.Errorf("there is no public key in %s", e.Path)
	case overridden != "":
		err = fmt.Errorf("an earlier \"%s none\" overrides %s: remove it from %s or %s", strings.TrimSpace(overridden), dropIn, dropIns, config)
	}
	return tasks.Change{}, err
}

// Sample simulates an sshd before and after it trusts the CA.
func (e effective) Sample() (before, after string) {
	return "trustedusercakeys none\nno key\n", "trustedusercakeys " + e.Path + "\nkey\n"
}
