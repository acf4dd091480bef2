// Package paritytest holds hrun's tasks against the modules of Ansible: from
// the same start, the same wish must leave the same tree and be reported as the
// same changes. Where it does not, that is listed with the reason, and
// docs/ansible/go-equivalents.md shows the list to people.
package paritytest

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// comparison is one wish, as both say it.
type comparison struct {
	module  string // of ansible.builtin, and in which use, e.g. "file: state=link"
	task    string // of hrun, in Markdown, e.g. "`file.Link`"
	ansible string // tasks in YAML
	ours    []tasks.Task
	note    string // what a person should know where nothing differs
	differs []difference
}

// difference is one that is known. The texts in it are exact: a test fails if one of
// them has changed, or if the difference is gone. Only how Ansible words a failure does
// not count, because its versions differ in that.
type difference struct {
	why string // for a person who knows Ansible: what differs, and the reason
	in  found
}

// found is what differs where; the texts are Ansible's and hrun's.
type found map[place][2]string

// place says what differs: one of the constants, a path of the tree that is
// left, or [checkWrites] with a path.
type place string

const (
	check  place = "check"      // what is predicted
	first  place = "first run"  // what is reported as done
	second place = "second run" // what is reported of a host that is as wanted
)

// failed begins the outcome of what failed, the reason follows.
const failed = "failed: "

// checkWrites is a file that check mode changed.
func checkWrites(path string) place { return check + " writes " + place(path) }

// scene is a start state and what is compared on it. Its comparisons run one
// after the other on one host, so each keeps to paths of its own.
type scene struct {
	name        string
	start       func(t testing.TB, h *taskstest.Host)
	isolate     []string // namespaces, as for [taskstest.Host.Isolate]
	comparisons []comparison
}

// scenes returns all comparisons, given the URL of the server for downloads.
func scenes(t testing.TB, url string) []scene {
	return []scene{paths(), contents(), lines(), software(), accounts(), system(), fetch(t, url)}
}

// report is what one comparison came to.
type report map[place]string

// alike reports whether two outcomes are the same. Failures have words of their
// own.
func alike(a, b string) bool {
	return a == b || strings.HasPrefix(a, failed) && strings.HasPrefix(b, failed)
}

func TestSameAsAnsible(t *testing.T) {
	testenv.NeedPrograms(t, "ansible-playbook")
	all := scenes(t, serve(t))
	soak.Random(t).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for _, s := range all[:soak.Cases(1, len(all))] {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			s.compare(t)
		})
	}
}

func (s scene) compare(t *testing.T) {
	t.Helper()
	theirs, written, theirTree := s.playbook(t)
	ours, ourTree := s.hrun(t)
	trees := treesDiffer(theirTree, ourTree)
	for path, p := range written {
		trees[checkWrites(string(path))] = p
	}
	for i, c := range s.comparisons {
		got := found{}
		for _, at := range []place{check, first, second} {
			if !alike(theirs[i][at], ours[i][at]) {
				got[at] = [2]string{theirs[i][at], ours[i][at]}
			}
		}
		for _, d := range c.differs {
			for at := range d.in {
				if p, is := trees[at]; is {
					got[at] = p
					delete(trees, at)
				}
			}
		}
		c.judge(t, got)
	}
	unlisted(t, s.name, trees)
}

// judge compares the actual differences with the listed ones.
func (c comparison) judge(t *testing.T, got found) {
	t.Helper()
	for _, d := range c.differs {
		for at, want := range d.in {
			p, is := got[at]
			switch {
			case !is:
				t.Errorf("%s: %s is listed to differ and does not", c.module, at)
			case !alike(p[0], want[0]) || p[1] != want[1]:
				t.Errorf("%s: %s differs otherwise than listed:\n%.600q", c.module, at, p)
			}
			delete(got, at)
		}
	}
	unlisted(t, c.module, got)
}

func unlisted(t *testing.T, name string, got found) {
	t.Helper()
	for _, at := range slices.Sorted(maps.Keys(got)) {
		t.Errorf("%s: %s differs, and is not listed:\n%q: {%.600q, %.600q}", name, at, at, got[at][0], got[at][1])
	}
}
