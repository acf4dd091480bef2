package recipes

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes/internal/filetrace"
	"github.com/hrun-dev/hrun/recipes/internal/packagefiles"
)

// versionFor implements [stepid.FileUse.Wants]. Work that is not late must belong to one of the stages.
func (p *Play) versionFor(w Work, stages int) stepid.Version {
	if w.caller.InHrun() {
		return stepid.AnyVersion
	}
	readsEarly := func(file string) bool {
		return p.readSource(file).own() == nil || p.orderIn(file, stages).Early[path.Base(file)]
	}
	file, line := w.caller.Position()
	type anyReadsEarly int
	early := program.PerBuild(p.Context(), anyReadsEarly(stages), func() bool { return slices.ContainsFunc(p.sourceFiles(), readsEarly) })
	order, call := p.orderIn(file, stages), filetrace.Call{File: path.Base(file), Line: line, After: w.branch != nil}
	isLate := w.branch != nil || w.isDeferred() || w.opaque
	switch {
	case early, readsEarly(file), !isLate && order.InReader[call]:
		return stepid.MaybeOld
	case !isLate, !order.HasFile[call]:
		return stepid.AnyVersion
	case order.MayRestore[call], w.section.cleansUp():
		return stepid.MaybeOld
	}
	return stepid.NewVersion
}

func (p *Play) orderIn(file string, stages int) filetrace.Order {
	type orderOf struct {
		pkg    packagefiles.Package
		stages int
	}
	text := p.readSource(file)
	return program.PerJob(p.Context(), orderOf{text.pkg, stages}, func() filetrace.Order { return filetrace.OrderAfter(text.files, stages) })
}

// listedAfter implements [program.Outline.ListedAfter].
func (p *Play) listedAfter(earlier, line string) bool {
	type listingsOf struct {
		pkg   packagefiles.Package
		after string
	}
	return slices.ContainsFunc(p.sourceFiles(), func(file string) bool {
		text := p.readSource(file)
		calls := program.PerJob(p.Context(), listingsOf{text.pkg, earlier}, func() map[filetrace.Call]bool {
			return filetrace.ListedAfter(text.files, callAt(earlier))
		})
		return calls[callAt(line)]
	})
}

// callAt takes a line as in "app/role.go:12".
func callAt(line string) filetrace.Call {
	file, digits, _ := strings.Cut(path.Base(line), ":")
	number, _ := strconv.Atoi(digits) // no call has line 0
	return filetrace.Call{File: file, Line: number}
}
