package explain

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// visitWriter explains the subject at a task that renders it or writes it.
func (in *inquiry) visitWriter(stop interp.Stop) {
	if !stop.Writes() {
		return
	}
	in.eachItem(stop, func(item interp.Stop) (all []*Variable) {
		in.watch.During(func() {
			all = in.asTemplate(item)
			if all == nil {
				all = in.asDestination(item)
			}
		})
		return all
	})
}

// asTemplate explains the subject if the task may render it.
func (in *inquiry) asTemplate(stop interp.Stop) []*Variable {
	source := stop.Source()
	for _, file := range source.Templates {
		in.templates = append(in.templates, path.Base(file))
		if in.subject.isFile(file) {
			v := newTracer(in.pool).file(stop.View, in.subject.text, file, source.Options)
			if stop.Hidden() {
				v.hideWithUses()
			}
			if source.Cause != "" {
				v.Definitions = []*Definition{fromTemplate(value.Place{File: file}, []vars.Doubt{isTemplate(stop, file, source.Cause)})}
			}
			if _, named := source.Options["src"]; named && source.Cause != "" { // a task rewrites it
				v.set(nil, jinja.Unknown{Cause: source.Cause})
			}
			return []*Variable{in.pool.intern(v)}
		}
	}
	if source.Cause != "" && len(source.Templates) == 0 {
		in.undecided = append(in.undecided, stop.Place)
	}
	return nil
}

// asDestination explains the subject if the task may write it. There is a result for each template
// that the task may render.
func (in *inquiry) asDestination(stop interp.Stop) (all []*Variable) {
	cause, found := in.matchDestination(stop)
	if !found {
		return nil
	}
	doubts, runs := stop.Doubts()
	if !runs {
		in.skipped = append(in.skipped, stop.Place)
		return nil
	}
	if cause != "" {
		doubts = append(doubts, vars.Doubt{Guard: &vars.Guard{Text: "the task writes this path", Place: stop.Place}, Cause: cause})
	}
	if stop.KeepsExisting() {
		const existence = "whether the file exists"
		doubts = append(doubts, vars.Doubt{Guard: &vars.Guard{Text: "the file does not exist yet", Place: stop.Place}, Cause: existence})
		cause = cmp.Or(cause, existence)
	}
	in.answer.namesTasks = true
	source := stop.Source()
	for _, file := range source.Templates {
		own := slices.Clip(doubts)
		if source.Cause != "" {
			own = append(own, isTemplate(stop, file, source.Cause))
		}
		v := newTracer(in.pool).output(stop.View, in.subject, file, source.Options, own)
		all = append(all, v)
	}
	if len(all) == 0 {
		all = append(all, newTracer(in.pool).arguments(stop, in.subject, doubts))
	}
	for i, v := range all {
		if unknown := cmp.Or(source.Cause, cause); unknown != "" {
			v.set(nil, jinja.Unknown{Cause: unknown})
		}
		if stop.Hidden() {
			v.hideWithUses()
		}
		all[i] = in.pool.intern(v)
	}
	return all
}

func isTemplate(stop interp.Stop, file, cause string) vars.Doubt {
	return vars.Doubt{Guard: &vars.Guard{Text: "the template is " + path.Base(file), Place: stop.Place}, Cause: cause}
}

// matchDestination reports whether a task may write the subject, and what that depends on, or "".
func (in *inquiry) matchDestination(stop interp.Stop) (cause string, found bool) {
	for _, d := range stop.Destinations() {
		if d.Cause != "" && strings.Trim(path.Base(d.Path), "*") == "" { // it would match most paths
			if matchesPath(d.Path, in.subject.file) {
				in.undecided = append(in.undecided, stop.Place)
			}
			continue
		}
		if d.Cause == "" {
			in.destinations = append(in.destinations, d.Path)
		}
		if matchesPath(d.Path, in.subject.file) {
			return d.Cause, true
		}
	}
	return "", false
}

// matchesPath reports whether a destination, in which * stands for any text, may be a path. One that is
// relative, or in a home directory, is compared with the end of the path.
func matchesPath(destination, file string) bool {
	destination = path.Clean(destination)
	if strings.HasPrefix(destination, "~") {
		_, destination, _ = strings.Cut(destination, "/")
	}
	pattern := strings.ReplaceAll(regexp.QuoteMeta(destination), `\*`, ".*")
	if !path.IsAbs(destination) {
		pattern = "(.*/)?" + pattern
	}
	matches, _ := regexp.MatchString("^"+pattern+"$", path.Clean(file)) // a path that is not UTF-8 matches nothing
	return matches
}

// arguments explains a task that has no template file by its arguments.
func (t *tracer) arguments(stop interp.Stop, s subject, doubts []vars.Doubt) *Variable {
	module, args := stop.Arguments()
	v := &Variable{Name: s.file + ", written by " + module + " with arguments"}
	if content, ok := args.Get("content"); ok && module == "copy" {
		v.Name = s.file
		args = content
	}
	v.Definitions = []*Definition{{Level: module, Place: cmp.Or(args.Place, stop.Place), Value: &args, Doubts: doubts, Counts: true}}
	for _, c := range templatesIn(args) {
		t.follow(v, stop.View, c, nil)
	}
	v.set(stop.View.Value(args))
	return v
}
