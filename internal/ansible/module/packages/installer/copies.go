package installer

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/web"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Copies has the paths of packages that were downloaded, by their URL. It may be nil.
type Copies map[string]string

// Of returns the copy of a source, or else the source.
func (c Copies) Of(source string) string { return cmp.Or(c[source], source) }

// WithCopies calls use, which converges a task that reads the sources in its probe, in its guard
// and in its change. In a direct call, those on a server are downloaded once for all three.
func WithCopies(
	c *module.Call, sources []string, suffix string, verify bool, use func(Copies) (module.Outcome, error),
) (module.Outcome, error) {
	remote := slices.DeleteFunc(slices.Clone(sources), func(source string) bool { return !IsRemote(source) })
	if !c.Direct || len(remote) == 0 {
		return use(nil)
	}
	script := Scratch
	for i, source := range remote {
		script += Locate(source, strconv.Itoa(i)+suffix, verify) +
			" || { " + sh.Cmd("echo", "cannot download the package "+web.Public(source)) + " >&2; exit 1; }\n"
	}
	o, err := c.Do(Work{Title: "the download", Do: script + `trap - 0; printf %s "$scratch"`})
	if err != nil || o.Planned {
		return o, err
	}
	dir, copies := o.Stdout, Copies{}
	for i, source := range remote {
		copies[source] = path.Join(dir, fmt.Sprint(i, suffix))
	}
	o, err = use(copies)
	remove := sh.Script("")
	for _, source := range remote {
		remove += sh.Cmd("rm", "-f", "--", copies[source]) + "\n"
	}
	_, removed := c.Do(Work{Title: "the cleanup", Do: remove + sh.Cmd("rmdir", "--", dir)})
	return o, cmp.Or(err, removed)
}
