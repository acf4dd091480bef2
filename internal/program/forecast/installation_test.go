package forecast

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
)

// installs adds a task that installs the package of its title. The texts are what the scripts of its
// manifest print; a script without one fails.
func (h *host) installs(title string, texts ...string) {
	m := effect.Manifest{Packages: title + "-packages", Contents: title + "-contents", Sources: effect.PackageLists.All()}
	for i, text := range texts {
		h.outputs[[]string{m.Packages, m.Contents}[i]] = text
	}
	h.task(title).Record(Change{Effects: effect.WithManifest(alters(effect.Package.Of(title)), m), Certain: true})
}

func TestManifestSaysWhatAnInstallationMayBring(t *testing.T) {
	h := newHost(t)
	h.files["/etc/web"] = dir()
	h.installs("web", "web\nlibssl3\n", "100\n/etc/shipped\n/etc/app/app.conf\n\nadduser daemon; usermod bob\n")
	for want, all := range map[string][][]effect.Resource{
		"web": {
			nil, effect.PackageLists.All(), effect.Kind("port").Of("80"),
			effect.Package.Of("libssl3"), effect.Package.All(), effect.Package.Of("other", "web"),
			effect.User.Of("daemon"), effect.Group.Of("daemon"), effect.User.All(),
			effect.Path.Of("/etc/shipped"), effect.Path.Of("/etc/shipped/a"), effect.Path.Of("/etc/web.d/a"),
			effect.Path.Of("/etc/absolute"), effect.Path.Of("/secret/a"), effect.Path.Of("/etc/loop"),
			effect.Tree.Of("/etc/app"), effect.Tree.Of("/etc/web"), effect.Tree.Of("/srv"), effect.Matching.Of("/etc/app/*.ini"),
		},
		"": {
			append(effect.PackageLists.All(), effect.Package.Of("other")...), effect.Unit.Of("web"),
			effect.User.Of("other"), effect.User.Of("bob"),
			effect.Path.Of("/etc/other"), effect.Path.Of("/etc/app/notes"), effect.Path.Of("/etc/app"), effect.Path.Of("etc/shipped"),
			effect.Tree.Of("/srv/data"), effect.Matching.Of("/srv/data/*"),
		},
	} {
		for _, reads := range all {
			equal(t, fmt.Sprint(reads), h.MayBring(reads), want)
		}
	}
}

func TestInstallationMayBringAnythingUnlessItsManifestHolds(t *testing.T) {
	for name, c := range map[string]struct {
		plan func(*host)
		want string
	}{
		"no unit is shipped":      {func(h *host) { h.installs("web", "web", "1\n/usr/bin/web") }, ""},
		"a unit is shipped":       {func(h *host) { h.installs("web", "web", "1\n/etc/init.d/web") }, "web"},
		"nothing is installed":    {func(h *host) { h.installs("web", "") }, ""},
		"no manifest":             {func(h *host) { h.declare("web", effect.Package.Of("web")) }, "web"},
		"packages are not known":  {func(h *host) { h.installs("web") }, "web"},
		"contents are not known":  {func(h *host) { h.installs("web", "web") }, "web"},
		"the host is not asked":   {func(h *host) { h.installs("web", ""); h.disk.Run = nil }, "web"},
		"the lists change before": {func(h *host) { h.declare("update", effect.PackageLists.All()); h.installs("web", "") }, "web"},
		"the lists change after":  {func(h *host) { h.installs("web", ""); h.declare("update", effect.PackageLists.All()) }, ""},
	} {
		h := newHost(t)
		c.plan(h)
		equal(t, name, h.MayBring(effect.Unit.Of("other")), c.want)
	}
}

func TestManifestsRunOnDemandOnceAndWithinOneBudget(t *testing.T) {
	h := newHost(t)
	var want []string
	for _, c := range []struct {
		title        string
		size, budget int // in MiB
	}{{"first", 24, 64}, {"oversized", 41, 40}, {"fitting", 40, 40}, {"last", 1, 0}} {
		h.installs(c.title, c.title, fmt.Sprintln(c.size<<20))
		equal(t, "before a task asks", h.scripts, want)
		h.MayBring(effect.Unit.Of("a", "b"))
		want = append(want, c.title+"-packages", fmt.Sprintf("budget=%d\n%s-contents", c.budget<<20, c.title))
		equal(t, "afterwards", h.scripts, want)
	}
}

func TestPackagesAreKnownUnlessOneMayBeRemovedOrIsNotNamed(t *testing.T) {
	for want, plan := range map[string]func(*host){
		"map[db:db libpq:db libssl:web web:web]": func(h *host) { h.installs("db", "libssl\nlibpq") },
		"map[libssl:web web:web]":                func(h *host) { h.declare("unit", effect.Unit.Of("web")) },
		"map[]unknown after conflicting":         func(h *host) { h.installs("conflicting", "-web\ndb") },
		"map[]unknown after silent":              func(h *host) { h.installs("silent") },
		"map[]unknown after upgrade":             func(h *host) { h.task("upgrade").Record(Change{Effects: alters(effect.Package.All()), InSync: true}) },
	} {
		h := newHost(t)
		h.installs("web", "libssl")
		h.Commit()
		plan(h)
		causes, err := h.Packages()
		equal(t, "packages", fmt.Sprint(causes)+showError(err), want)
	}
}

func TestMissingFileIsExpectedOfAPackageWithALikeName(t *testing.T) {
	h := newHost(t)
	packager := func(name string) string {
		return h.Packager(effect.With(effect.Effects{Reads: effect.Path.Of(name)}, effect.Packaged))
	}
	h.declare("ssh", effect.Package.Of("openssh-server"))
	equal(t, "a like name", packager("/etc/ssh/sshd_config"), "ssh")
	equal(t, "another name", packager("/etc/motd"), "")
	equal(t, "no path", packager(""), "")
	equal(t, "without the trait", h.Packager(effect.Effects{Reads: effect.Path.Of("/etc/ssh")}), "")
	h.declare("any", effect.Package.Of(wild("lib*")))
	equal(t, "a package whose name is not known", packager("/etc/motd"), "any")
}

func TestServiceMayCreateItsOwnFilesAndThoseOutsideTheSystem(t *testing.T) {
	h := newHost(t)
	h.declare("start", effect.Unit.Of("nginx"))
	h.Commit()
	h.declare("account", effect.User.Of("motd"))
	for want, all := range map[string][][]effect.Resource{
		"start": {effect.Path.Of("/run/a"), effect.Path.Of("/etc/motd", "/etc/nginx/a"), effect.Path.Of(wild("/etc/*")), effect.Unit.Of("other")},
		"":      {effect.Path.Of("/etc/motd", "/etc/services", "/usr/a"), effect.Matching.Of("/etc/*"), effect.Package.Of("a"), effect.User.Of("a"), effect.Group.Of("a")},
	} {
		for _, reads := range all {
			equal(t, fmt.Sprint(reads), h.MayCreate(reads), want)
		}
	}
	h.declare("any", effect.Unit.All())
	equal(t, "a unit whose name is not known", h.MayCreate(effect.Path.Of("/etc/motd")), "any")
}
