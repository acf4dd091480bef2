package main

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
)

// quick vets and tests the packages that differ from a commit, and those that import them.
func (s *suite) quick(ctx context.Context, commit string) error {
	changed, err := changedFiles(ctx, commit)
	if err != nil {
		return err
	}
	touched := s.touched(changed)
	if len(touched) == 0 {
		fmt.Fprintf(s.out, "No package differs from %s.\n", commit)
		return nil
	}
	if slices.ContainsFunc(changed, func(file string) bool { return path.Base(file) == "go.mod" }) {
		fmt.Fprintln(s.out, `go.mod has changed, which only "go tool mage test" covers.`)
	}
	fmt.Fprintln(s.out, "Testing", strings.Join(touched, " "))
	if _, err := isolate(1); err != nil { // a new seed would defeat the cache
		return err
	}
	var failed error
	own, temporal := split(touched, isNested)
	for _, packages := range [][]string{own, temporal} {
		if len(packages) == 0 {
			continue
		}
		dir, names := within(packages)
		failed = errors.Join(failed, goCommand(ctx, append([]string{"vet", "-C", dir, "-tags", "lab,soak,mage"}, names...)...).Run())
		tests := slices.DeleteFunc(s.declared(plain), func(d declaration) bool { return !slices.Contains(packages, d.pkg) })
		var skip string
		if names := needingRoot(tests); os.Geteuid() != 0 && len(names) > 0 {
			fmt.Fprintln(s.out, "Leaving out what needs root:", strings.Join(names, " "))
			tests, skip = without(tests, names)
		}
		failed = errors.Join(failed, s.goTest(ctx, job{what: "The tests", packages: packagesOf(tests), skip: skip}))
	}
	return failed
}

//go:embed root.txt
var rootTable string

// rootTests returns the tests in root.txt, as PACKAGE.TEST.
func rootTests() (tests []string) {
	for line := range strings.Lines(rootTable) {
		if fields := strings.Fields(line); len(fields) > 0 && fields[0] != "#" {
			for _, name := range fields[1:] {
				tests = append(tests, fields[0]+".Test"+name)
			}
		}
	}
	return tests
}

// needingRoot returns the names of those tests that only root can run.
func needingRoot(tests []declaration) (names []string) {
	listed := rootTests()
	for _, d := range tests {
		if slices.Contains(listed, d.String()) {
			names = append(names, d.name)
		}
	}
	return names
}

// changedFiles returns the files that differ between a commit and the working tree, including
// new and deleted ones.
func changedFiles(ctx context.Context, commit string) (files []string, err error) {
	for _, args := range [][]string{
		{"diff", "-z", "--name-only", "--no-renames", "--end-of-options", commit, "--"},
		{"ls-files", "-z", "--others", "--exclude-standard"},
	} {
		cmd := exec.CommandContext(ctx, "git", args...)
		cmd.Stderr = os.Stderr
		out, err := cmd.Output()
		if err != nil {
			return nil, fmt.Errorf("git %s: %w", args[0], err)
		}
		files = append(files, strings.FieldsFunc(string(out), func(r rune) bool { return r == 0 })...)
	}
	return files, nil
}

// touched returns the packages that have the files, and those that import one whose code has
// changed. Non-Go files belong to the nearest enclosing package.
func (s *source) touched(files []string) (packages []string) {
	for _, file := range files {
		pkg, onlyTests := path.Dir(file), strings.HasSuffix(file, "_test.go") || strings.Contains("/"+file, "/testdata/")
		deleted := path.Ext(file) == ".go" && !onlyTests && s.imports[pkg] == nil
		for !deleted && pkg != "." && s.imports[pkg] == nil {
			pkg = path.Dir(pkg)
		}
		for other, imported := range s.imports {
			if other == pkg || imported[pkg] && !onlyTests {
				packages = append(packages, other)
			}
		}
	}
	slices.Sort(packages)
	return slices.Compact(packages)
}
