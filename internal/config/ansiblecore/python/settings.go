package python

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
)

// Settings make ansible-core search where hrun does. Paths that are empty have Ansible's defaults.
type Settings struct {
	Config          string // the path of ansible.cfg, or ""
	CollectionsPath []string
	SearchPaths     map[string][]string // by the name of the setting, such as library
}

func (s Settings) environment() []string {
	join := func(dirs []string, fallback ...string) string {
		if len(dirs) == 0 {
			dirs = ansiblecfg.SharedDirs(fallback...)
		}
		return strings.Join(dirs, string(filepath.ListSeparator))
	}
	env := append(os.Environ(), "ANSIBLE_KEEP_REMOTE_FILES=0", "ANSIBLE_DEBUG=0",
		"ANSIBLE_COLLECTIONS_PATH="+join(s.CollectionsPath, "collections"),
		"ANSIBLE_LIBRARY="+join(s.SearchPaths["library"], "plugins", "modules"))
	for _, kind := range []string{"action", "filter", "test", "lookup"} {
		key := kind + "_plugins"
		env = append(env, "ANSIBLE_"+strings.ToUpper(key)+"="+join(s.SearchPaths[key], "plugins", kind))
	}
	return env
}

func (s Settings) same(other Settings) bool {
	return s.Config == other.Config && slices.Equal(s.environment(), other.environment())
}
