package project

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// InstallCollection returns the command that installs a collection, for playbooks in some
// directories: with the requirements.yml that lists it, if there is one.
func InstallCollection(name string, dirs ...string) string {
	if command := installListed("collection", name, dirs); command != "" {
		return command
	}
	return string(sh.Cmd("ansible-galaxy", "collection", "install", name))
}

// installListed returns the command that installs the requirements.yml with a "role" or a
// "collection", or "" if none lists it.
func installListed(kind, name string, dirs []string) string {
	working := paths.Abs(".")
	var near []string
	for _, dir := range dirs {
		near = append(near, dir, filepath.Dir(dir))
	}
	for _, dir := range append(near, working) {
		for _, sub := range []string{"", kind + "s"} {
			for _, file := range []string{"requirements.yml", "requirements.yaml"} {
				file = filepath.Join(dir, sub, file)
				if !slices.Contains(required(file, kind), name) {
					continue
				}
				if relative, err := filepath.Rel(working, file); err == nil && filepath.IsLocal(relative) {
					file = relative
				}
				return string(sh.Cmd("ansible-galaxy", kind, "install", "-r", file))
			}
		}
	}
	return ""
}

// required returns the names of the roles or collections in a file, which need not exist.
func required(file, kind string) (names []string) {
	content, _ := os.ReadFile(file)
	root, _ := value.ParseYAML(content, value.Place{File: file})
	if root.Kind != value.List || kind != "role" { // the old form lists only roles
		root = get(root, kind+"s")
	}
	for _, entry := range root.Items {
		for _, text := range []string{entry.Text, get(entry, "name").Text, get(entry, "role").Text, get(entry, "src").Text} {
			parts := strings.Split(text, ",") // SOURCE,VERSION,NAME
			names = append(names, parts[len(parts)-1], strings.TrimSuffix(strings.TrimSuffix(path.Base(parts[0]), ".git"), ".tar.gz"))
		}
	}
	return names
}
