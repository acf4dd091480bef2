package vars

import (
	"fmt"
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
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
)

// commandInputs is what the commands of a pipe or lines lookup read. The zero value is for any other lookup.
type commandInputs struct {
	files      []string // that they or their scripts name, and that exist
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
	if !in.repeatable && !ignoresFiles(command) {
		paths = append(paths, cachedfile.Named(dir, command)...)
	}
	for _, r := range footprint.In(dir, command).Reads {
		unlisted := r.Kind == effect.Anything || modeOf(r.Name).IsDir()
		in.hidden = in.hidden || unlisted && !ignoresFiles(command)
		paths = append(paths, r.Name)
	}
	for _, path := range paths {
		mode := modeOf(path)
		in.repeatable = in.repeatable && mode&fs.ModeNamedPipe == 0 // a read empties it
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

// fileState has the content if the command cannot run again, to compare its answer with that.
type fileState struct {
	filestamp.Stamp
	content cachedfile.Content
}

func (in commandInputs) stamps() map[string]fileState {
	stamps := map[string]fileState{}
	for _, path := range in.files {
		state := fileState{Stamp: filestamp.Take(path)}
		if !in.repeatable {
			state.content = cachedfile.ContentOf(path)
		}
		stamps[path] = state
	}
	return stamps
}

// changedSince returns the files that are new or have changed. A removal does not count.
func (in commandInputs) changedSince(stamps map[string]fileState) []string {
	return slices.DeleteFunc(slices.Clone(in.files), func(path string) bool {
		old, existed := stamps[path]
		return existed && (old.Current() || old.content.Known() && old.content == cachedfile.ContentOf(path))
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
	a := &frozenAnswer{value: found, err: err, stamps: stamps, call: key}
	if !in.repeatable {
		after := inputsOf(v, q)
		for _, path := range slices.Concat(in.files, after.files) {
			if old, existed := stamps[path]; !existed || !old.Current() {
				v.run.written.add(path, true)
			}
		}
		a.stamps = after.stamps()
	}
	v.root.scope.Frozen.keepAnswer(key, a)
	v.root.scope.Frozen.keepAnswer(q.place(), a)
	return found, err
}

// place recognizes a call whose terms have changed.
func (q request) place() string { return fmt.Sprint(q.at, q.plugin) }

// frozenLookup answers a lookup in a repetition; see [Frozen.Rewind]. Only a command that is known just to read
// runs again, since any other may have effects that hrun cannot see.
func frozenLookup(v *View, q request, key string) ([]any, error) {
	f := v.root.scope.Frozen
	a, atPlace := f.nextAnswer(key), f.nextAnswer(q.place())
	if a == nil {
		return newLookup(v, q, key, atPlace)
	}
	in := inputsOf(v, q)
	changed := in.changedSince(a.stamps)
	bySteps := slices.DeleteFunc(slices.Clone(changed), func(path string) bool {
		byLookup, _ := v.run.written.get(path) // it may be a temporary file of each host
		return byLookup
	})
	if f.renews && len(bySteps) > 0 && in.repeatable && (a.renewed == nil || len(in.changedSince(a.renewed.stamps)) > 0) {
		a.renewed = &frozenAnswer{stamps: in.stamps()}
		a.renewed.value, a.renewed.err = lookup.Run(&surroundings{View: v}, q.plugin, q.terms, q.options)
	}
	if f.renews && a.renewed != nil && a.renewed.err == nil {
		return a.renewed.value.([]any), nil
	}
	if len(changed) > 0 || in.hidden && f.renews {
		warnOfFirstAnswer(v, q)
	}
	if !f.renews || len(bySteps) == 0 {
		return a.value.([]any), a.err
	}
	if in.repeatable {
		f.outdate(a, "it fails with the new file")
	}
	return f.inferAnswer(a, bySteps), a.err
}

// inferAnswer stands in for a command whose files have changed. An answer that shows nothing of their old content,
// such as a token, is still good.
func (f *Frozen) inferAnswer(a *frozenAnswer, changed []string) []any {
	texts := a.texts()
	for _, path := range changed {
		old, now := a.stamps[path].content, cachedfile.ContentOf(path)
		switch {
		case !old.Known() || !now.Known():
		case old.Text() != "" && slices.Equal(texts, []string{old.Text()}): // a new build then shows whether the role counts
			return []any{now.Text()}
		case old.LeavesTrace(now, texts):
			f.outdate(a, "its file has changed")
		}
	}
	return a.value.([]any)
}

func (a *frozenAnswer) texts() (texts []string) {
	for _, item := range a.value.([]any) {
		text, _ := jinja.String(item) // no step has one that cannot be printed
		texts = append(texts, text)
	}
	return texts
}

// newLookup is for a call that the first evaluation has not made. AtPlace is the one that it replaces, or nil.
func newLookup(v *View, q request, key string, atPlace *frozenAnswer) ([]any, error) {
	f := v.root.scope.Frozen
	if f != nil && inputsOf(v, q).repeatable {
		found, err := lookup.Run(&surroundings{View: v}, q.plugin, q.terms, q.options)
		if err == nil {
			return found, nil
		}
	}
	if atPlace == nil {
		return nil, jinja.Unknown{Cause: "the lookup " + q.plugin}
	}
	words := func(call string) []string {
		return strings.FieldsFunc(call, func(r rune) bool { return strings.ContainsRune(` '"/_-=`, r) })
	}
	added := slices.DeleteFunc(words(key), func(word string) bool { return slices.Contains(words(atPlace.call), word) })
	f.outdate(atPlace, strings.Join(added, " ")) // only those, since they may be what the role counts
	if f.renews {
		warnOfFirstAnswer(v, q)
	}
	return atPlace.value.([]any), atPlace.err
}

func (f *Frozen) outdate(a *frozenAnswer, cause string) {
	if !f.renews {
		return
	}
	for _, text := range a.texts() {
		f.outdated.keep(text, cause)
	}
}

func warnOfFirstAnswer(v *View, q request) {
	const text = "the role keeps the first answer of the lookup %s, although it may depend on a local file that has changed; " +
		"use the lookup file, or set_fact before the role"
	v.run.warn(warning.LocalFile.Label(q.at.Errorf(text, q.plugin).Error()))
}
