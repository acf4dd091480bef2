// Package pkgcall has the code that the package modules share.
package pkgcall

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Output returns the result keys for the output of a transaction, unless that is not known.
func Output(o module.Outcome, err error) module.Result {
	switch {
	case o.Status > 0:
		return module.Result{"changed": false, "rc": o.Status, "stdout": o.Stdout, "stderr": o.Stderr}
	case err != nil || o.Planned:
		return module.Result{}
	}
	return module.Result{"stdout": o.Stdout, "stderr": o.Stderr}
}

// Ran reports whether a transaction has really run, and succeeded.
func Ran(o module.Outcome, err error) bool { return err == nil && o.Changed && !o.Planned }

// Failed reports whether an error says more than that an outcome is not known yet. If not,
// a module may go on to an independent task, so that both probes share a round trip.
func Failed(err error) bool { return err != nil && !errors.As(err, new(*program.Waiting)) }

// Names returns a list argument without the space around its items.
func Names(c *module.Call, param string) []string {
	names := c.Strings(param)
	for i := range names {
		names[i] = strings.TrimSpace(names[i])
	}
	return names
}

// WithCopies calls use, which converges a task that reads the sources in its probe, in its guard
// and in its change. In a direct call, those on a server are downloaded once for all three.
func WithCopies(
	c *module.Call, sources []string, suffix string, verify bool, use func(installer.Copies) (module.Outcome, error),
) (module.Outcome, error) {
	remote := slices.DeleteFunc(slices.Clone(sources), func(source string) bool { return !installer.IsRemote(source) })
	if !c.Direct || len(remote) == 0 {
		return use(nil)
	}
	script := installer.Scratch
	for i, source := range remote {
		script += installer.Locate(source, strconv.Itoa(i)+suffix, verify) +
			" || { " + sh.Cmd("echo", "cannot download the package "+web.Public(source)) + " >&2; exit 1; }\n"
	}
	o, err := c.Do(installer.Work{Title: "the download", Do: script + `trap - 0; printf %s "$scratch"`})
	if err != nil || o.Planned {
		return o, err
	}
	dir, copies := o.Stdout, installer.Copies{}
	for i, source := range remote {
		copies[source] = path.Join(dir, fmt.Sprint(i, suffix))
	}
	o, err = use(copies)
	remove := sh.Script("")
	for _, source := range remote {
		remove += sh.Cmd("rm", "-f", "--", copies[source]) + "\n"
	}
	_, removed := c.Do(installer.Work{Title: "the cleanup", Do: remove + sh.Cmd("rmdir", "--", dir)})
	return o, cmp.Or(err, removed)
}
