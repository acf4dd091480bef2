package forecast

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
)

// modeled is a change to one path whose result is predicted.
func modeled(name string, e edit) Change {
	return Change{Effects: effect.WithModel(alters(effect.Path.Of(name)), e), Predicted: true, Certain: true}
}

// roles lists the questions that a forecast answers with the title.
func roles(h *host, title string) string {
	_, removal := h.Packages()
	var all []string
	for _, q := range []struct{ role, answer string }{
		{"change", h.LastChange()}, {"planned", h.Cause(effect.Anything.All())}, {"command", h.LastCommand()},
		{"spill", h.LastSpill()}, {"unrun", h.LastUnrun()}, {"fix", h.LikelyFix()}, {"creates", h.MayCreate(nil)},
		{"packages", strings.TrimPrefix(showError(removal), "unknown after ")},
	} {
		if q.answer == title {
			all = append(all, q.role)
		}
	}
	return strings.Join(all, " ")
}

func TestEachSortOfChangeHasItsReach(t *testing.T) {
	file, command := alters(effect.Path.Of("/etc/new")), alters(effect.Anything.All())
	vague := alters(effect.Tree.Of("/etc"), effect.Path.Of("/etc/new"))
	unit, pkg := alters(effect.Unit.Of("nginx")), alters(effect.Package.Of("nginx"))
	declared, machine, network := Summary{Alters: true}, Summary{Alters: true, Reach: effect.Machine}, Summary{Alters: true, Reach: effect.Network}
	for name, c := range map[string]struct {
		change Change
		want   Summary
		roles  string
	}{
		"modeled file":        {modeled("/etc/new", write("/etc/new", "")), Summary{Alters: true, Exact: true}, "change planned"},
		"declared file":       {Change{Effects: file, Certain: true, Predicted: true}, declared, "change planned"},
		"waiting file":        {Change{Effects: file}, declared, "change"},
		"harmless file":       {Change{Effects: file, Certain: true, Harmless: true}, Summary{}, ""},
		"vague name":          {Change{Effects: vague, Certain: true}, machine, "change planned spill fix"},
		"harmless vague name": {Change{Effects: vague, Certain: true, Harmless: true}, Summary{}, ""},
		"command":             {Change{Effects: command, Certain: true}, network, "change planned command spill fix creates"},
		"vague command":       {Change{Effects: alters(command.Alters, vague.Alters)}, network, "change spill fix"},
		"waiting command":     {Change{Effects: command}, network, "change spill fix"},
		"harmless command":    {Change{Effects: command, Certain: true, Harmless: true}, Summary{}, "unrun"},
		"no declaration":      {Change{Effects: alters(effect.Undeclared.All()), Certain: true}, network, "change planned command spill fix creates"},
		"unit":                {Change{Effects: unit, Certain: true}, machine, "change planned spill fix creates"},
		"waiting unit":        {Change{Effects: unit}, machine, "change spill"},
		"package lists":       {Change{Effects: alters(effect.PackageLists.All()), Certain: true}, Summary{}, ""},
		"waiting package":     {Change{Effects: pkg}, machine, "change planned spill fix creates packages"},
		"harmless package":    {Change{Effects: pkg, Harmless: true}, machine, "change planned spill fix creates packages"},
		"installed package":   {Change{Effects: pkg, InSync: true}, machine, "change spill"},
		"removed package":     {Change{Effects: effect.With(pkg, effect.Removes)}, machine, "change spill packages"},
		"other software":      {Change{Effects: effect.With(file, effect.Installs)}, declared, "change fix creates"},
	} {
		h := newHost(t)
		for _, title := range []string{"first", "second"} {
			equal(t, name, h.task(title).Record(c.change), c.want)
			equal(t, name+" counts as", roles(h, title), c.roles)
			h.Commit()
			equal(t, name+", once committed, counts as", roles(h, title), c.roles)
		}
	}
}

// The files decide what every owner's name means, so no later result is certain.
func TestNewContentOfAnAccountFileReachesTheMachine(t *testing.T) {
	for _, name := range effect.AccountFiles() {
		h := newHost(t)
		equal(t, "writing "+name, h.task("edit").Record(modeled(name, write(name, "a"))).Reach, effect.Machine)
		equal(t, "writing it again", h.task("edit").Record(modeled(name, write(name, "b"))).Reach, effect.Machine)
		equal(t, "its mode", h.task("chmod").Record(modeled(name, chmod(name, 0o600))).Reach, effect.Declared)
		equal(t, "last spill", h.LastSpill(), "edit")
		equal(t, "an unknown change", h.declare("script", effect.Path.Of(name)).Reach, effect.Machine)
	}
}

func TestWhatAModelDoesNotCoverBecomesUnknown(t *testing.T) {
	partial := modeled("/etc/a", write("/etc/a", "text"))
	partial.Effects.Alters = effect.Path.Of("/etc/a", "/etc/b")
	failing := modeled("/etc/c", func(effect.State) error { return effect.ErrUnpredictable })
	unpredicted := modeled("/etc/d", write("/etc/d", "text"))
	unpredicted.Predicted = false
	h := newHost(t)
	for title, c := range map[string]Change{"partial": partial, "failing": failing, "unpredicted": unpredicted} {
		equal(t, title+" is exact", h.task(title).Record(c).Exact, false)
	}
	h.wantFiles(paths{"/etc/a": "file 640 alice:users text", "/etc/b": "unknown after partial", "/etc/c": "unknown after failing", "/etc/d": "unknown after unpredicted"})
}

func TestHarmlessCommandAltersOnlyWhatItEvidentlyWrites(t *testing.T) {
	h := newHost(t)
	h.task("cat").Record(Change{Effects: alters(effect.Anything.All(), effect.Mentioned.Of("/etc/a")), Harmless: true})
	equal(t, "empty", h.Empty(), true)
	h.task("tee").Record(Change{Effects: alters(effect.Anything.All(), effect.Path.Of("/etc/b")), Harmless: true})
	h.wantFiles(paths{"/etc/a": "absent", "/etc/b": "unknown after tee"})
}

func TestInstallationIsALikelierFixThanACommand(t *testing.T) {
	h := newHost(t)
	h.declare("install", effect.Package.Of("nginx"))
	h.declare("command", effect.Anything.All())
	equal(t, "fix", h.LikelyFix(), "install")
}
