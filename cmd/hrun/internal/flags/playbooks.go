package flags

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	ansible "github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// playbookDirs returns the directories of the playbooks and of those that they import.
func (f *Inventory) playbookDirs(in *invocation.Invocation) (dirs []string) {
	loader := ansible.NewLoader(ansible.Options{})
	for _, file := range f.Playbooks {
		for _, dir := range loader.Dirs(file) {
			dirs = append(slices.DeleteFunc(dirs, func(d string) bool { return d == dir }), dir)
		}
	}
	var withVars []string
	for i, dir := range dirs {
		dirs[i] = loader.Shown(dir)
		if dir == paths.Abs(".") {
			dirs[i] = "."
		}
		isInventory := slices.ContainsFunc(f.Files, func(file string) bool { return paths.Real(paths.FirstDir([]string{file})) == paths.Real(dir) })
		if !isInventory && (isDir(filepath.Join(dir, "group_vars")) || isDir(filepath.Join(dir, "host_vars"))) {
			withVars = append(withVars, dirs[i])
		}
	}
	if len(withVars) > 1 {
		in.Warn(warning.AnsibleDifference.Label("the group_vars and host_vars in " + strings.Join(withVars, ", ") + " apply to all plays, and the later directory wins; Ansible gives each play only those beside its playbook"))
	}
	return dirs
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// getenv returns the environment, in which -c and --become-method override the defaults.
func (f *Inventory) getenv(in *invocation.Invocation) func(string) string {
	return func(name string) string {
		if name == "ANSIBLE_TRANSPORT" && f.Connection != "" {
			return f.Connection
		}
		if method := f.given("become-method"); name == "ANSIBLE_BECOME_METHOD" && method != "" {
			return method
		}
		return in.Config.Getenv(name)
	}
}
