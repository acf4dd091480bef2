package varsplugins

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
)

// Ansible goes on without an enabled plugin that is not installed, so a role's default password takes the
// place of the real one. hrun runs no task then, unless the plugin can have had no value for it.

const sops = "community.sops.sops"

// collection returns that of the plugin, or "" if it is in none that could be installed.
func (p Plugin) collection() string {
	words := strings.Split(p.Name, ".")
	if len(words) < 3 || words[0] == "ansible" && (words[1] == "legacy" || words[1] == "builtin") {
		return ""
	}
	return words[0] + "." + words[1]
}

// needsCollection returns the part of a message that says how to install the plugin's collection, or "".
func (p Plugin) needsCollection() string {
	name := p.collection()
	if name == "" {
		return ""
	}
	return fmt.Sprintf("; for the collection %s, run \"ansible-galaxy collection install %[1]s\"", name)
}

func (p Plugin) optOut() string {
	return "; to run without the plugin, add " + p.Key() + " to HRUN_IGNORE_SETTINGS"
}

func (p Plugin) notInstalled(consequence string) error {
	return fmt.Errorf("vars_plugins_enabled lists %s, which is not installed, so %s%s%s", p.Name, consequence, p.needsCollection(), p.optOut())
}

const wrongValues = "tasks may get the wrong values"

// noteMissing warns of the enabled plugins that ansible-core has not found.
func (s *Session) noteMissing(names []string) {
	s.missing = nil
	for _, name := range names {
		p := Plugin{Name: name}
		s.missing = append(s.missing, p)
		s.warn([]string{"vars_plugins_enabled lists " + name + ", which is not installed" + cmp.Or(p.needsCollection(), ", unless a role has it")})
	}
}

// refuseMissing returns an error if a plugin that is not installed might have answered a question. One outside
// a collection may yet come with a role; see [RefuseAbsent].
func (s *Session) refuseMissing(q Question) error {
	for _, p := range s.missing {
		if s.Need != ForTasks || p.collection() == "" {
			continue
		}
		if p.Name != sops {
			return p.notInstalled(wrongValues + s.playDirsAdvice())
		}
		if file := q.sopsFile(); file != "" {
			return p.notInstalled(Shown(file) + " cannot be read" + s.playDirsAdvice())
		}
	}
	return nil
}

// playDirsAdvice returns the part of a message for a Go program that has named no playbook's directory, or "".
func (s *Session) playDirsAdvice() string {
	if len(s.Playbooks) > 0 {
		return ""
	}
	return "; if the collection is beside a playbook, add its directory to collections_path, or in Go the playbook's to inventory.Sources.PlayDirs"
}

// sopsFile returns a file of the question's host or groups that SOPS has encrypted, or "".
func (q Question) sopsFile() string {
	dir, names := "group_vars", q.Groups
	if q.Host != nil {
		dir, names = "host_vars", []string{q.Host.Name}
	}
	return firstSopsFile(filepath.Join(q.Dir, dir), func(file string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(file+".", name+".") })
	})
}

// firstSopsFile searches some entries of a directory, and all below them. The plugin's extensions can be
// configured, so the content counts too.
func firstSopsFile(dir string, wanted func(name string) bool) string {
	entries, _ := os.ReadDir(dir) // it need not exist, and a cycle of links ends with an error
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), ".") || !wanted(e.Name()) {
			continue
		}
		path := filepath.Join(dir, e.Name())
		info, err := os.Stat(path)
		switch {
		case err != nil:
		case info.IsDir():
			if found := firstSopsFile(path, func(string) bool { return true }); found != "" {
				return found
			}
		case info.Mode().IsRegular():
			text, _ := os.ReadFile(path) // then only its name counts
			if strings.Contains(e.Name(), ".sops.") || bytes.Contains(text, []byte("ENC[AES256_GCM,")) {
				return path
			}
		}
	}
	return ""
}

// RefuseAbsent returns an error if an enabled plugin is in no collection, and no playbook or role has it. Owners
// are the directories of those that have been loaded, and roleRoots returns where more roles are installed.
func RefuseAbsent(s *ansiblecfg.Playbook, owners []string, roleRoots func() []string) error {
	for _, p := range Configured(s) {
		if p.File != "" || strings.Contains(p.Name, ".") || p.IsIgnored(s) || p.Name == "none" { // the usual way to enable nothing
			continue
		}
		has := func(owner string) bool {
			_, err := os.Stat(filepath.Join(owner, Dir, p.Name+".py"))
			return err == nil
		}
		if !slices.ContainsFunc(withRoles(owners, roleRoots()), has) {
			return p.notInstalled(wrongValues)
		}
	}
	return nil
}

// withRoles returns the owners, their roles, and those in the roots.
func withRoles(owners, roots []string) []string {
	all := slices.Clone(owners)
	for _, owner := range owners {
		roots = append(roots, filepath.Join(owner, "roles"))
	}
	for _, root := range roots {
		entries, _ := os.ReadDir(root) // most do not exist
		for _, e := range entries {
			all = append(all, filepath.Join(root, e.Name()))
		}
	}
	return all
}
