package hostrecord

import (
	"slices"
	"time"
)

// Name is that of the record's directory, within the state directory. It has the version of the format.
const Name = "record-1"

// Record is what one account of a host has recorded. The zero value is an empty record.
type Record struct {
	Dir  string // absolute; empty if the host has no record yet
	Logs []Log  // of the runs that are still kept, oldest first

	// Paths and Units outlive the logs. A path that hrun has removed stays for as long as that log does.
	Paths map[string]Latest // by [Entry.Path]
	Units map[string]Latest // by [Unit.Name]

	// Claims has the text of each file in the directory "claims", by its name. The limits never remove
	// those. None of their lines may start with "==> ".
	Claims map[string]string

	Secrets []string // within its paths; see [Change.Secrets]

	// Damaged counts the lines that could not be read, apart from those that were cut short. If there
	// are any, changes may be missing.
	Damaged int

	names   map[string]string    // the path of each [Entry.Name]
	present map[string]State     // see [ReadPresent]; by path
	inSync  map[string]sighted   // see [Record.InSync]
	removed map[string]time.Time // see [lastRemovals]
	edits   map[string]Edit      // by path
	index   summary              // of the runs that are no longer kept
}

// Log returns the log of the run with an ID, or nil.
func (r *Record) Log(id string) *Log {
	i := slices.IndexFunc(r.Logs, func(l Log) bool { return l.ID == id })
	if i < 0 {
		return nil
	}
	return &r.Logs[i]
}

// Path returns the latest entry of a path. It also finds one by the name that its task had for it.
func (r *Record) Path(name string) (latest Latest, found bool) {
	latest, found = r.Paths[name]
	if !found {
		latest, found = r.Paths[r.names[name]]
	}
	return latest, found
}

// Run identifies a run. Only ID and Time are always known.
type Run struct {
	ID      string    // as in "hrun log"; letters, digits and hyphens
	Time    time.Time // of its start, in whole seconds
	Project string    // the same for all clones of a repository
	Sources []string  // its playbooks, relative to the project, or its recipes
	Person  string    // USER@HOST
	Commit  string    // that the project had checked out
	Undoes  string    // the ID of the run that it undoes, whose copies it never drops
}

// Log is what one run has done.
type Log struct {
	Run
	Dir     string   // relative to [Record.Dir]
	Logins  []Login  // one for each shell that has written to the log
	Changes []Change // in the order in which they started

	// Dropped means that its copies have been removed. No entry has a [Entry.Copy] then.
	Dropped bool

	number    int
	size      int   // of its text, in bytes
	copied    int64 // the size of its copies, in bytes
	secrets   []string
	sightings map[string]State // what it has left at paths for which it has no entry
}

// Login is a way in which a run has logged in.
type Login struct {
	User     string
	Port     int
	KeyFiles []string // on the control node
}

// Change is one try of one task.
type Change struct {
	ID      string
	Time    time.Time
	Host    string // that the task belongs to, which may have delegated it
	Task    string // its title, without secrets
	Place   string // FILE:LINE; may be empty
	Handler bool
	Outcome Outcome

	Sensitive bool   // its files may hold secrets, so their content must not be shown
	Account   string // the user that has made it in a shell of its own, so that nothing was kept; usually empty

	// Secrets are the parts of its paths, targets and units that the run has masked. A later run may not
	// know them otherwise. Readers find them in [Record.Secrets].
	Secrets []string

	// Irreversible names what the change does besides its entries, units and repeats, in a few words such
	// as "command" or "package". It is empty if those are all.
	Irreversible string

	Entries []Entry // parents first; without the paths that are known to have stayed as they were
	Units   []UnitChange
	Repeats []Repeat

	// The rest is only written. The host reads it when it decides on an undo; see package restore.
	Scope    Scope
	First    string   // the ID of the first change of its task, if a module has made several
	Final    bool     // its recipe is not to be undone
	Notifies []Marker // the handlers that it makes pending
	Handles  []string // the files of the markers whose whole work its task is

	ResultUsed bool     // see [Intent.ResultUsed]
	WasRead    bool     // an earlier task has read one of its paths into a result
	Causes     []string // of a command: the Place of each change whose earlier state its condition has read
}

// Outcome says how far a change has got.
type Outcome int

// The outcomes of a change.
const (
	Started   Outcome = iota // it may or may not have happened
	Succeeded                // its script has
	Failed                   // it may have had a part of its effect
)

// Entry is the change of one path. A tree has an entry for each path in it.
type Entry struct {
	Path string // absolute, without links above it
	Name string // what the task calls it, if that is something else, such as a link that leads there

	// After is what the next entry of the run has found at the path, or else what the run has last seen there. It
	// is unknown if the run was interrupted. Both are unknown if another account has made the change.
	Before, After State

	// Planned is the digest of the content that the change was to write, if that was known.
	Planned string

	// Copy is relative to [Record.Dir], and has the content and the attributes of the file from before, except
	// that it is not set-ID or writable by all. It is empty for other types, and if the file is Lost. It is
	// not synced, so compare it with its digest.
	Copy string

	// Lost says why the old content of the file, or what is below the directory, is not recorded.
	Lost string
}

// Latest is the last that the record knows of a path or a unit.
type Latest struct {
	Run   Run // whose log may be gone
	Time  time.Time
	Task  string
	Place string

	Unit UnitState // of a unit

	Path, Name string // as in [Entry]
	Left       State  // what hrun has left there; may be unknown
	Created    bool   // nothing was there before hrun's first change
	Edited     bool   // a change has found something else there than what hrun had left
}
