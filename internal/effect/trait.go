package effect

// A Trait says more about a built-in task than its resources do. Traits can be combined.
type Trait uint

// The traits of a probe.
const (
	// Value is for a task that returns what it reads. It waits for every planned command.
	Value Trait = 1 << iota

	// Script is for a task that returns the output of a user's script, which may ask other machines.
	Script

	// Remote is for a task whose probe asks a server. What it alters is there too, unless that is files.
	Remote

	// Missing is for a task that reports that one of its reads is missing. It waits if a command,
	// a package or a service may create that.
	Missing

	// Preempted is for a task that waits if a package may create one of its reads first, such as a
	// directory or an account; see [Manifest].
	Preempted

	// Packaged is like [Preempted] for a missing file, which is the first [Path] that the task reads. That
	// is expected only of a package whose name shows in the path.
	Packaged

	// Isolated says that no change to a file concerns the task unless it reads that file, although
	// it reads other things too; see [Reading].
	Isolated

	// The traits of a change:

	// Installs is for a task that installs software, but none of the system's packages.
	Installs

	// Removes is for a task that alters packages, but installs none.
	Removes

	// Confined says that the task alters only what it declares, although that is not all files; see
	// [Altering].
	Confined

	// NoDirectory says that the task never changes an existing directory, wherever its path leads.
	NoDirectory

	// Disposable is for a task that fills a directory, which is the first [Path] that it alters, with too many
	// entries for the host record. A later run removes that whole.
	Disposable
)

// With returns the effects with further traits.
func With(e Effects, t Trait) Effects {
	e.traits |= t
	return e
}

// TraitsOf returns all traits of the effects.
func TraitsOf(e Effects) Trait { return e.traits }

// Has reports whether the effects have any of the traits.
func Has(e Effects, t Trait) bool { return e.traits&t != 0 }
