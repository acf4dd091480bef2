package inventory

import (
	"errors"
	"slices"
	"strings"

	"github.com/hashicorp/go-multierror"
)

// unsupported marks an Ansible feature that hrun lacks. It only fails the hosts that use
// it, not the whole inventory.
type unsupported struct{ error }

func (e unsupported) Unwrap() error { return e.error }

// unfit is a setting that prevents connecting to a host.
type unfit struct {
	variable string // the variable at fault
	err      error
}

// Supported returns an error if a connection variable is unsupported or its template
// fails; the Connection fields are then unreliable. Unlike [Host.WithPasswords], it
// reads no passwords.
func (h Host) Supported() error {
	return tidy(multierror.Append(nil, h.obstacles()...))
}

// obstacles returns the errors that prevent connecting. It ignores sudo and SSH settings
// that the connection does not use.
func (h Host) obstacles() []error {
	var all []error
	for _, u := range h.unfit {
		sudo := strings.HasPrefix(u.variable, "ansible_become_") || strings.HasPrefix(u.variable, "ansible_sudo_") || slices.Contains(becomePassword, u.variable)
		if sudo && h.Connection.Become.Enabled || !sudo && (h.Connection.Kind != Local || u.variable == "ansible_become" || u.variable == "ansible_sudo") {
			all = append(all, u.err)
		}
	}
	return all
}

// check records an error in a variable.
func (r *variableReader) check(v Value, err error) {
	if err == nil {
		return
	}
	fault := v.node.place.faultf("%s: %w", v.name, err)
	// A template's result may depend on the environment of this run.
	templated := r.host.Vars[v.name].node.hasTemplate() && !errors.Is(err, errConfined)
	if (templated || errors.As(err, new(unsupported))) && !strings.HasPrefix(v.name, "hrun_") {
		r.unfit = append(r.unfit, unfit{v.name, fault})
		return
	}
	r.faults = append(r.faults, fault)
}
