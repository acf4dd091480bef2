package passwd

import (
	"cmp"
	"errors"

	"github.com/hrun-dev/hrun/tasks"
)

// Options are the arguments of a program.
type Options []string

// Value adds an option, unless its value is empty.
func (o *Options) Value(option, value string) {
	if value != "" {
		*o = append(*o, option, value)
	}
}

// Flag adds an option if it is set.
func (o *Options) Flag(option string, set bool) {
	if set {
		*o = append(*o, option)
	}
}

// equipped returns the change, with an error if the host cannot make it.
func equipped(c tasks.Change, s state, err error) (tasks.Change, error) {
	if !c.Empty() && !s.tools {
		return c, cmp.Or(err, ErrTools)
	}
	return c, err
}

// ErrTools says that the host lacks useradd(8) and its companions.
var ErrTools = errors.New("the host has no useradd(8): install the package passwd (Debian) or shadow (Alpine)")
