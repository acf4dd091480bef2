package facts

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/passwd"
)

func (r reading) Effects(string) effect.Effects {
	var e effect.Effects
	if path.IsAbs(r.Local) {
		e = effect.WithModel(effect.Effects{Reads: effect.Tree.Of(r.Local)}, localFacts(r.Local))
	}
	e.Reads = append(e.Reads, r.Reads...)
	return effect.Consulting(e, r.Sources)
}

// sources returns the files that the facts of some subsets come from, apart from the local ones.
func sources(chosen []subset) []effect.Resource {
	names := []string{"/etc/hostname", "/etc/hosts", "/etc/resolv.conf", "/etc/environment", "/etc/localtime"} // programs read these
	for _, s := range chosen {
		for name := range strings.FieldsSeq(s.files + " " + s.paths + " " + s.links) {
			if at := strings.IndexAny(name, "*?["); at >= 0 {
				name = name[:at] + effect.Wildcard + name[strings.LastIndexAny(name, "*?]")+1:]
			}
			names = append(names, name)
		}
	}
	return effect.Path.Of(names...)
}

// localFacts is the model of setup, and names the directory of the local facts. A change there
// makes only those unknown. If the task waited, it would take all other facts along.
type localFacts string

// outdated names the section that says so.
const outdated = "outdated local facts"

func (dir localFacts) Predict(got string, s effect.State) (string, error) {
	if altered, err := s.Alters(effect.Resource{Kind: effect.Tree, Name: string(dir)}); got != "" && (altered || err != nil) {
		got += "\n\x1e" + outdated + "\n"
	}
	return got, nil
}

func (localFacts) Apply(string, effect.State) error { return nil }

func (e entries) Effects(string) effect.Effects {
	return effect.WithModel(effect.Effects{Reads: e.reads()}, e)
}

// Predict only tells that the answer stays, so that a missing key is a failure after unrelated changes too.
func (e entries) Predict(got string, s effect.State) (string, error) {
	for _, r := range e.reads() {
		if altered, err := s.Alters(r); altered || err != nil {
			return "", effect.ErrUnpredictable
		}
	}
	return got, nil
}

func (entries) Apply(string, effect.State) error { return nil }

func (e entries) reads() []effect.Resource {
	named := func(kind effect.Kind) []effect.Resource { return []effect.Resource{{Kind: kind, Name: e.Key}} }
	switch e.Database {
	case "passwd", "shadow", "initgroups":
		return named(effect.User)
	case "group", "gshadow":
		members := named(passwd.Members)
		if strings.Trim(e.Key, "0123456789") == "" {
			members = passwd.Members.All()
		}
		return slices.Concat(named(effect.Group), members)
	case "hosts", "ahosts", "ahostsv4", "ahostsv6":
		return effect.Path.Of("/etc/hosts", "/etc/resolv.conf", "/etc/nsswitch.conf")
	}
	return effect.Path.Of("/etc/" + e.Database)
}
