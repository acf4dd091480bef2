package interp

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/effect/footprint"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
)

// fileUse is what a task of a Go role may have to do with the local files that the role has read.
type fileUse struct {
	writes, sends bool // see package localuse
	anyFile       bool // it is delegated, in YAML or a script, as a step that builds something is
	builds        bool // it is a delegated script that may write
	fetches       bool // it copies files from a host
	oneFile       bool // it is a script that only prints to a file
}

var printsToFile = lazyregexp.New(`^(echo|expr|printf) [^;&|<>$\x60\n]*> *[^;&|<>$\x60\n]+\n?$`)

func fileUseOf(w *walker, t *project.Task, sc *scope) fileUse {
	s, delegated := sc.steps[len(sc.steps)-1], sc.keywords.DelegateTo != nil
	if s.Kind == program.Task {
		e, _ := effect.Of(s.Task, "")
		script := slices.ContainsFunc(e.Alters, func(r effect.Resource) bool { return r.Kind == effect.Anything })
		writes := localuse.MayWrite(s.Task)
		return fileUse{writes: writes, sends: localuse.SendsFile(s.Task), anyFile: script || delegated, builds: script && delegated && writes}
	}
	use := fileUse{anyFile: true, fetches: fetches(t)}
	switch m := w.run.modules[t.Module]; {
	case m.Command:
		script := writtenArgument(t, project.FreeForm) + writtenArgument(t, "cmd")
		use.writes = script == "" || footprint.MayWrite(script)
		use.oneFile = t.Loop == nil && printsToFile().MatchString(script)
	case t.Module != "file" && !m.Reports && w.run.actions[t.Module].run == nil:
		use.writes = true
		use.sends = writtenArgument(t, "content") != "" // a module reads its src late
	}
	use.builds = delegated && use.writes && (w.run.modules[t.Module].Command || t.Module == "script")
	use.sends = use.sends && !sc.handler // a role cannot clean up after its handlers
	return use
}

func fetches(t *project.Task) bool {
	return strings.HasSuffix(t.Module, "fetch") || strings.HasSuffix(t.Module, "synchronize")
}

// writtenArgument returns the text of an argument before its evaluation, or "".
func writtenArgument(t *project.Task, name string) string {
	for _, args := range t.Args {
		if n, ok := args.Get(name); ok {
			return n.Text
		}
	}
	return ""
}

// hasLocalConnection reports whether the call runs on a local host or delegate.
func hasLocalConnection(c *call) bool {
	to, known := connectionOf(c)
	return known && to.Kind == inventory.Local
}

// runsOnThisMachine reports whether the call's connection visibly leads to this machine or to a container on it.
// The kernel tells those from a forwarded port, and from a container on another machine.
func runsOnThisMachine(c *call) bool {
	to, known := connectionOf(c)
	if !known {
		return false
	}
	switch to.Kind {
	case inventory.Local:
		return true
	case inventory.SSH:
		return (to.Address == "localhost" || net.ParseIP(to.Address).IsLoopback()) && sharesKernel(c.driver)
	case inventory.Chroot, inventory.Docker, inventory.Podman, inventory.Incus, inventory.LXD:
		return sharesKernel(c.driver)
	}
	return false
}

func sharesKernel(driver program.Status) bool {
	if idle, ok := driver.(idleDriver); ok {
		return sharesKernel(idle.Status)
	}
	watcher, ok := driver.(program.LocalWatcher)
	return ok && watcher.SharesKernel()
}

// connectionOf returns that of the call's host or delegate. No lookup has an effect.
func connectionOf(c *call) (to inventory.Connection, known bool) {
	if c.run.actions[c.task.Module].run != nil {
		return to, false
	}
	k := &keyword.Evaluator{View: c.quietView()}
	name := cmp.Or(k.Text(c.scope.keywords.DelegateTo), c.host)
	layers := c.delegateLayers(c.scope, c.locals)
	layers.Ahead = true
	l, err := c.login(name, c.scope, k, layers)
	if err != nil {
		return to, false
	}
	to = l.Host.Connection
	to.Address = cmp.Or(to.Address, name)
	return to, true
}
