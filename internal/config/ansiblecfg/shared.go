package ansiblecfg

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
)

// SharedDirs returns a directory of the user's content, and of the system's, such as "collections".
// They are the default of a search path.
func SharedDirs(parts ...string) []string {
	home, _ := os.UserHomeDir()
	dir := cmp.Or(os.Getenv("ANSIBLE_HOME"), "~/.ansible")
	if rest, ok := strings.CutPrefix(dir, "~/"); ok {
		dir = filepath.Join(home, rest)
	}
	return []string{filepath.Join(dir, filepath.Join(parts...)), filepath.Join("/usr/share/ansible", filepath.Join(parts...))}
}
