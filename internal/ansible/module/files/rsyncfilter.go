package files

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
)

// filterFile has rules for its directory and all below it. rsync reads it at both ends, and also in
// the directories above. Ignoring one could delete or overwrite what it protects, so a [mirror] fails.
const filterFile = ".rsync-filter"

// refuseFilters returns an error if a tree has a [filterFile].
func (m mirror) refuseFilters(root string, all []item) error {
	for _, it := range all {
		if m.filtered && path.Base(it.Name) == filterFile {
			return failf("%s %s", path.Join(root, it.Name), needsRsync)
		}
	}
	return nil
}

// refuseFiltersAbove returns an error if a directory above a path has a [filterFile].
func (m mirror) refuseFiltersAbove(do doer, p hostfile.Path) error {
	if !m.filtered {
		return nil
	}
	o, err := do(reading{Name: "look for " + filterFile, Script: login.Directory + "p=" + p.Word() + `
case $p in /*) ;; *) p=$PWD/$p ;; esac
for d in "$p" "$(cd -P -- "$p" 2>/dev/null && pwd)"; do
	while [ -n "$d" ]; do
		d=${d%/*}
		if [ -e "$d/` + filterFile + `" ]; then echo "$d/` + filterFile + `"; exit; fi
	done
done`})
	if err == nil && o.After != "" {
		err = failf("%s %s", strings.TrimSuffix(o.After, "\n"), needsRsync)
	}
	return err
}
