package packages

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// Check lists the dependencies, and says so if the lists lack a package.
func TestPreviewOfInstallations(t *testing.T) {
	h := debian(t, "dash")
	debiantest.Publish(t, h,
		debiantest.Package{Name: "one", Version: "1.0", Control: "Provides: either\n"},
		debiantest.Package{Name: "two", Version: "1.0", Control: "Provides: either\n"},
	)
	if _, r := h.Apply(Set{Names: []string{"toy=1.0"}}); r.Err() != nil { // the lists are there now
		t.Fatal(r.Err())
	}
	for _, c := range []struct {
		set  Set
		want string
	}{
		{Set{Names: []string{"bb"}}, "installs aa 2.0-1\n"},
		{Set{Names: []string{"bb"}, Recommends: true}, "installs aa 2.0-1\ninstalls cc 1.0\n"},
		{Set{Absent: []string{"libtoy"}}, "removes toy 1.0\n"},
		{Set{Names: []string{"virtual"}}, "virtual will not be installed: use a package that provides it: cc\ninstalls cc 1.0\n"},
		{Set{Names: []string{"nope"}}, "cannot preview this with the current package lists, which apply refreshes if needed:\nUnable to locate package nope\n"},
		{Set{Names: []string{"either"}}, "Package either is a virtual package provided by:\n  two 1.0\n  one 1.0\n\nPackage 'either' has no installation candidate\n"},
	} {
		change, err := h.Plan(c.set)
		if err != nil || len(change.Steps) != 1 {
			t.Fatal(change, err)
		}
		r := h.Run(change.Steps[0].Preview)
		if r.Err() != nil || !strings.HasSuffix(r.Stdout, c.want) {
			t.Errorf("%v: %v, %q, want %q", c.set.Names, r.Err(), r.Stdout, c.want)
		}
	}
}
