package ship

import (
	"errors"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// findConflicts prints "conflict" and a message for each thing on the host that is in the service's way.
func (s Service) findConflicts() sh.Script {
	return "name=" + sh.Word(s.Name) + "\n" + findOtherUnit() + s.findOtherData()
}

func findOtherUnit() sh.Script {
	return `unit=$(systemctl show --value -p FragmentPath "$name.service") || exit
for unit in "/etc/systemd/system/$name.service" "$unit"; do
	[ -e "$unit" ] || continue
	` + sh.Cmd("grep", "-qxF", unitHeader) + ` "$unit" ||
		echo "conflict $unit is masked, or is not the unit of a release: move it away, or give the service another name"
	break
done
`
}

var overridesState = lazyregexp.New(`(?m)^\s*(User|DynamicUser|StateDirectory)\s*=`)

// findOtherData keeps a first release from taking the data of another program: systemd gives a state
// directory, with all that is in it, to the service's user.
func (s Service) findOtherData() sh.Script {
	if overridesState().MatchString(s.Unit) {
		return ""
	}
	return `d=/var/lib/$name
if [ ! -e ` + sh.Word(s.historyFile()) + ` ] && [ -d "$d" ] && ls -A "$d/" | grep -qvxF lost+found; then
	owner=$(stat -c %U "$d/") || exit
	[ "$owner" = "$name" ] ||
		echo "conflict $d belongs to $owner, and is not empty: give the service another name or, if that is its data, give the directory to the user $name"
fi
`
}

// place is a service on a host.
type place struct {
	play          *recipes.Play // a recipe is built for each set of parameters
	host, service string
}

// claimName fails if the play gives the host another release of the same name, since each run
// would replace one with the other.
func (s Service) claimName(play *recipes.Play, host, release string) error {
	wanted := release + "\n" + s.secrets().Reveal()
	first := program.PerBuild(play.Context(), place{play, host, s.Name}, func() string { return wanted })
	if first != wanted {
		return errors.New("the host has two different services of this name; give each its own Name")
	}
	return nil
}
