package vars

import (
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/effect/footprint"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/filestamp"
)

// commandInputs is what the commands of a pipe or lines lookup read. The zero value is for any other lookup.
type commandInputs struct {
	files      []string // that they name, and that exist
	hidden     bool     // they may read more
	repeatable bool     // see [footprint.Repeatable]
}

func inputsOf(v *View, q request) (in commandInputs) {
	if q.bridged || v.run.Confined() || !strings.HasSuffix(q.plugin, "pipe") && !strings.HasSuffix(q.plugin, "lines") {
		return in
	}
	in.repeatable = true
	for _, term := range q.terms {
		command, _ := jinja.String(term) // the lookup reports that
		in.add((&surroundings{View: v}).Dir(), command)
	}
	return in
}

func (in *commandInputs) add(dir, command string) {
	in.repeatable = in.repeatable && footprint.Repeatable(command)
	work := controlnode.NewWork(dir).Script(command)
	paths := slices.Concat(work.Reads, work.Mentions, work.Writes, work.Edits)
	for _, r := range footprint.In(dir, command).Reads {
		unlisted := r.Kind == effect.Anything || modeOf(r.Name).IsDir()
		in.hidden = in.hidden || unlisted && !ignoresFiles(command)
		paths = append(paths, r.Name)
	}
	for _, path := range paths {
		mode := modeOf(path)
		in.repeatable = in.repeatable && mode&fs.ModeNamedPipe == 0
		if mode.IsRegular() && !slices.Contains(in.files, path) {
			in.files = append(in.files, path)
		}
	}
}

// ignoresFiles reports whether a command starts from the clock, a random value or a name of the system.
func ignoresFiles(command string) bool {
	start, _, _ := strings.Cut(command, "|")
	return lookup.Varies("pipe", []any{start}) || slices.Contains([]string{"hostname", "pwd", "whoami"}, strings.TrimSpace(start))
}

// modeOf returns [fs.ModeIrregular] for a path that is missing or the kernel's.
func modeOf(path string) fs.FileMode {
	info, err := os.Stat(path)
	if err != nil || strings.HasPrefix(path, "/proc/") || strings.HasPrefix(path, "/sys/") {
		return fs.ModeIrregular
	}
	return info.Mode()
}

func (in commandInputs) stamps() map[string]filestamp.Stamp {
	stamps := map[string]filestamp.Stamp{}
	for _, path := range in.files {
		stamps[path] = filestamp.Take(path)
	}
	return stamps
}

// changedSince returns the files that are new or have been written. A removal does not count.
func (in commandInputs) changedSince(stamps map[string]filestamp.Stamp) []string {
	return slices.DeleteFunc(slices.Clone(in.files), func(path string) bool {
		stamp, existed := stamps[path]
		return existed && stamp.Current()
	})
}

// runAndFreeze runs a lookup with effects, and keeps its answer if the view has a [Frozen].
func runAndFreeze(v *View, q request, key string, run func() ([]any, error)) ([]any, error) {
	if v.root.scope.Frozen == nil {
		return run()
	}
	in := inputsOf(v, q)
	stamps := in.stamps()
	found, err := run()
	if !in.repeatable {
		in = inputsOf(v, q)
		for _, path := range in.changedSince(stamps) {
			v.run.written.add(path, true)
		}
		stamps = in.stamps()
	}
	v.root.scope.Frozen.keepAnswer(key, &frozenAnswer{value: found, err: err, stamps: stamps})
	return found, err
}

// frozenLookup answers a lookup without repeating its effects; see [Frozen.Rewind].
func frozenLookup(v *View, q request, key string) ([]any, error) {
	f := v.root.scope.Frozen
	a := f.nextAnswer(key)
	if a == nil {
		return nil, jinja.Unknown{Cause: "the lookup " + q.plugin}
	}
	in := inputsOf(v, q)
	changed := in.changedSince(a.stamps)
	byStep := slices.ContainsFunc(changed, func(path string) bool {
		byLookup, _ := v.run.written.get(path) // it may be a temporary file of each host
		return !byLookup
	})
	if byStep && in.repeatable && (a.renewed == nil || len(in.changedSince(a.renewed.stamps)) > 0) {
		a.renewed = &frozenAnswer{stamps: in.stamps()}
		a.renewed.value, a.renewed.err = lookup.Run(&surroundings{View: v}, q.plugin, q.terms, q.options)
	}
	if f.renews && a.renewed != nil && a.renewed.err == nil {
		return a.renewed.value.([]any), nil
	}
	if len(changed) > 0 || in.hidden {
		const text = "the role keeps the first answer of the lookup %s, although its command may read a local file that has changed; " +
			"use the lookup file, or set_fact before the role"
		v.run.warn(warning.LocalFile.Label(q.at.Errorf(text, q.plugin).Error()))
	}
	return a.value.([]any), a.err
}
