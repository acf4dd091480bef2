package vars

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/effect/footprint"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// commandInputs is what the commands of a pipe or lines lookup read.
type commandInputs struct {
	digests    map[string]string // of the paths that they name; see [Run.digest]
	files      []string          // those that are not just a word among the arguments
	hidden     bool              // they may read more
	hasEffects bool              // so they must not run again
}

func inputsOf(v *View, q request) commandInputs {
	in, dir := commandInputs{digests: map[string]string{}}, (&surroundings{View: v}).Dir()
	if q.bridged || !strings.HasSuffix(q.plugin, "pipe") && !strings.HasSuffix(q.plugin, "lines") {
		return in
	}
	for _, term := range q.terms {
		command, _ := jinja.String(term) // the lookup reports that
		work := controlnode.NewWork(dir).Script(command)
		start, _, _ := strings.Cut(command, "|")
		for _, r := range footprint.In(dir, command).Reads {
			unlisted := r.Kind == effect.Anything || v.run.digest(r.Name) == notAFile
			in.hidden = in.hidden || unlisted && !lookup.Varies("pipe", []any{start})
			work.Mentions = append(work.Mentions, r.Name)
		}
		for _, path := range slices.Concat(work.Reads, work.Mentions, work.Writes, work.Edits) {
			in.digests[path] = v.run.digest(path)
			if filepath.Ext(path) != "" || slices.Contains(work.Reads, path) {
				in.files = append(in.files, path)
			}
		}
		in.hasEffects = in.hasEffects || !footprint.OnlyReads(command)
	}
	return in
}

// changedSince returns the paths that have other content. A removal does not count.
func (in commandInputs) changedSince(old commandInputs) (paths []string) {
	for path, digest := range in.digests {
		if digest != "" && digest != old.digests[path] {
			paths = append(paths, path)
		}
	}
	return paths
}

const notAFile = "not a file"

// digest returns "" for a path that is missing or the kernel's. It reads each version of a file once.
func (r *Run) digest(path string) string {
	info, err := os.Stat(path)
	if err != nil || r.Confined() || strings.HasPrefix(path, "/proc/") || strings.HasPrefix(path, "/sys/") {
		return ""
	} else if !info.Mode().IsRegular() {
		return notAFile
	}
	stamp := fmt.Sprint(path, info.Sys()) // with the inode's last change
	if known, ok := r.digests.get(stamp); ok {
		return known
	}
	sum := sha256.New()
	f, err := os.Open(path)
	if err == nil {
		_, _ = io.Copy(sum, f) // the command reports an unreadable file
		_ = f.Close()
	}
	r.digests.add(stamp, string(sum.Sum(nil)))
	return string(sum.Sum(nil))
}

// runAndFreeze runs a lookup with effects, and keeps its answer if the view has a [Frozen].
func runAndFreeze(v *View, q request, key string, run func() ([]any, error)) ([]any, error) {
	if v.root.scope.Frozen == nil {
		return run()
	}
	in := inputsOf(v, q)
	found, err := run()
	if in.hasEffects {
		before := in
		in = inputsOf(v, q)
		for _, path := range in.changedSince(before) {
			v.run.temporary.add(path, true)
		}
	}
	v.root.scope.Frozen.keepAnswer(key, &frozenAnswer{value: found, err: err, inputs: in})
	return found, err
}

// frozenLookup answers a lookup without repeating its effects; see [Frozen.Rewind].
func frozenLookup(v *View, q request, key string) ([]any, error) {
	f := v.root.scope.Frozen
	a := f.nextAnswer(key)
	if a == nil {
		return nil, jinja.Unknown{Cause: "the lookup " + q.plugin}
	}
	now := inputsOf(v, q)
	changed := now.changedSince(a.inputs)
	inDoubt := len(changed) > 0
	changed = slices.DeleteFunc(changed, func(path string) bool {
		temporary, _ := v.run.temporary.get(path)
		return temporary || now.hasEffects && !slices.Contains(now.files, path)
	})
	if len(changed) > 0 && !now.hasEffects && (a.renewed == nil || len(now.changedSince(a.renewed.inputs)) > 0) {
		found, err := lookup.Run(&surroundings{View: v}, q.plugin, q.terms, q.options)
		a.renewed = &frozenAnswer{value: found, err: err, inputs: now}
	}
	if f.renews && a.renewed != nil && a.renewed.err == nil && (len(changed) > 0 || len(now.changedSince(a.renewed.inputs)) == 0) {
		return a.renewed.value.([]any), nil
	}
	if inDoubt || now.hidden {
		const text = "the role keeps the first answer of the lookup %s, although its command may read a local file that has changed; " +
			"use the lookup file, or set_fact before the role"
		v.run.warn(warning.LocalFile.Label(q.at.Errorf(text, q.plugin).Error()))
	}
	if f.guesses && len(changed) > 0 {
		return otherAnswer(a.value.([]any)), a.err
	}
	return a.value.([]any), a.err
}

var otherDigits = strings.NewReplacer(strings.Fields("0 1  1 2  2 3  3 4  4 5  5 6  6 7  7 8  8 9  9 1")...)

// otherAnswer alters only the digits if there are any, so that a number, a version or JSON remains one.
func otherAnswer(found []any) (other []any) {
	for _, item := range found {
		text, _ := asText(item)
		if !strings.ContainsAny(text, "0123456789") {
			text += "x"
		}
		other = append(other, otherDigits.Replace(text))
	}
	return other
}
