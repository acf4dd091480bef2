package bridge

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/plugins"
)

// TakesOver returns nil if the bridge can run a call that hrun's own module cannot. Otherwise it
// returns the reason why that cannot, with what to install.
func (b *Bridge) TakesOver(name string, collections []string, why error) error {
	switch err := b.Available(name, collections); {
	case err == nil:
		return nil
	case errors.Is(err, plugins.ErrUnknown):
		return why
	default:
		return fmt.Errorf("%w; Ansible's own module %w", why, err)
	}
}

// Advise completes the error about an argument that hrun lacks, if Ansible's module may have it but
// is not installed.
func (b *Bridge) Advise(name string, collections []string, unknown error) error {
	err := b.Available(name, collections)
	switch {
	case err == nil || errors.Is(err, plugins.ErrUnknown):
		return unknown
	case !strings.HasSuffix(unknown.Error(), "?"):
		return fmt.Errorf("%w; Ansible's own module may, but %w", unknown, err)
	}
	return fmt.Errorf("%w If not, Ansible's own module %w", unknown, err)
}
