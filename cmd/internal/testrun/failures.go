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
	pkg, test string
	flags     string // of "go test", as far as they decide what is built
}

// printFailures names what has failed since the last call, and prints the command that repeats
// it. If none is given, it prints one for each package.
func (r *results) printFailures(to io.Writer, command string) {
	if len(r.failed) == 0 {
		return
	}
	defer func() { r.failed = nil }()
	slices.SortFunc(r.failed, func(a, b failure) int { return cmp.Or(cmp.Compare(a.pkg, b.pkg), cmp.Compare(a.test, b.test)) })
	tests := map[failure][]string{} // top-level, by package and flags
	fmt.Fprintln(to, "\nFailed:")
	for _, f := range r.failed {
		inner := func(o failure) bool {
			return o.pkg == f.pkg && o.flags == f.flags && o != f && (f.test == "" || strings.HasPrefix(o.test, f.test+"/"))
		}
		if slices.ContainsFunc(r.failed, inner) { // that one says more
			continue
		}
		fmt.Fprintf(to, "    %s: %s\n", f.pkg, cmp.Or(f.test, "outside its tests"))
		top, _, _ := strings.Cut(f.test, "/") // subtests may depend on each other
		key := failure{pkg: f.pkg, flags: f.flags}
		tests[key] = append(tests[key], top)
	}
	fmt.Fprintln(to, "\nTo repeat them, as root:")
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
