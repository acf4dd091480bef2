package condition

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Unit checks whether a systemd unit is active. An unknown unit is inactive.
// See is-active in systemctl(1).
type Unit struct {
	Name string // as passed to systemctl; ".service" is optional
	Not  bool   // require that the unit is not active
}

var _ Condition = Unit{}

func (u Unit) String() string {
	if u.Not {
		return "unit " + u.Name + " is not active"
	}
	return "unit " + u.Name + " is active"
}

// Validate checks the unit name.
func (u Unit) Validate() error {
	if u.Name == "" || u.Name[0] == '-' || strings.ContainsAny(u.Name, " \t\n/*?[") {
		return fmt.Errorf("%q is not a valid unit name", u.Name)
	}
	return nil
}

// Look queries systemd. It is an error if systemd is not running.
func (u Unit) Look() sh.Script {
	holds, differs := "0", "1"
	if u.Not {
		holds, differs = differs, holds
	}
	return sh.Cmd("systemctl", "is-active", u.Name) + sh.Script(fmt.Sprintf(`
case $? in 0) exit %s ;; 3|4) exit %s ;; *) exit 2 ;; esac`, holds, differs))
}
