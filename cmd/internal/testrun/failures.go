package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// failure is a test that failed, was skipped or never ended. If test is empty, the package
// failed outside its tests, as when it does not build.
type failure struct {
	subject
	flags string // of "go test", as far as they decide what is built
	text  string // its own output
}

func (s subject) String() string { return s.pkg + ": " + cmp.Or(s.test, "outside its tests") }

func (f failure) print(to io.Writer) { fmt.Fprintf(to, "--- FAIL %s\n%s", f.subject, f.text) }

// encloses reports whether another failure is that of a test of this package, or of a subtest.
func (f failure) encloses(other failure) bool {
	if other.pkg != f.pkg || other.flags != f.flags || other.test == f.test {
		return false
	}
	return f.test == "" || strings.HasPrefix(other.test, f.test+"/")
}

// innermost returns the failures that enclose no other.
func (r *results) innermost() []failure {
	return slices.DeleteFunc(slices.Clone(r.failed), func(f failure) bool { return slices.ContainsFunc(r.failed, f.encloses) })
}

// printFailures prints what has failed since the last call, each with its own output, and the
// command that repeats it. If none is given, it prints one for each package.
func (r *results) printFailures(to io.Writer, command string) {
	if len(r.failed) == 0 {
		return
	}
	defer func() { r.failed = nil }()
	slices.SortFunc(r.failed, func(a, b failure) int { return cmp.Or(cmp.Compare(a.pkg, b.pkg), cmp.Compare(a.test, b.test)) })
	innermost := r.innermost()
	// The output of a package, such as the log of its lab, can be long, so that of tests comes last.
	ofTests, ofPackages := split(r.failed, func(f failure) bool { return f.test == "" })
	for _, f := range slices.Concat(ofPackages, ofTests) {
		if f.text != "" || slices.Contains(innermost, f) {
			fmt.Fprintln(to)
			f.print(to)
		}
	}
	tests := map[failure][]string{} // top-level, by package and flags
	for _, f := range innermost {
		top, _, _ := strings.Cut(f.test, "/") // subtests may depend on each other
		key := failure{subject: subject{pkg: f.pkg}, flags: f.flags}
		tests[key] = append(tests[key], top)
	}
	fmt.Fprintln(to, "\nTo repeat them:")
	if command != "" {
		fmt.Fprintf(to, "    %s\n", command)
		return
	}
	for _, key := range slices.SortedFunc(maps.Keys(tests), func(a, b failure) int { return cmp.Compare(a.pkg+a.flags, b.pkg+b.flags) }) {
		fmt.Fprintf(to, "    %s\n", repetition(key, slices.Compact(tests[key])))
	}
}

// repetition returns the command that runs the tests of a package as this run did.
func repetition(of failure, tests []string) string {
	var command strings.Builder
	for _, name := range []string{"HRUN_SEED", "HRUN_SOAK", "RAPID_SEED"} {
		if value := os.Getenv(name); value != "" {
			command.WriteString(name + "=" + sh.Quote(value) + " ")
		}
	}
	if strings.Contains(of.flags, "-race") {
		command.WriteString("CGO_ENABLED=1 ")
	}
	command.WriteString("go test")
	dir, names := within([]string{of.pkg})
	if dir != "." {
		command.WriteString(" -C " + dir)
	}
	command.WriteString(" -count=1" + of.flags)
	if !slices.Contains(tests, "") {
		command.WriteString(" -run " + sh.Quote("^("+strings.Join(tests, "|")+")$"))
	}
	return command.String() + " " + names[0]
}
