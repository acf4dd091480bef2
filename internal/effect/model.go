package effect

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"errors"
	"fmt"
)

// A Model lets check mode plan a task from the result of earlier planned changes, and later
// tasks from its own. Both methods return the errors of the state unchanged.
type Model interface {
	// Predict returns what the probe, which has printed got, will print once the planned changes
	// are made. That is got itself if they do not concern it. Plan must make the same steps of
	// the prediction as it will of the real output, or a saved plan stops there.
	Predict(got string, s State) (string, error)

	// Apply makes the task's change in the state, given the result of Predict. After an error, all
	// that the task alters is unknown.
	//
	// It is also called if that is unknown anyway, and got is stale or empty. The state then only
	// takes note of where a symbolic link may lead.
	Apply(got string, s State) error
}

// ErrUnpredictable is for a [Model] that meets a case which it does not cover. The task then
// waits for the changes that overlap with its declared reads.
var ErrUnpredictable = errors.New("the result cannot be predicted")

// State is a machine as it will be once the planned changes are made. Paths must be absolute.
// A method fails if the answer depends on a change whose result is not known.
// A change that makes no difference is ignored.
type State interface {
	// Lstat returns what is at a path, and Stat what a link there leads to.
	Lstat(path string) (File, error)
	Stat(path string) (File, error)

	// Below returns all that a directory holds at any depth, without following links. Its error
	// is [ErrUnpredictable] for a very large tree.
	Below(dir string) ([]File, error)

	// Alters reports whether a planned change concerns a resource, so that a model can keep
	// the probe's output at little cost.
	Alters(Resource) (bool, error)

	// Content returns what a regular file holds.
	Content(File) (Content, error)

	// Account returns the number of a [User] or [Group] that a planned change creates. The number
	// is made up. For any other name, planned is false.
	Account(kind Kind, name string) (id int, planned bool, err error)

	// Packages returns the packages that planned changes may install or upgrade, each with the title
	// of its task. It fails if one may remove packages, or has no [Manifest].
	Packages() (map[string]string, error)

	// Value returns what a planned change has stored with SetValue, if any has.
	Value(Resource) (value string, planned bool, err error)

	// Write, Mkdir, Symlink and Link put something new in the place of whatever is at a path. They
	// do not follow a link there, and the parent directory must exist. An owner or group that is
	// left out is that of the account that the task runs as.
	Write(path string, c Content, a Attributes) error
	Mkdir(path string, a Attributes) error
	Symlink(path, target string, a Attributes) error
	Link(path, source string) error

	// Set changes the attributes of what is at a path, under all its names. It does not follow
	// a link there. An owner or group that is left out stays.
	Set(path string, a Attributes) error

	// Remove removes what is at a path, with all below it.
	Remove(path string) error

	// SetValue stores the state of a resource that is not a file, such as the text of a crontab.
	// For a [User] or [Group], the value is [Created] if the task creates it.
	SetValue(r Resource, value string)
}

// Created is the value of an account that a planned change creates.
const Created = "created"

// Type is the type of a file.
type Type int

// The types of file.
const (
	Absent Type = iota
	Regular
	Directory
	Link
	Special
)

// File is what lstat(2) will say about a path.
type File struct {
	Path string // without links above it
	Type Type

	Mode        uint32 // the permissions, with the set-ID and sticky bits
	UID, GID    int
	User, Group string // the number, if it has no name
	Size        int64  // in bytes
	Links       int
	Inode       string // with its device; made up for a new file
	Target      string // of a link

	Orphan  bool // it is absent, and so is its directory
	Blocked bool // it is absent, because something above it is not a directory
}

// Attributes are what a change gives a file.
type Attributes struct {
	Mode         uint32 // ignored for a link
	Owner, Group string // names or numbers
	Touched      bool   // something else about the file changes too, such as its times
}

// Content is what a regular file holds. Digests are hexadecimal; SHA1 and MD5 may be empty, so
// use [Content.Sum].
type Content struct {
	Text    string
	HasText bool

	Size              int64 // in bytes
	SHA256, SHA1, MD5 string
}

// Text returns the content that is a text.
func Text(text string) Content {
	return Content{Text: text, HasText: true, Size: int64(len(text)), SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(text)))}
}

// Sum returns the digest that an algorithm such as "sha1" gives, or "" if that is not known. Few
// tasks ask for the older ones, so they are computed only then.
func (c Content) Sum(algorithm string) string {
	known := map[string]string{"sha256": c.SHA256, "sha1": c.SHA1, "md5": c.MD5}[algorithm]
	switch {
	case known != "" || !c.HasText:
	case algorithm == "sha1":
		return fmt.Sprintf("%x", sha1.Sum([]byte(c.Text)))
	case algorithm == "md5":
		return fmt.Sprintf("%x", md5.Sum([]byte(c.Text)))
	}
	return known
}
