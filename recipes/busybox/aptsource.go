package busybox

import (
	"fmt"
	"path/filepath"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/apt"
)

// AptSource is an additional package repository of the bastion.
type AptSource struct {
	Name       string   // file name in /etc/apt/sources.list.d, without the suffix; required
	URI        string   // address of the repository; required
	Suite      string   // release, such as bookworm, or a path that ends in "/"; required
	Components []string // components, such as main; required unless the suite is a path
	Key        string   // path of the repository's OpenPGP public key, relative to the inventory's directory; default: the keys that the bastion trusts
	Keyring    string   // path of a key file on the bastion, as an alternative to key; default: none
	Disabled   bool     // write the file, but do not use the source; default false
}

// aptSources returns the tasks that configure the repositories.
func (p Parameters) aptSources(inv *inventory.Inventory) ([]tasks.Task, error) {
	var all []tasks.Task
	for _, s := range p.AptSources {
		source := apt.Source{
			Name: s.Name, URIs: []string{s.URI}, Suites: []string{s.Suite}, Components: s.Components,
			Keyring: s.Keyring, Disabled: s.Disabled,
		}
		if s.Key != "" {
			if !filepath.IsAbs(s.Key) {
				s.Key = filepath.Join(inv.Dir(), s.Key)
			}
			key, err := inv.ReadFile(s.Key)
			if err != nil {
				return nil, fmt.Errorf("apt_sources: %s: key: %w", s.Name, err)
			}
			source.Key = string(input.Value(key))
		}
		all = append(all, source)
	}
	return all, nil
}
