// Package effect is the vocabulary in which tasks say what they read and alter. Check mode
// uses it to tell which planned changes matter to which later tasks.
//
// Package tasks exports the declarations. The rest is for built-in tasks: further kinds of
// resource, a task's [Trait] and [Reach], and the [Model] with which it is planned from a state that
// is only forecast.
//
// The subpackages derive effects from scripts and paths. Neither they nor this package import a task.
package effect

import "slices"

// Kind is a class of things on a host. Any text may be one.
type Kind string

// The kinds that package tasks exports and documents.
const (
	Path     Kind = "path"
	Tree     Kind = "tree"
	User     Kind = "user"
	Group    Kind = "group"
	Unit     Kind = "unit"
	Package  Kind = "package"
	Anything Kind = "anything"
)

// The kinds that only built-in tasks use.
const (
	// PackageLists is what a package manager knows of its repositories. Altering it matters
	// only to tasks that name it, and not even to those that read [Anything].
	PackageLists Kind = "package lists"

	// Mentioned is a [Tree] that a command names, and so may alter, unless its author says that
	// it changes nothing.
	Mentioned Kind = "mentioned"

	// Matching is a [Tree] of which a task reads only the files whose names match a pattern. Its name
	// is the directory, joined with a pattern of [path.Match].
	Matching Kind = "matching"
)

// Wildcard stands for a part of a name that is not known.
const Wildcard = "\uFFFD"

// Unnamed is the name of the packages that a task installs or upgrades without naming them. It matters
// to the tasks that read versions or all packages, but not to one that only needs a package installed.
const Unnamed = "(unnamed)"

// Resource is one thing on a host.
type Resource struct {
	Kind Kind
	Name string // empty stands for all of the kind
}

// Of returns the resources of this kind with those names. It leaves out empty ones.
func (k Kind) Of(names ...string) (all []Resource) {
	for _, name := range names {
		if name != "" {
			all = append(all, Resource{k, name})
		}
	}
	return all
}

// All returns the one resource that stands for all of this kind.
func (k Kind) All() []Resource { return []Resource{{Kind: k}} }

// Effects are what a task depends on, and what it may change.
type Effects struct {
	Reads, Alters []Resource

	model   Model
	modeled []Resource

	manifest *Manifest
	prefix   string
	traits   Trait
	consults []Resource
	members  []string
	access   string
}

// WithAccess returns the effects of a task that only makes a directory, given a text for its mode and owner.
func WithAccess(e Effects, access string) Effects {
	e.access = access
	return e
}

// KeepsDirectory reports whether a change leaves the directory of a state as that wants it, even if a link
// leads there.
func KeepsDirectory(change, state Effects) bool {
	_, added := ModelOf(change)
	return len(added.Alters) == 0 && (Has(change, NoDirectory) || change.access != "" && change.access == state.access)
}

// WithMembers returns the effects of a task that writes only some paths in its trees, and their directories.
func WithMembers(e Effects, paths []string) Effects {
	e.members = paths
	return e
}

// MembersOf returns the paths from [WithMembers], or nil.
func MembersOf(e Effects) []string { return e.members }

// Manages returns the effects of a task that reads and alters the same resources.
func Manages(resources ...[]Resource) Effects {
	all := slices.Concat(resources...)
	return Effects{Reads: all, Alters: slices.Clone(all)}
}

// WithModel returns the effects with a model, which accounts for all their present resources.
// Those that are added later are mere declarations.
func WithModel(e Effects, m Model) Effects {
	e.model, e.modeled = m, slices.Concat(e.Reads, e.Alters)
	return e
}

// ModelOf returns the model, or nil, and the effects that it does not account for.
func ModelOf(e Effects) (Model, Effects) {
	modeled := map[Resource]bool{} // a tree has thousands
	for _, r := range e.modeled {
		modeled[r] = true
	}
	rest := func(all []Resource) []Resource {
		return slices.DeleteFunc(slices.Clone(all), func(r Resource) bool { return modeled[r] })
	}
	return e.model, Effects{Reads: rest(e.Reads), Alters: rest(e.Alters), traits: e.traits}
}
