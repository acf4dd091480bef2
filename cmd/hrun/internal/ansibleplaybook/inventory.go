package ansibleplaybook

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

const defaultInventory = "/etc/ansible/hosts"

// existing returns the inventories that exist. Ansible only warns of the others, and goes on
// with localhost if none is left.
func existing(sources []string, settings ansiblecfg.Output, warn func(string)) (found []string, err error) {
	missing := func(path string) bool {
		_, err := os.Stat(path)
		return errors.Is(err, fs.ErrNotExist)
	}
	if len(sources) == 0 && !missing(defaultInventory) {
		return []string{defaultInventory}, nil
	}
	for _, source := range sources {
		if home, err := os.UserHomeDir(); err == nil && strings.HasPrefix(source, "~/") {
			source = home + source[1:]
		}
		switch {
		case source == "":
		case strings.Contains(source, ",") || !missing(source):
			found = append(found, source)
		case settings.NeedsAllInventories:
			return nil, fmt.Errorf("the inventory %s does not exist", source)
		default:
			warn("Unable to parse " + paths.Abs(source) + " as an inventory source: it does not exist")
		}
	}
	if found == nil && settings.NeedsInventory {
		return nil, errors.New("no inventory was found; specify one with -i")
	} else if found == nil {
		warn("no inventory was found, so plays can run only on localhost; specify one with -i")
	}
	return found, nil
}
