package prune_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
)

// gitFunctions start each script of [lab.checkOut].
const gitFunctions = `
git() { command git -c user.name=test -c user.email=test@example.com "$@"; }
create() { git init -q "$1" && git -C "$1" commit -q --allow-empty -m "$1" && git -C "$1" commit -q --allow-empty -m second; }
remote() { git -C "$1" config "remote.$2.url" "$3"; }
origin() { remote "$1" origin "git@git.example:$2"; }
clone() { git clone -q "$1" "$2"; }
shallow() { git clone -q --depth 1 "file://$PWD/$1" "$2"; }
`

// checkOut runs a script in the directory of the lab's projects.
func (l *lab) checkOut(script string) {
	l.Helper()
	cmd := exec.CommandContext(l.Context(), "sh", "-ec", gitFunctions+script)
	cmd.Dir = filepath.Dir(l.project)
	out, err := cmd.CombinedOutput()
	if err != nil {
		l.Fatalf("%v: %s", err, out)
	}
}

// in moves on to another project, with a copy of the inventory and a playbook that writes some files.
func (l *lab) in(project string, files ...string) {
	l.project = filepath.Join(filepath.Dir(l.project), project)
	l.hosts("a")
	l.tasks(`{FILE({{ item }}), loop: [` + strings.Join(files, ", ") + `]}`)
}

func TestUnrelatedRepositoriesKeepTheirFiles(t *testing.T) {
	for name, script := range map[string]string{
		"without origins": "create one; create two",
		"with one name":   "create one; create two; origin one web/infra; origin two db/infra",
		"shallow":         "create a; create b; shallow a one; shallow b two; origin one web/infra/deploy; origin two db/infra/deploy",
		"before a commit": "git init -q one; git init -q two; origin one ops/shop; origin two ops/blog",
		"without servers": "create a; create b; shallow a one; shallow b two; remote one origin codecommit://shop; remote two origin codecommit://blog",
		"one is shallow":  "create one; create b; shallow b two; origin one ops/shop; origin two ops/blog",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.checkOut(script)
			l.in("one", "alice", "bob", "common")
			l.apply()
			l.in("two", "carol", "common", "dave")
			l.expect("listed for the second", l.listed(), "")
			l.expect("pruned at first", l.pruned(), "")
			l.in("two", "carol")
			l.expect("pruned by the second", l.pruned(), "dave")
			l.in("one", "alice")
			l.expect("pruned by the first", l.pruned(), "bob, common")
		})
	}
}

func TestClonesOfOneRepositoryPruneForEachOther(t *testing.T) {
	for name, script := range map[string]string{
		"moved":             "create one; cp -r one two",
		"renamed fork":      "create one; clone one two; origin one ops/shop; origin two ann/store",
		"shallow mirror":    "create one; shallow one two; origin one ops/shop; remote two origin https://mirror.example/scm/Ops/_git/shop",
		"shallow upstream":  "create two; shallow two one; origin one ops/shop; origin two ann/shop; remote two upstream git.example:ops/shop",
		"without git":       "create one; origin one ops/shop",
		"rewritten history": "create one; create two; origin one ops/shop; origin two ops/shop",
		"published later":   "create one; shallow one two; origin two ops/shop",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.checkOut(script)
			l.in("one", "alice", "bob")
			l.apply()
			l.in("two", "alice")
			l.expect("pruned", l.pruned(), "bob")
		})
	}
}

func TestListFollowsItsRepository(t *testing.T) {
	l := newLab(t)
	l.checkOut("create one; origin one ops/shop")
	l.in("one", "alice", "bob")
	l.apply()
	for _, change := range []string{"rm -rf one/.git; create new; mv new/.git one; origin one ops/shop", "origin one ops/store"} {
		l.checkOut(change)
		l.apply()
	}
	l.checkOut("shallow one job; remote job origin mirror.example:ops/store")
	l.in("job", "alice")
	l.expect("pruned", l.pruned(), "bob")
}

func TestForksCostNoRoundTrip(t *testing.T) {
	l := newLab(t)
	l.checkOut("create one; shallow one job; clone one two; origin one ops/shop; origin job ops/shop; origin two ann/fork")
	for _, project := range []string{"one", "two"} {
		l.in(project, "alice")
		l.apply()
	}
	want := l.apply().Hosts["a"].Trips
	for _, project := range []string{"two", "job", "one"} {
		l.in(project, "alice")
		got := l.apply().Hosts["a"].Trips
		if got != want {
			t.Errorf("%s takes %d round trips, want %d", project, got, want)
		}
	}
}

func TestForkOfTheSecondRepository(t *testing.T) {
	l := newLab(t)
	l.checkOut("create one; create two; clone two fork")
	l.in("one", "alice")
	l.apply()
	l.in("two", "bob", "carol")
	l.apply()
	l.in("fork", "bob")
	l.expect("pruned", l.pruned(), "carol")
}

func TestShallowMirrorKeepsItsOwner(t *testing.T) {
	l := newLab(t)
	l.checkOut("create one; origin one ops/shop; shallow one job; remote job origin mirror.example:ops/shop; create two")
	l.in("one", "alice", "bob")
	l.apply()
	l.in("two", "carol")
	l.apply()
	l.in("job", "alice")
	l.expect("pruned", l.pruned(), "bob")
}

func TestRunThatMayBeOfEitherRepositoryPrunesNothing(t *testing.T) {
	l := newLab(t)
	l.checkOut("create one; create two")
	l.in("one", "alice")
	l.apply()
	l.in("two", "bob")
	l.apply()
	l.in("exported", "carol")
	l.expect("pruned without git", l.pruned(), "")
}

func TestRepositoriesThatUseOneDirectoryInTurn(t *testing.T) {
	l := newLab(t)
	l.checkOut("create job")
	l.in("job", "alice")
	l.apply()
	l.checkOut("mv job one; create two; mv two job")
	l.in("job", "bob")
	l.expect("pruned by the second", l.pruned(), "")
	l.in("one", "alice")
	l.expect("pruned by the first", l.pruned(), "")
}

func TestUnreadableListStopsAPrune(t *testing.T) {
	for text, want := range map[string]string{
		"":                        "it is damaged; remove its whole directory",
		"repositories 1\n- - 1\n": "it is damaged; remove its whole directory",
		"repositories 1\n-\nend":  "it is damaged; remove its whole directory",
		"repositories 1\nend\n":   "it is damaged; remove its whole directory",
		"repositories 2\nend\n":   "a later release has written it",
	} {
		t.Run(text, func(t *testing.T) {
			l := newLab(t)
			l.checkOut("create one; create two")
			l.in("one", "alice", "key")
			l.apply()
			l.in("two", "bob")
			l.apply()
			lists, err := filepath.Glob(l.state + "/record-1/claims/*.repositories")
			l.must(err)
			l.write(lists[0], text)
			for _, project := range [][]string{{"one", "alice"}, {"two", "bob"}} {
				l.in(project[0], project[1])
				warnings := strings.Join(l.check().Warnings, "\n")
				if !strings.Contains(warnings, lists[0]+": "+want) {
					t.Errorf("the warnings of %s lack %q: %s", project[0], want, warnings)
				}
				l.expect("pruned by "+project[0], l.pruned(), "")
			}

			l.must(os.RemoveAll(filepath.Dir(lists[0])))
			l.apply()
			l.in("one")
			l.tasks(`{FILE(alice)}, {FILE(key), when: false}`)
			l.apply()
			l.in("two", "bob")
			l.expect("pruned with a new list", l.pruned(), "")
		})
	}
}

func TestRepositoryIsListedOnceItCanBeTold(t *testing.T) {
	l := newLab(t)
	l.in("one", "alice")
	for _, script := range []string{"git init -q one", "create one; create two"} {
		l.checkOut(script)
		l.apply()
	}
	l.in("two", "bob")
	l.expect("pruned", l.pruned(), "")
}

// The lists and the names of further owners are stored on hosts.
func TestStoredRepositories(t *testing.T) {
	l := newLab(t)
	l.must(os.MkdirAll(l.state, 0o700))
	for _, c := range []gitrepo.Checkout{
		{Top: "/shop", Origin: "git.example/ops/shop", First: "5a0b"},
		{Top: "/blog", Origin: "git.example/ops/blog", First: "b109"},
	} {
		book := prune.NewBook(c)
		book.Of("acme", "", "a").Manage("a", effect.Resource{Kind: effect.Path, Name: c.Top}, prune.Maker{}, true)
		book.Close()
		l.run(book.Store(l.site(), hostrecord.Run{}, strings.Clone))
	}
	want, err := os.ReadFile(filepath.Join("testdata", "repositories-1.txt"))
	l.must(err)
	l.expect("claims", l.run(hostrecord.Enter+"cd claims && LC_ALL=C && for f in *; do echo $f; cat $f; done"), string(want))
}
