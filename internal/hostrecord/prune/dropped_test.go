package prune_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
)

const claimedByOthers = " (another project, playbook, inventory or host name still claims it)"

// renames give a lab's run another owner.
func renames() map[string]func(l *lab) {
	return map[string]func(l *lab){
		"playbook": func(l *lab) { l.playbook = "main.yml" },
		"project":  func(l *lab) { l.extra = []string{"hrun_record=store"} },
		"host":     func(l *lab) { l.hosts("b") },
	}
}

// removeOtherOwner removes the file of claims that a check names.
func (l *lab) removeOtherOwner(change ...func(*settings)) {
	l.Helper()
	warnings := strings.Join(l.check(change...).Warnings, "\n")
	l.must(os.Remove(regexp.MustCompile(`/\S+/claims/\w+`).FindString(warnings)))
}

func TestLeftoverAfterARenameIsNamed(t *testing.T) {
	for name, rename := range renames() {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.tasks(admins + `[alice, bob]}}`)
			l.apply()
			rename(l)
			l.tasks(admins + `[alice, bob]}}`)
			l.apply()
			l.tasks(admins + `[alice]}}`)
			l.expect("before an apply", l.listed(), "sudoers-bob"+claimedByOthers)
			l.expect("pruned", l.pruned(), "")
			l.expect("picked", l.picked("sudoers-bob"), "")
			l.expect("after an apply", l.listed(), "sudoers-bob"+claimedByOthers)

			l.removeOtherOwner()
			l.expect("without the old owner", l.pruned(), "sudoers-bob")
			l.apply()
			l.expect("files of dropped claims", strings.Join(l.droppedFiles(), " "), "")
		})
	}
}

func (l *lab) droppedFiles() []string {
	names, err := filepath.Glob(l.state + "/record-1/claims/*.dropped")
	l.must(err)
	return names
}

func TestLeftoverFromBeforeARenameIsNamed(t *testing.T) {
	l := withLeftover(t)
	renames()["project"](l)
	l.expect("before an apply", l.listed(), "sudoers-bob"+claimedByOthers)
	l.expect("pruned", l.pruned(), "")
	l.expect("after an apply", l.listed(), "sudoers-bob"+claimedByOthers)
	l.removeOtherOwner()
	l.expect("without the old owner", l.listed(), "sudoers-bob (another owner has claimed it, which may not have been this project)")
	l.expect("pruned without the old owner", l.pruned(), "")
	l.expect("picked", l.picked("sudoers-bob"), "sudoers-bob")
}

func TestFirstRunAfterARenameMayBePartial(t *testing.T) {
	const kept = `{FILE(a), tags: one}, {FILE(b)}, {FILE(c)}`
	l := newLab(t)
	l.tasks(kept + `, {FILE(gone)}`)
	l.apply()
	renames()["project"](l)
	l.tasks(kept)
	l.apply(func(s *settings) { s.Filter.Tags = []string{"one"} })
	l.expect("listed", l.listed(), "gone"+claimedByOthers)
}

func TestDroppedClaimLeavesWhatAnotherOwnerNeeds(t *testing.T) {
	const link = `{file: {src: cert, dest: "{{ r }}/current", state: link}}`
	l := newLab(t)
	for _, step := range [][2]string{{"site.yml", `{FILE(cert)}, ` + link}, {"other.yml", link}, {"site.yml", `{FILE(cert)}`}} {
		l.playbook = step[0]
		l.tasks(step[1])
		l.apply()
	}
	l.tasks(`{FILE(own)}`)
	l.expect("picked", l.picked("."), "")
}

func TestDroppedClaimLeavesTheDirectoryAboveIt(t *testing.T) {
	l := newLab(t)
	for _, name := range []string{"site.yml", "other.yml"} {
		l.playbook = name
		l.tasks(`{file: {path: "{{ r }}/app/cache", state: directory}}`)
		l.apply()
	}
	l.must(os.Remove(l.root + "/app/cache"))
	l.tasks(`{FILE(own)}`)
	l.expect("picked", l.picked("."), "")
}

func TestClaimInDoubtIsNotDropped(t *testing.T) {
	l := newLab(t)
	l.extra = []string{"release=f"}
	for _, name := range []string{"site.yml", "other.yml"} {
		l.playbook = name
		l.tasks(`{FILE({{ release }})}`)
		l.apply()
	}
	l.extra = []string{"release=g"}
	l.expect("listed", l.listed(), "")

	warnings := strings.Join(l.check(prunes).Warnings, "\n")
	if !strings.Contains(warnings, "/f any more") || strings.Contains(warnings, "/claims/") {
		t.Errorf("a prune should name the file, but not the claims of the other playbook: %s", warnings)
	}

	picksIt := func(s *settings) { s.record.PrunePaths = []string{l.root + "/f"} }
	l.removeOtherOwner(picksIt)
	l.expect("picked without the other owner", l.picked("f"), "f")
}

func TestRecipeFromAnotherOriginNamesItsLeftover(t *testing.T) {
	from := func(origin string) func(*settings) {
		return func(s *settings) { s.record.Origin = func(inventory.Host) string { return origin } }
	}
	l := newLab(t)
	l.writing("alice", "bob")
	l.apply(from("old"))
	l.writing("alice")
	l.apply(from("new"))
	l.expect("listed", l.listed(from("new")), "bob"+claimedByOthers)

	l.writing("alice", "bob")
	l.apply(from("old"))
	l.writing("alice")
	l.apply(from("new"))
	l.expect("once the other has run again", l.listed(from("new")), "")
}

func TestNewOwnerDoesNotNameTheFilesOfOthers(t *testing.T) {
	const web, db = `- {name: web, hosts: all, gather_facts: false, tasks: [{FILE(w1)}, {FILE(w2)}]}`, `- {name: db, hosts: all, gather_facts: false, tasks: [{FILE(db)}]}`
	for name, c := range map[string]struct{ first, playbook, second string }{
		"a part of the playbook": {web + "\n" + db, "web.yml", web},
		"little in common":       {`{FILE(common)}, {FILE(a)}, {FILE(b)}`, "blog/site.yml", `{FILE(common)}, {FILE(c)}`},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.tasks(c.first)
			l.apply()
			l.playbook = c.playbook
			l.tasks(c.second)
			l.expect("listed", l.listed(), "")
		})
	}
}

func TestNewHostDoesNotNameWhatOthersHaveDelegated(t *testing.T) {
	l := newLab(t)
	l.hosts("a", "b")
	l.tasks(`{FILE(common), delegate_to: a}, {FILE(of-{{ inventory_hostname }}), delegate_to: a}`)
	l.options.Limit = "a"
	l.apply()
	l.options.Limit = "b"
	l.apply()
	l.expect("files of dropped claims", strings.Join(l.droppedFiles(), " "), "")
}

func TestDroppedClaimsCostNoFurtherWrite(t *testing.T) {
	l := withLeftover(t)
	renames()["project"](l)
	l.apply()
	with := l.apply().Hosts["a"].Trips
	l.must(os.Remove(l.droppedFiles()[0]))
	without := l.apply().Hosts["a"].Trips
	if with != without {
		t.Errorf("%d round trips with dropped claims, and %d without", with, without)
	}
}

func TestDamagedDroppedClaimsStopNoPrune(t *testing.T) {
	l := withLeftover(t)
	l.write(filepath.Join(l.state, "record-1/claims", strings.Repeat("a", 40)+".dropped"), "damaged\n")
	l.expect("pruned", l.pruned(), "sudoers-bob")
	l.expect("files of dropped claims", strings.Join(l.droppedFiles(), " "), "")
}
