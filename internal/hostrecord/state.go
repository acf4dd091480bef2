package hostrecord

// Type is the type of what is at a path.
type Type string

// The types. Special is a device, a socket or a pipe.
const (
	Unknown   Type = ""
	Absent    Type = "absent"
	File      Type = "file"
	Directory Type = "directory"
	Link      Type = "link"
	Special   Type = "special"
)

// State is what is at a path. The zero value is unknown.
type State struct {
	Type     Type
	Mode     uint32 // the permissions, with the set-ID and sticky bits
	UID, GID int
	Size     int64  // in bytes
	Modified int64  // in seconds since 1970, by the host's clock
	Digest   string // SHA-256 of a file, in hexadecimal; may be empty if it is large or unreadable
	Target   string // of a link
}

// Known reports whether the state has been read.
func (s State) Known() bool { return s.Type != Unknown }

// Exists reports whether something is known to be at the path.
func (s State) Exists() bool { return s.Known() && s.Type != Absent }

// Same reports whether both states are known, and equal in type, owner, mode, content and target. Files
// without a digest are compared by size and time.
func (s State) Same(other State) bool {
	sameOwner := s.UID == other.UID && s.GID == other.GID
	if !s.Known() || s.Type != other.Type || !sameOwner {
		return false
	}
	switch {
	case s.Type == Link:
		return s.Target == other.Target
	case s.Mode != other.Mode:
		return false
	case s.Type != File:
		return true
	case s.Digest != "" && other.Digest != "":
		return s.Digest == other.Digest
	}
	return s.Size == other.Size && s.Modified == other.Modified
}

// Unit is a service, or another unit of systemd.
type Unit struct {
	Manager string // "systemd", "openrc" or "sysv"; empty, in a [Repeat], for whichever the host has
	Name    string // with its suffix, under systemd; empty for [DaemonReload]
}

// Systemd is the usual [Unit.Manager]. It stands for the system's instance, not for a user's.
const Systemd = "systemd"

// UnitState has only the properties that a change alters. The others are empty.
type UnitState struct {
	Boot   string // "enabled" or "disabled"; before a change, also another word of systemctl is-enabled
	Active string // "active" or "inactive"
	Mask   string // "masked" or "unmasked"; before a change, also "masked-runtime"
}

// UnitChange is the change of one unit. After is what was planned, so it only holds if the change has succeeded.
type UnitChange struct {
	Unit
	Before, After UnitState
}

// Repeat is work that an undo has to do again.
type Repeat struct {
	Unit
	Verb Verb
}

// Verb says what a [Repeat] does.
type Verb string

// The verbs.
const (
	Restart      Verb = "restart"
	Reload       Verb = "reload"
	DaemonReload Verb = "daemon-reload"
)

// Scope is the most that a change does to its paths. Any other difference is another program's work.
type Scope int

// The scopes.
const (
	Writes         Scope = iota // "w" in a log
	SetsAttributes              // "a": owners, modes and the like, but no content
	Removes                     // "r"
)

// Letter returns the flag of the scope in a log.
func (s Scope) Letter() string { return [...]string{Writes: "w", SetsAttributes: "a", Removes: "r"}[s] }

// LinkTo starts the [Intent.Planned] of a symbolic link.
const LinkTo = "link to "

// UnknownFiles is the one [Change.Irreversible] that stands for no live state, so the other paths of its task
// can be restored.
const UnknownFiles = "files that are not known in advance"

// Marker is the file by which a handler is pending.
type Marker struct {
	File  string // its base name
	Notes string // its lines after the first
}

// Intent is what a change is about to do.
type Intent struct {
	Paths []string // absolute
	Trees []string // absolute; each stands for itself and all below it

	Scope Scope

	// Planned is the digest that the first of Paths is to have, or [LinkTo] and its target. It may be empty.
	Planned string

	// Keep means that the change fails before it starts unless it is recorded, with a copy of each file that it
	// may replace or remove. Only the free space limits those copies.
	Keep bool

	// NoFollow means that a link at one of the paths is changed itself. Otherwise what it leads to is recorded too.
	NoFollow bool

	// ResultUsed means that later tasks may depend on the change, so that an undo has to leave a [Restored].
	ResultUsed bool

	Units        []UnitChange
	Repeats      []Repeat
	Notifies     []Marker
	Irreversible string // see [Change.Irreversible]
}

// Describer is a task that gives the record its intent. That of any other task follows from its declared effects.
type Describer interface {
	// Intent is a pure function of the task and of got, the output of its probe.
	Intent(got string) Intent
}
