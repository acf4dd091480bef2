package prune_test

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/tasks/file"
)

// writing has the lab run a recipe with those files.
func (l *lab) writing(names ...string) {
	var all doing
	for _, name := range names {
		all = append(all, file.Content{Path: l.root + "/" + name, Body: "x"})
	}
	l.recipe = all
}

// typedAsDot is a run of an earlier release, started in the directory of its recipe.
func typedAsDot(s *settings) { s.record.Run.Sources = []string{"."} }

// applyAsEarlierRelease applies the recipe as [typedAsDot], with claims that have no places.
func (l *lab) applyAsEarlierRelease() {
	l.Helper()
	l.apply(typedAsDot)
	l.run(hostrecord.Enter + `sed -i -E 's/p (.*),[0-9a-f]+ "/ \1 "/' claims/*`)
}

// inDirectory is such a run of this release.
func inDirectory(name string) func(*settings) {
	return func(s *settings) {
		typedAsDot(s)
		s.record.Sources = []string{name}
		s.record.Place = name
		s.record.FormerSources = [][]string{{"."}}
	}
}

// at is a run whose recipe has the same name wherever it is.
func at(place string) func(*settings) {
	return func(s *settings) { s.record.Place = place }
}

func (l *lab) prunedIn(dir string) string {
	l.Helper()
	before := l.tree()
	l.apply(inDirectory(dir), prunes, consents)
	return missing(before, l.tree())
}

func TestRecipesThatAreTypedAlikeKeepTheirFiles(t *testing.T) {
	l := newLab(t)
	l.writing("web")
	l.apply(inDirectory("web"))
	l.writing("db")
	l.expect("pruned", l.prunedIn("db"), "")
}

func TestRecipesWithOneNameKeepTheirFiles(t *testing.T) {
	const doubt = " (it has been applied from another directory or program, which may still need it)"
	l := newLab(t)
	l.writing("common")
	l.apply(at("web"))
	l.writing("common", "db")
	l.apply(at("db"))
	before := l.tree()

	l.writing("db")
	l.apply(at("db"), prunes, consents)
	l.expect("pruned by the first that drops it", missing(before, l.tree()), "")
	l.expect("listed", l.listed(at("db")), "common"+doubt)
	l.apply(at("web"), prunes, consents)
	l.expect("pruned by the last", missing(before, l.tree()), "common")
}

func TestAnotherPlaceProtectsWhatWasThereBefore(t *testing.T) {
	l := newLab(t)
	l.must(os.Mkdir(l.root+"/common", 0o755))
	l.recipe = doing{file.Directory{Path: l.root + "/common"}}
	l.apply(inDirectory("other"))
	l.apply(at("web"))
	l.apply(at("db"))
	l.writing("own")
	l.apply(at("db"))
	var claims int
	for _, text := range l.site().Record.Claims {
		claims += strings.Count(text, "/common")
	}
	if claims != 2 {
		t.Errorf("%d owners still claim the directory, want 2", claims)
	}
}

func TestClaimWithoutAPlaceMayBeThatOfAnotherProgram(t *testing.T) {
	l := newLab(t)
	l.writing("web")
	l.applyAsEarlierRelease()
	l.writing("db")
	before := l.tree()
	l.apply(typedAsDot, at("db"), prunes, consents)
	l.expect("pruned", missing(before, l.tree()), "")
}

func TestFormerNameMayBeInUse(t *testing.T) {
	l := newLab(t)
	l.writing("common")
	l.apply(typedAsDot)
	l.writing("common", "db")
	l.apply(inDirectory("db"))
	l.writing("db")
	l.expect("listed", l.listed(inDirectory("db")), "common"+claimedByOthers)
	l.expect("pruned", l.prunedIn("db"), "")
}

func TestClaimsOfAnEarlierReleaseGoToTheirRecipes(t *testing.T) {
	const doubt = "an earlier release of hrun has claimed it, and may have taken another recipe or project for this one"
	l := newLab(t)
	l.writing("web", "gone")
	l.applyAsEarlierRelease()
	l.writing("db", "later")
	l.applyAsEarlierRelease()

	l.expect("pruned at first", l.prunedIn("db"), "")
	l.writing("web")
	l.expect("pruned by the other recipe", l.prunedIn("web"), "")

	l.expect("listed", l.listed(inDirectory("web")), "gone ("+doubt+")")
	before := l.tree()
	l.apply(inDirectory("web"), consents, func(s *settings) { s.record.PrunePaths = []string{l.root + "/gone"} })
	l.expect("picked", missing(before, l.tree()), "gone")

	l.writing("db")
	l.expect("pruned once a task has gone", l.prunedIn("db"), "later")
}

func TestDamagedClaimsOfAnEarlierReleaseAreRepaired(t *testing.T) {
	l := newLab(t)
	l.writing("web", "later")
	l.applyAsEarlierRelease()
	l.run(hostrecord.Enter + `for f in claims/*; do echo damaged >"$f"; done`)
	l.apply(inDirectory("web"))
	l.writing("web")
	l.expect("listed", l.listed(inDirectory("web")), "later")
}
