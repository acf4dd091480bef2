package inventory

import (
	"errors"
	"slices"
	"strings"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/config/sshargs"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// unsupportedSetting is a setting that prevents connecting to a host.
type unsupportedSetting struct {
	variable string // the variable at fault
	err      error
}

// Supported returns an error if a connection variable is unsupported or its template
// fails; the Connection fields are then unreliable. Unlike [Host.WithPasswords], it
// reads no passwords.
func (h Host) Supported() error {
	return joinFaults(multierror.Append(nil, h.obstacles()...))
}

// obstacles returns the errors that prevent connecting. It ignores become and SSH settings
// that the connection does not use.
func (h Host) obstacles() []error {
	var all []error
	for _, u := range h.unsupported {
		sudo := strings.HasPrefix(u.variable, "ansible_become_") || strings.HasPrefix(u.variable, "ansible_sudo_") || slices.Contains(methodVariables, u.variable)
		if sudo && h.Connection.Become.Enabled || !sudo && (h.Connection.Kind != Local || u.variable == "ansible_become" || u.variable == "ansible_sudo") {
			all = append(all, u.err)
		}
	}
	return all
}

// check records an error in a variable.
func (r *variableReader) check(v Value, err error) { r.checkAt(v.variable(), err) }

func (r *variableReader) checkAt(v sshargs.Variable, err error) {
	if err == nil {
		return
	}
	fault := v.Place.Errorf("%s: %w", v.Name, err)
	// A template's result may depend on the environment of this run.
	templated := r.host.Vars[v.Name].node.HasTemplate() && !errors.Is(err, source.ErrConfined)
	if (templated || value.IsUnsupported(err)) && !strings.HasPrefix(v.Name, "hrun_") {
		r.unsupported = append(r.unsupported, unsupportedSetting{v.Name, fault})
		return
	}
	r.faults = append(r.faults, fault)
}
