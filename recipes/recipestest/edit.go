package recipestest

import (
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/firstrun"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/openssl"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// A sample is written for its own task. An edited task usually finds its work in the sample of the earlier one, but its
// probe may also ask for other things.

// outputAfterEdit returns what a task's probe prints once an earlier version of it has been applied. It reports
// false if that is the same as on a new host.
func outputAfterEdit(earlier, later tasks.Task) (output string, differs bool) {
	earlier, later = byValue(earlier), byValue(later)
	output, recoded := outputAfterRecoding(earlier, later)
	if recoded {
		return output, true
	}
	_, left := sampleOf(earlier)
	_, isUnit := later.(systemd.Unit) // its probes differ only in what no sample has
	sameProbe := isUnit || earlier.Probe() == later.Probe()
	change, err := plan(later, left)
	switch {
	case !sameProbe && isOtherWork(earlier, later):
		return "", false
	case !hasSample(later), dropsRecursion(earlier, later):
		return left, true
	case isIdleOnNewHost(earlier) && !isIdleOnNewHost(later) && (err != nil || !sameProbe): // it brings something back
		return newHostOutput(later), true
	case err != nil && !sameProbe: // the sample lacks an answer
		return program.UnknownDifference, true
	case err != nil, !change.Empty(), !firstrun.IsBuiltIn(later):
		return left, true
	case !sameProbe && altersOtherFiles(earlier, later):
		return "", false
	case !sameProbe && isIdleOnNewHost(later) && hasWorkOnNewHost(earlier): // it removes something
		return program.UnknownDifference, true
	case hidesEdit(earlier, later):
		return program.UnknownDifference, true
	}
	return left, true
}

// plan turns a panic into an error, since the output may be that of another task.
func plan(t tasks.Task, output string) (change tasks.Change, err error) {
	defer func() {
		if recovered := recover(); recovered != nil {
			err = fmt.Errorf("panic: %v", recovered)
		}
	}()
	return t.Plan(output)
}

// byValue returns the built-in task that a pointer leads to, or else the task itself.
func byValue(t tasks.Task) tasks.Task {
	v := reflect.ValueOf(t)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return t
	}
	if value, is := v.Elem().Interface().(tasks.Task); is && firstrun.IsBuiltIn(value) {
		return value
	}
	return t
}

func hasSample(t tasks.Task) bool {
	_, samples := t.(tasks.Sampler)
	return samples
}

// sampleOf returns empty texts for a task that has none.
func sampleOf(t tasks.Task) (before, after string) {
	if sampler, ok := t.(tasks.Sampler); ok {
		return sampler.Sample()
	}
	return "", ""
}

// isIdleOnNewHost is true for a removal.
func isIdleOnNewHost(t tasks.Task) bool {
	before, _ := sampleOf(t)
	return isInSync(t, before)
}

func isInSync(t tasks.Task, output string) bool {
	change, err := plan(t, output)
	return err == nil && change.Empty()
}

func canPlan(t tasks.Task, output string) bool {
	_, err := plan(t, output)
	return err == nil
}

func hasWorkOnNewHost(t tasks.Task) bool {
	before, _ := sampleOf(t)
	change, err := plan(t, before)
	return err == nil && !change.Empty()
}

// newHostOutput returns the sample of a new host if that gives the task work, and otherwise [program.UnknownDifference].
func newHostOutput(t tasks.Task) string {
	if !hasWorkOnNewHost(t) {
		return program.UnknownDifference
	}
	before, _ := sampleOf(t)
	return before
}

// altersOtherFiles reports whether two tasks have no file in common, as after a move to another file of settings.
func altersOtherFiles(earlier, later tasks.Task) bool {
	was, now := filesOf(earlier), filesOf(later)
	return len(was) > 0 && len(now) > 0 && !slices.ContainsFunc(now, func(r effect.Resource) bool { return slices.Contains(was, r) })
}

func filesOf(t tasks.Task) []effect.Resource {
	e, _ := effect.Of(t, "")
	return slices.DeleteFunc(slices.Clone(e.Alters), func(r effect.Resource) bool { return r.Kind != effect.Path })
}

// hidesEdit takes a task that finds no work in the sample of an earlier one. It reports whether the task describes another
// state all the same. That happens if the probe prints what is wanted too, or compares that on the host.
func hidesEdit(earlier, later tasks.Task) bool {
	if now, is := later.(openssl.Certificate); is { // its sample is always the same
		was, _ := earlier.(openssl.Certificate)
		return !slices.Equal(now.Names, was.Names) || now.CommonName != was.CommonName || now.Authority != was.Authority ||
			now.Key != was.Key || now.Issuer != was.Issuer
	}
	_, was := sampleOf(earlier)
	_, now := sampleOf(later)
	return was != now && isInSync(earlier, now) && setsField(earlier, later)
}

// dropsRecursion reports whether permissions are only for the top of a tree now. The earlier sample has all that they ask for.
func dropsRecursion(earlier, later tasks.Task) bool {
	was, _ := earlier.(file.Permissions)
	now, is := later.(file.Permissions)
	return is && was.Recursive && !now.Recursive
}

// setsField reports whether an edit gives some field a new value. One that only clears fields asks for less.
func setsField(earlier, later tasks.Task) bool {
	was, now := reflect.ValueOf(earlier), reflect.ValueOf(later)
	if was.Type() != now.Type() || now.Kind() != reflect.Struct {
		return false
	}
	for field, value := range now.Fields() {
		if field.IsExported() && !value.IsZero() && !reflect.DeepEqual(value.Interface(), was.FieldByIndex(field.Index).Interface()) {
			return true
		}
	}
	return false
}

// isOtherWork reports whether an edit makes a task due again, although its sample does not show that.
func isOtherWork(earlier, later tasks.Task) bool {
	switch now := later.(type) {
	case command.Command:
		was, _ := earlier.(command.Command)
		return now.Creates != was.Creates || hasOtherUnless(was, now)
	case command.Exec:
		was, _ := earlier.(command.Exec)
		isRelative := now.Creates != "" && !path.IsAbs(now.Creates)
		return now.Creates != was.Creates || isRelative && now.Directory != was.Directory
	case postgresql.Statement:
		was, _ := earlier.(postgresql.Statement)
		return now.Unless != was.Unless || now.Database != was.Database
	case archive.Extracted:
		was, _ := earlier.(archive.Extracted)
		return now.Source != was.Source
	case git.Checkout:
		was, _ := earlier.(git.Checkout)
		return now.Version != was.Version || now.URL != was.URL
	}
	return false
}

// hasOtherUnless reports whether that script differs, runs elsewhere, or names a variable that has another value.
func hasOtherUnless(was, now command.Command) bool {
	for name, value := range now.Environment {
		if value != was.Environment[name] && strings.Contains(string(now.Unless), name) {
			return true
		}
	}
	return now.Unless != was.Unless || now.Unless != "" && now.Directory != was.Directory
}
