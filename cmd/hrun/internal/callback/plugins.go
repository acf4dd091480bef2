package callback

import (
	"context"
	"io"
	"os"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/bridge/callbacks"
	"github.com/hrun-dev/hrun/internal/ansible/observe"
)

// This file lets a [Run] implement [observe.Plugins].

// PluginOptions say what callback plugins are told of the command, and where they print.
type PluginOptions struct {
	Arguments      Arguments
	Stdout, Stderr io.Writer // without the log, which ansible-core writes itself

	// Stop cancels the run. It is called before the hosts go on with a play that a plugin has refused.
	Stop func(cause error)
}

// Takes implements [observe.Plugins].
func (r *Run) Takes() (others, stdout bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.loaded || r.Running(), !r.options.OnlyPlugins
}

// Offer implements [observe.Plugins].
func (r *Run) Offer(p observe.Project) {
	r.registry.addBuild(p.Register)
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.loaded {
		r.projects = append(r.projects, p)
	}
}

// Running implements [observe.Plugins].
func (r *Run) Running() bool { return r.feed.Load() != nil }

// Lockstep implements [observe.Plugins].
func (r *Run) Lockstep() bool { return r.Running() && r.feed.Load().session.Lockstep() }

// Follows implements [observe.Plugins].
func (r *Run) Follows() bool { return !r.options.OnlyPlugins || r.Running() }

// LoadPlugins starts the callback plugins of the playbooks that have been read, if they have any, and tells them
// that the first playbook starts. The context is that of the run. Call [Run.ClosePlugins] at the end.
func (r *Run) LoadPlugins(ctx context.Context, o PluginOptions) error {
	r.mu.Lock()
	r.loaded = true
	projects := r.projects
	r.projects = nil
	r.mu.Unlock()
	if len(projects) == 0 {
		return nil
	}
	first := projects[0]
	mask := r.options.Mask
	extra := first.Extra(mask)
	if r.options.JSON { // nothing else may be in the document
		o.Stdout = o.Stderr
	}
	session, err := callbacks.Start(ctx, first.Python, callbacks.Options{
		Selection: merged(projects), Arguments: o.Arguments.plain(extra, mask), Extra: extra,
		Color: r.options.Color, Columns: r.options.Columns, OneStream: sameStream(o.Stdout, o.Stderr),
		Print:     func(text []byte, stderr bool) { r.printFor(o, text, stderr) },
		Warn:      r.options.Warn,
		Register:  r.registry.addSecret,
		Variables: func(host string) map[string]any { return first.Variables(host, mask) },
		Stop:      func(e *callbacks.StopError) { o.Stop(e) },
	})
	if err != nil {
		return err
	}
	f := newFeed(ctx, session, projects, r.options)
	r.mu.Lock()
	r.feed.Store(f)
	r.format = withPlugins{native: r.format, feed: f}
	r.mu.Unlock()
	f.announce(first.Plays[0], nil)
	return nil
}

// beforePlay ends the earlier playbook and starts the next, if a play is the first of one.
func (r *Run) beforePlay(f *feed, p observe.Play) {
	f.announce(p, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		f.finish(&r.stats)
	})
	f.prepare(p)
}

// merged returns the plugins of all playbooks. A command has several projects if Go recipes come between those.
func merged(projects []observe.Project) callbacks.Selection {
	all := projects[0].Selection
	for _, p := range projects[1:] {
		all.Owners = slices.Concat(all.Owners, p.Selection.Owners)
		all.Playbooks = slices.Concat(all.Playbooks, p.Selection.Playbooks)
		for _, name := range p.Selection.Plugins {
			if !slices.Contains(all.Plugins, name) {
				all.Plugins = append(slices.Clip(all.Plugins), name)
			}
		}
	}
	return all
}

func sameStream(a, b io.Writer) bool {
	if a == b {
		return true
	}
	x, isFile := a.(*os.File)
	y, isAlsoFile := b.(*os.File)
	if !isFile || !isAlsoFile {
		return false
	}
	first, err := x.Stat()
	if err != nil {
		return false
	}
	second, err := y.Stat()
	return err == nil && os.SameFile(first, second)
}

// printFor passes on what plugins have printed, in one piece and unaltered.
func (r *Run) printFor(o PluginOptions, text []byte, stderr bool) {
	to := o.Stdout
	if stderr {
		to = o.Stderr
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.screen.pass(to, text)
}

// ClosePlugins waits until the plugins have had all events. It returns nil unless one has stopped the run.
func (r *Run) ClosePlugins() *callbacks.StopError {
	f := r.feed.Load()
	if f == nil {
		return nil
	}
	stopped := f.session.Close()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.format.(withPlugins).close()
	return stopped
}

// Attempt implements [observe.Plugins].
func (r *Run) Attempt(name string, number int, got observe.Result) {
	r.at(name, func(*host) { r.feed.Load().attempts[name] = attempt{got, number} })
}

// Notify implements [observe.Plugins].
func (r *Run) Notify(handler observe.Task) {
	r.at(handler.Host, func(*host) { r.feed.Load().notify(handler) })
}

// Halt implements [observe.Plugins].
func (r *Run) Halt(byPercentage bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.feed.Load().halt = callbacks.Event{"op": "halt", "percentage": byPercentage}
}

// withPlugins is hrun's own output, unless a plugin replaces that, and the events for the plugins.
type withPlugins struct {
	native format
	feed   *feed
}

func (w withPlugins) each(do func(format)) {
	if !w.feed.session.HasStdout() {
		do(w.native)
	}
	do(w.feed)
}

func (w withPlugins) play(p observe.Play, hasHosts bool) {
	w.each(func(f format) { f.play(p, hasHosts) })
}
func (w withPlugins) start(t observe.Task, alone bool) { w.each(func(f format) { f.start(t, alone) }) }
func (w withPlugins) retry(t observe.Task, left int)   { w.each(func(f format) { f.retry(t, left) }) }
func (w withPlugins) item(r result)                    { w.each(func(f format) { f.item(r) }) }
func (w withPlugins) result(r result)                  { w.each(func(f format) { f.result(r) }) }

func (w withPlugins) finish(s *stats) {
	if w.feed.session.HasStdout() {
		w.feed.unshown = s
	}
	w.each(func(f format) { f.finish(s) })
}

// close prints the recap if the stdout callback was killed before it could.
func (w withPlugins) close() {
	if w.feed.unshown != nil && !w.feed.session.HasStdout() {
		w.native.finish(w.feed.unshown)
	}
}

// silent is the format of a command that has its own output.
type silent struct{}

func (silent) play(observe.Play, bool)  {}
func (silent) start(observe.Task, bool) {}
func (silent) retry(observe.Task, int)  {}
func (silent) item(result)              {}
func (silent) result(result)            {}
func (silent) finish(*stats)            {}
