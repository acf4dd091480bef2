package selinux

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Boolean sets an SELinux boolean, both live and persistently. See booleans(8);
// "semanage boolean -l" lists and describes them.
//
// The value is recorded even if it is the default, so that a policy update
// cannot change it.
//
// It needs setsebool(8). Plan returns an error if the policy has no such
// boolean.
type Boolean struct {
	Name string // e.g. httpd_can_network_connect
	On   bool
}

var (
	_ tasks.Task    = Boolean{}
	_ tasks.Sampler = Boolean{}
)

var booleanForm = lazyregexp.New(`^[A-Za-z][A-Za-z0-9_]*$`)

// Validate checks the name.
func (b Boolean) Validate() error {
	if !booleanForm().MatchString(b.Name) {
		return fmt.Errorf("%q is not a valid boolean name", b.Name)
	}
	return nil
}

// String returns "SELinux boolean NAME".
func (b Boolean) String() string { return "SELinux boolean " + b.Name }

// Probe prints "unknown", or the lines "now VALUE" and "boot VALUE", without the last
// if no value is recorded. It follows booleans.subs_dist to a renamed boolean, as setsebool(8) does.
func (b Boolean) Probe() sh.Script {
	return start + "name=" + sh.Word(b.Name) + `
renamed=/etc/selinux/$type/booleans.subs_dist
if [ -e "$renamed" ]; then
	name=$(awk -v "name=$name" '$1 == name && NF > 1 { name = $2; exit } END { print name }' "$renamed") || exit
fi
b=/sys/fs/selinux/booleans/$name
[ -e "$b" ] || { echo unknown; exit 0; }
now=$(cat "$b") || exit
echo "now ${now%% *}"
` + store + `if [ -e booleans.local ]; then sed -n "s/^$name=/boot /p" booleans.local || exit; fi
` + need("setsebool")
}

// Plan compares both values.
func (b Boolean) Plan(got string) (c tasks.Change, err error) {
	if err := b.Validate(); err != nil {
		return c, err
	}
	lines, err := read(got)
	if err != nil {
		return c, err
	}
	values := map[string]string{"0": "off", "1": "on"}
	now, boot := "", "the policy's default"
	for _, l := range lines {
		switch value := values[l.rest]; {
		case l.word == "unknown":
			return c, fmt.Errorf("the policy has no boolean %s; you may need to install the package that provides it", b.Name)
		case l.word == "missing":
			err = missing(l.rest)
		case l.word == "now" && value != "":
			now = value
		case l.word == "boot" && value != "":
			boot = value
		default:
			return c, unexpected(l)
		}
	}
	if now == "" {
		return c, fmt.Errorf("the probe printed no value of %s", b.Name)
	}
	want := values[b.digit()]
	c.Differ("now", now, want, sh.Cmd("setsebool", b.Name, want))
	c.Differ("at boot", boot, want, sh.Cmd("setsebool", "-P", b.Name, want))
	if c.Empty() {
		err = nil
	}
	return c, err
}

func (b Boolean) digit() string {
	if b.On {
		return "1"
	}
	return "0"
}

// Sample simulates a policy with the opposite value.
func (b Boolean) Sample() (before, after string) {
	return "enabled\nnow " + Boolean{On: !b.On}.digit() + "\n", "enabled\nnow " + b.digit() + "\nboot " + b.digit() + "\n"
}
