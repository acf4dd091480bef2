package aptget

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
)

// Kinds of resources that only apt has.
const (
	sourceLine effect.Kind = "apt source"        // sources share files
	hold       effect.Kind = "package selection" // by the package
	manual     effect.Kind = "manual package"    // one that autoremove keeps
)

// Downloads is where apt keeps packages.
const Downloads = "/var/cache/apt"

// candidates returns what decides the versions that apt would install.
func candidates() []effect.Resource {
	return slices.Concat(effect.PackageLists.All(), effect.Path.Of("/etc/apt/preferences"), effect.Tree.Of("/etc/apt/preferences.d"))
}

func (s selection) Effects(got string) effect.Effects {
	var e effect.Effects
	is, _ := parseStatus(got)
	for _, p := range s.Specs {
		own := effect.Package.Of(p.bare())
		if wild(p.Name) {
			e.Reads, own = append(e.Reads, effect.Package.All()...), installer.Unnamed()
		}
		e.Reads, e.Alters = append(e.Reads, own...), append(e.Alters, own...)
		if s.needsLists(p) {
			e.Reads = append(e.Reads, candidates()...)
		}
		if p.Op != "" || s.State == Latest {
			e.Reads = append(e.Reads, installer.Unnamed()...)
		}
	}
	matched, _ := s.expand(is)
	for _, p := range matched {
		e.Alters = append(e.Alters, effect.Package.Of(p.bare())...)
	}
	// Another transaction may bring a package along as a dependency.
	c, _ := s.Plan(got)
	onlyMarks := !c.Empty() && c.Steps[0].Field == Marked
	if s.State == Absent || !c.Empty() && !onlyMarks {
		e = effect.With(e, effect.Preempted)
	}
	if onlyMarks && !slices.ContainsFunc(s.Specs, s.needsLists) {
		e.Alters = manual.Of(s.names(all)...)
	}
	if s.State == Absent {
		e = effect.With(e, effect.Removes)
	}
	var words []string
	for _, p := range s.Specs {
		if p.Op == "=" {
			words = append(words, p.String())
		} else {
			words = append(words, p.Name)
		}
	}
	return effect.WithManifest(installer.Conditional(e), s.Options.manifest("install", " --"+installer.Words(words)))
}

func (a archives) Effects(got string) effect.Effects {
	e := effect.Manages(installer.Unnamed())
	out, _ := installer.Attempted(got)
	if lines := strings.Fields(out); len(lines) == len(a.Sources) {
		e = effect.Effects{}
		for _, line := range lines {
			name, _, _ := strings.Cut(line, ":")
			e.Reads, e.Alters = append(e.Reads, effect.Package.Of(name)...), append(e.Alters, effect.Package.Of(name)...)
		}
	}
	e.Reads = append(e.Reads, installer.Files(a.Sources...)...)
	return installer.Conditional(e)
}

func (s simulated) Effects(got string) effect.Effects {
	if s.Verb == "autoclean" {
		return effect.Effects{Reads: effect.PackageLists.All(), Alters: effect.Tree.Of(Downloads)}
	}
	e := effect.Effects{Reads: slices.Concat(effect.Package.All(), hold.All(), manual.All()), Alters: installer.Unnamed()}
	if s.Verb != "autoremove" {
		e.Reads = append(e.Reads, candidates()...)
	}
	for _, m := range action().FindAllStringSubmatch(got, -1) {
		if upgrade := m[1] == "Inst" && m[3] != ""; !upgrade && m[1] != "Conf" {
			e.Alters = append(e.Alters, effect.Package.Of(Spec{Name: m[2]}.bare())...)
		}
	}
	return effect.WithManifest(installer.Conditional(e), s.Options.manifest(s.Verb, installer.Words(s.Arguments)))
}

func (m mark) Effects(string) effect.Effects {
	name := Spec{Name: m.Name}.bare()
	return effect.Effects{Reads: append(effect.Package.Of(name), hold.Of(name)...), Alters: hold.Of(name)}
}

func (ownPolicy) Effects(string) effect.Effects {
	return effect.Effects{Alters: effect.Path.Of("/usr/sbin/policy-rc.d")}
}

// updated has a value once an update that may bring something new is planned.
func updated() effect.Resource { return effect.Resource{Kind: effect.PackageLists, Name: "updated"} }

func (l lists) Effects(string) effect.Effects {
	return effect.WithModel(effect.Manages(effect.PackageLists.All()), l)
}

// JustUpdated is the predicted output for lists that an earlier task updates.
const JustUpdated = "just new\n"

// shortestValidity is the time in seconds that a run is assumed to last after an update.
const shortestValidity = 600

func (l lists) Predict(got string, s effect.State) (string, error) {
	if strings.HasSuffix(got, " new\n") {
		return got, nil
	}
	if _, planned, _ := s.Value(updated()); planned && l.Valid >= shortestValidity {
		return JustUpdated, nil
	}
	for _, r := range append(effect.PackageLists.All(), effect.Tree.Of("/etc/apt")...) {
		if altered, err := s.Alters(r); altered || err != nil {
			return "", nil
		}
	}
	return got, nil
}

func (lists) Apply(got string, s effect.State) error {
	if got != Current && got != stamped {
		s.SetValue(updated(), "yes")
	}
	return nil
}

func (s source) Effects(got string) effect.Effects {
	codename, files := parseSources(got)
	line, target := s.entry(codename)
	e := effect.With(effect.Manages(sourceLine.Of(line)), effect.Confined)
	holders := source{Repo: s.Repo, Absent: true}.edit(files, line, target)
	for _, file := range slices.Sorted(maps.Keys(holders)) {
		e.Reads = append(e.Reads, effect.Path.Of(file)...)
	}
	if len(holders) == 0 {
		e.Reads = append(e.Reads, effect.Path.Of(target)...)
	}
	for _, file := range slices.Sorted(maps.Keys(s.edit(files, line, target))) {
		e.Alters = append(e.Alters, effect.Path.Of(file)...)
	}
	if m := ppaForm().FindStringSubmatch(s.Repo); m != nil && !s.Absent {
		e.Alters = append(e.Alters, effect.Path.Of(ppaKeyFile(m[1], cmp.Or(m[2], "ppa")))...)
	}
	e.Alters = slices.Concat(e.Alters, effect.Path.Of(target), effect.PackageLists.All())
	return e
}
