package catalog

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var collectionPlaybook = lazyregexp.New(`^\w+\.\w+(\.\w+)+$`)

// IsPlaybookFile reports whether a name is that of a YAML file, which need not exist.
func IsPlaybookFile(name string) bool {
	info, err := os.Stat(name)
	extension := filepath.Ext(name)
	return (extension == ".yml" || extension == ".yaml") && (err != nil || !info.IsDir())
}

// IsPlaybook reports whether a name stands for a playbook: a file, or
// NAMESPACE.COLLECTION.NAME. A recipe of that name comes first.
func (c Catalog) IsPlaybook(name string) bool {
	if slices.ContainsFunc(c.Recipes, func(r Recipe) bool { return r.Name == name }) {
		return false
	}
	_, missing := os.Stat(name)
	return c.OnlyPlaybooks || IsPlaybookFile(name) || collectionPlaybook().MatchString(name) && missing != nil
}
