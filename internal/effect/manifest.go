package effect

// A Manifest says how to find out what an installation brings along. Without one, it may bring
// anything. The scripts change nothing, and fail if they cannot tell. Each runs at most once for
// a host, and only if a later task depends on the answer.
type Manifest struct {
	// Packages prints the name of each package that would be installed or upgraded, one to a line.
	// One that would be removed has a minus before its name.
	Packages string

	// Contents may download $budget bytes, and first prints a line with the number that it needs. Then
	// it prints the absolute path of all that those packages ship, one to a line. After an empty line, it
	// prints the scripts that run when they are installed, and their sysusers.d(5) and tmpfiles.d(5) lines.
	Contents string

	// Sources decide the answers, which do not hold if a planned change alters one.
	Sources []Resource
}

// WithManifest returns the effects of a task that installs packages, with their manifest.
func WithManifest(e Effects, m Manifest) Effects {
	e.manifest = &m
	return e
}

// ManifestOf returns the manifest, or nil.
func ManifestOf(e Effects) *Manifest { return e.manifest }

// After returns the effects of a task whose scripts all start with a prefix, such as exports.
func After(prefix string, e Effects) Effects {
	e.prefix = prefix + e.prefix
	if m := e.manifest; m != nil {
		return WithManifest(e, Manifest{prefix + m.Packages, prefix + m.Contents, m.Sources})
	}
	return e
}

// PrefixOf returns what [After] has noted, for a script that runs on the task's behalf.
func PrefixOf(e Effects) string { return e.prefix }
