package vars

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/effect/footprint"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// commandInputs is what the commands of a pipe or lines lookup read, or the files that another lookup names.
type commandInputs struct {
	files      []string // that they or their scripts name, and that exist
	outputs    []string // that they name once, to write them
	hidden     bool     // they may read more
	repeatable bool     // see [footprint.Repeatable]
}

func inputsOf(v *View, q request) (in commandInputs) {
	if v.run.Confined() || !q.bridged && !lookup.Outside(q.plugin) {
		return in
	}
	dir, texts := (&surroundings{View: v}).Dir(), textsOf(q.terms)
	if !q.bridged && (strings.HasSuffix(q.plugin, "pipe") || strings.HasSuffix(q.plugin, "lines")) {
		in.repeatable = true
		for _, command := range texts {
			in.add(dir, command)
		}
		return in
	}
	for _, text := range texts {
		path, err := value.Place{Base: dir}.Resolve(parameters().ReplaceAllString(text, ""))
		if err == nil && modeOf(path).IsRegular() {
			in.files = append(in.files, filepath.Clean(path))
		}
	}
	if !q.bridged {
		in.repeatable = strings.HasSuffix(q.plugin, "password") && len(in.files) == len(texts) // it makes none up
		return in
	}
	in.hidden = !widespreadPlugin().MatchString(q.plugin)
	texts = slices.Concat(texts, textsOf(cmp.Or(q.options, &jinja.Dict{}).Values()))
	texts = append(texts, v.run.options.Bridge.Own(plugins.Lookup, q.plugin))
	for _, root := range (PluginScope{View: v}).SearchPath() {
		in.files = slices.Concat(in.files, cachedfile.Named(root, texts...), cachedfile.Named(root+"/files", texts...))
	}
	slices.Sort(in.files)
	in.files = slices.Compact(in.files)
	return in
}

var parameters = lazyregexp.New(` \w+=.*`)

// widespreadPlugin matches the lookups that are taken to read only the files that their arguments name.
var widespreadPlugin = lazyregexp.New(`^(amazon|ansible\.(netcommon|utils)|azure|community|google|kubernetes)\.`)

var (
	startsScript = lazyregexp.New(`^((?:ba)?sh )?([\w./-]+)$`)
	shellHeader  = lazyregexp.New(`^#!(/usr)?/bin/(env )?(ba)?sh\n`)
)

// scriptOf returns the text of the shell script that a command starts without arguments, or "".
func scriptOf(dir, command string) string {
	match := startsScript().FindStringSubmatch(command)
	if match == nil {
		return ""
	}
	path := match[2]
	if !filepath.IsAbs(path) {
		path = filepath.Join(dir, path)
	}
	content := cachedfile.ContentOf(path)
	if content.Known() && (match[1] != "" || strings.Contains(command, "/") && shellHeader().MatchString(content.Text())) {
		return content.Text()
	}
	return ""
}

func (in *commandInputs) add(dir, command string) {
	paths := cachedfile.Named(dir, command)
	if script := scriptOf(dir, command); script != "" {
		command = script
	}
	in.repeatable = in.repeatable && footprint.Repeatable(command)
	work := controlnode.NewWork(dir).Script(command)
	paths = slices.Concat(paths, work.Reads, work.Mentions, work.Writes, work.Edits)
	in.outputs = slices.Concat(in.outputs, work.Writes, work.Edits)
	in.outputs = slices.DeleteFunc(in.outputs, func(path string) bool { return strings.Count(command, filepath.Base(path)) > 1 })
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

var asksElsewhere = lazyregexp.New(`^\s*((curl|dig|hostname|mktemp|nproc|pwd|whoami|op read|(go)?pass show|vault (kv get|read))|head [^;&]*/dev/urandom)( [^;&(\x60\n]*)?$`)

// startsOwnProgram matches a command with a path, or an interpreter with a script file. Other
// programs that follow in a pipeline are taken for filters.
var startsOwnProgram = lazyregexp.New(`(^|[|;&])\s*([\w.~-]*/|((ba)?sh|python3?|perl|ruby|node) +[^-\s])`)

// ignoresFiles reports whether a command starts from the clock, a random value, a name of the system, the network
// or a store of secrets, and passes that only to filters. The files that it names still count.
func ignoresFiles(command string) bool {
	start, rest, _ := strings.Cut(command, "|")
	withoutSystemPaths := strings.NewReplacer("/usr/local/bin/", "", "/usr/bin/", "", " /bin/", " ").Replace(rest)
	if startsOwnProgram().MatchString(withoutSystemPaths) {
		return false
	}
	return lookup.Varies("pipe", []any{start}) || asksElsewhere().MatchString(start)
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

func (s fileState) describes(path string) bool {
	return s.Current() || s.content.Known() && s.content == cachedfile.ContentOf(path)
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
		return existed && old.describes(path)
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
	a := &frozenAnswer{value: found, err: err, stamps: stamps}
	if !in.repeatable {
		for path, now := range inputsOf(v, q).stamps() {
			if old, existed := stamps[path]; !existed || !old.Current() {
				v.run.written.set(path, now)
			}
			a.stamps[path] = now
		}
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
		return newLookup(v, q, atPlace)
	}
	r := f.renewal
	if r == nil || r.Changes == 0 {
		return a.value.([]any), a.err
	}
	in := inputsOf(v, q)
	changed := in.changedSince(a.stamps)
	bySteps := slices.DeleteFunc(slices.Clone(changed), func(path string) bool {
		left, byLookup := v.run.written.get(path) // it may be a temporary file of each host
		return byLookup && (left.describes(path) || slices.Contains(in.outputs, path))
	})
	switch {
	case r.Kept[key], len(changed) > 0 && len(bySteps) == 0 && !in.hidden:
		warnOfFirstAnswer(v, q)
	case in.repeatable && (len(bySteps) > 0 || in.hidden):
		if a.renewed == nil || len(in.changedSince(a.renewed.stamps)) > 0 || in.hidden && a.renewed.changes != r.Changes {
			a.renew(v, q, in)
		}
		fallthrough
	case a.renewed != nil: // its file may be gone by now
		if a.renewed.err == nil {
			r.Renewed = append(r.Renewed, key)
			return a.renewed.value.([]any), nil
		}
		if a.err == nil {
			r.doubt(q, a, "fails with the new local files")
		}
	case len(bySteps) > 0:
		old, now := a.stamps[bySteps[0]].content, cachedfile.ContentOf(bySteps[0])
		printsFile := len(bySteps) == 1 && old.Known() && now.Known() && old.Text() != "" && slices.Equal(a.texts(), []string{old.Text()})
		if printsFile { // a new build then shows whether the role counts
			r.Renewed = append(r.Renewed, key)
			return []any{now.Text()}, nil
		}
		r.doubt(q, a, "names a local file that has changed, and may have effects if it runs again")
	case in.hidden && r.Scripted:
		r.doubt(q, a, "may read a local file that a script of the role has written, and may have effects if it runs again")
	case in.hidden:
		warnOfFirstAnswer(v, q)
	}
	return a.value.([]any), a.err
}

// renew runs a command again. A cleanup does not outdate its last answer.
func (a *frozenAnswer) renew(v *View, q request, in commandInputs) {
	r, last := v.root.scope.Frozen.renewal, cmp.Or(a.renewed, a)
	next := &frozenAnswer{stamps: in.stamps(), changes: r.Changes}
	next.value, next.err = lookup.Run(&surroundings{View: v}, q.plugin, q.terms, q.options)
	if next.err != nil && (r.Cleaned || last.cleaned) && len(in.changedSince(last.stamps)) == 0 {
		next.value, next.err, next.cleaned = last.value, last.err, true
	}
	a.renewed = next
}

func (a *frozenAnswer) texts() []string { return textsOf(a.value.([]any)) }

func textsOf(items []any) (texts []string) {
	for _, item := range items {
		text, _ := jinja.String(item) // whatever uses the item reports that
		texts = append(texts, text)
	}
	return texts
}

// newLookup is for a call that the first evaluation has not made. AtPlace is the one that it replaces, or nil.
func newLookup(v *View, q request, atPlace *frozenAnswer) ([]any, error) {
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
	if f.renewal != nil && !lookup.Varies(q.plugin, q.terms) {
		f.renewal.doubt(q, atPlace, "has other arguments after a local change, and cannot run again")
	}
	return atPlace.value.([]any), atPlace.err
}

func (r *Renewal) doubt(q request, a *frozenAnswer, why string) {
	r.Doubt = q.at.Errorf("the lookup %s %s; keep its answer with set_fact before the role, or use it in the text of a playbook.Task", q.plugin, why)
	r.WasEmpty = r.WasEmpty || strings.Join(a.texts(), "") == ""
}

func warnOfFirstAnswer(v *View, q request) {
	const text = "the role keeps the first answer of the lookup %s, although it may depend on a local file that has changed; " +
		"use the lookup file, or set_fact before the role"
	v.run.warn(warning.LocalFile.Label(q.at.Errorf(text, q.plugin).Error()))
}
