package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"runtime"
	"slices"
	"strings"
)

// quick vets and tests the packages that cover the changes since a commit.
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
	s.maySkip = true
	defer s.summarize()
	var failed error
	own, temporal := split(touched, isNested)
	for _, packages := range [][]string{own, temporal} {
		if len(packages) == 0 {
			continue
		}
		dir, names := within(packages)
		failed = errors.Join(failed, goCommand(ctx, append([]string{"vet", "-C", dir, "-tags", "lab,soak,mage"}, names...)...).Run())
		tests := slices.DeleteFunc(s.declared(plain), func(d declaration) bool { return !slices.Contains(packages, d.pkg) })
		failed = errors.Join(failed, s.goTest(ctx, job{what: "The tests", packages: packagesOf(tests), lanes: 2 * runtime.NumCPU()}))
	}
	return failed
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

// touched returns the packages that have the files, and those that cover one whose code has
// changed. Other files than Go's belong to the nearest enclosing package.
func (s *source) touched(files []string) (packages []string) {
	for _, file := range files {
		pkg, onlyTests := path.Dir(file), strings.HasSuffix(file, "_test.go") || strings.Contains("/"+file, "/testdata/")
		deleted := path.Ext(file) == ".go" && !onlyTests && s.imports[pkg] == nil
		for !deleted && pkg != "." && s.imports[pkg] == nil {
			pkg = path.Dir(pkg)
		}
		packages = append(packages, pkg)
		if !onlyTests {
			packages = slices.Concat(packages, s.importers(pkg), s.enclosing(pkg), comparisons(pkg), []string{archTests})
		}
		if !onlyTests && path.Ext(file) == ".md" {
			packages = append(packages, docTests) // its tests read all pages
		}
	}
	packages = slices.DeleteFunc(packages, func(pkg string) bool { return s.imports[pkg] == nil })
	slices.Sort(packages)
	return slices.Compact(packages)
}

// importers returns a package and those that import it, directly or through packages that have
// no tests.
func (s *source) importers(pkg string) []string {
	tested := packagesOf(s.declared(plain))
	return s.dependents(pkg, func(importer string) bool { return !slices.Contains(tested, importer) })
}

// enclosing returns the packages that test a part of the tree as a whole: those of the enclosing
// directories, and their subdirectories such as "clitest", if they depend on the package.
func (s *source) enclosing(pkg string) (packages []string) {
	dependents := s.dependents(pkg, func(string) bool { return true })
	for dir := pkg; dir != "."; dir = path.Dir(dir) {
		packages = append(packages, path.Dir(dir))
		for _, other := range dependents {
			if path.Dir(other) == dir && strings.HasSuffix(other, "test") {
				packages = append(packages, other)
			}
		}
	}
	return packages
}

// comparisons returns the tests that compare hrun with recordings of Ansible, for a package that
// follows Ansible or Python but lies outside their directories.
func comparisons(pkg string) []string {
	switch {
	case strings.HasPrefix(pkg, "internal/pycompat/"):
		return []string{"internal/jinja/filtertest"}
	case strings.HasPrefix(pkg, "internal/config/ansible"), pkg == "internal/config/varsplugins":
		return []string{"internal/ansible"}
	}
	return nil
}

// dependents returns a package and its importers, and repeats that for the importers to follow.
func (s *source) dependents(pkg string, follow func(string) bool) []string {
	found := []string{pkg}
	for i := 0; i < len(found); i++ {
		if i > 0 && !follow(found[i]) {
			continue
		}
		for other, imported := range s.imports {
			if imported[found[i]] && !slices.Contains(found, other) {
				found = append(found, other)
			}
		}
	}
	return found
}
