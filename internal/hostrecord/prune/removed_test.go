package prune_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/hosttask/filetree"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type doing []tasks.Task

func (d doing) Build(p *recipes.Play) error {
	for _, h := range p.Stage("work", p.Inventory.Hosts()).Hosts {
		h.Do(d...)
	}
	return nil
}

func (l *lab) applyTasks(all ...tasks.Task) {
	l.Helper()
	l.recipe = doing(all)
	l.apply()
}

// mentions returns the files of the record that are not logs, and name a path.
func (l *lab) mentions(name string) string {
	l.Helper()
	var all []string
	for _, pattern := range []string{"claims/*", "in-sync", "*.index"} {
		if strings.Contains(l.run(hostrecord.Enter+"cat "+sh.Script(pattern)+" 2>/dev/null || :"), name) {
			all = append(all, pattern)
		}
	}
	return strings.Join(all, ", ")
}

// largeRelease returns a tree with the file "main", in a directory whose removal the record cannot list.
func (l *lab) largeRelease() file.Tree {
	tree := file.Tree{Path: l.root + "/release", Entries: []file.Entry{{Name: "main", Body: "x"}}}
	for i := range 200 { // the removal has the host look at that many
		tree.Entries = append(tree.Entries, file.Entry{Name: fmt.Sprint(i)})
	}
	for i := range hostrecord.MaxTreePaths {
		l.write(fmt.Sprint(tree.Path, "/modules/", i), "")
	}
	return tree
}

// eachOrigin runs a test with a large release whose file "main" hrun has written, and with one in which it has
// only found that.
func eachOrigin(t *testing.T, test func(l *lab, dir string)) {
	t.Parallel()
	for origin, isFound := range map[string]bool{"written": false, "found in sync": true} {
		t.Run(origin, func(t *testing.T) {
			l := newLab(t)
			tree := l.largeRelease()
			if isFound {
				l.write(tree.Path+"/main", "x")
			}
			l.applyTasks(tree)
			l.apply()
			if got := l.mentions(tree.Path + "/main"); got == "" || strings.Contains(got, "in-sync") != isFound {
				t.Fatalf("the record names the file in %q", got)
			}
			test(l, tree.Path)
		})
	}
}

// Otherwise the record would grow with each release, until it watches no new path.
func TestRecordForgetsWhatWasInALargeDirectory(t *testing.T) {
	eachOrigin(t, func(l *lab, dir string) {
		l.applyTasks(file.Absent{Path: dir, Recursive: true})
		for i := range 2 { // the first drops the logs, and the second the claims
			l.recipe = doing{file.Content{Path: l.root + "/other", Body: fmt.Sprint(i)}}
			l.apply(func(s *settings) { s.record.Run.Time = time.Now().Add(2 * hostrecord.MaxAge) })
		}
		l.expect("the record names it in", l.mentions(dir+"/main"), "")
	})
}

func TestFileOfAnEmptiedDirectoryIsNoEdit(t *testing.T) {
	eachOrigin(t, func(l *lab, dir string) {
		l.applyTasks(file.Absent{Path: dir, Recursive: true}, file.Directory{Path: dir})
		record, err := hostrecord.Parse(l.run(hostrecord.ReadPresent))
		l.must(err)
		if edits := record.Edits(hostrecord.Intent{Paths: []string{dir + "/main"}}); edits != nil {
			l.Errorf("the edits are %+v", edits)
		}
	})
}

func TestDisposableTreeIsClaimedAsAWhole(t *testing.T) {
	l := newLab(t)
	tree := filetree.Disposable(file.Tree{Path: l.root + "/release", Entries: []file.Entry{{Name: "main"}}})
	l.applyTasks(tree)
	l.apply()
	l.expect("the record names the tree in", l.mentions(tree.Path), "claims/*")
	l.expect("and its entry in", l.mentions(tree.Path+"/main"), "")
}
