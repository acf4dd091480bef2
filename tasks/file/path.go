package file

import (
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// CheckPath returns an error if p is relative, is not clean, is the root
// directory, or contains a newline or NUL.
func CheckPath(p string) error {
	switch {
	case !path.IsAbs(p):
		return fmt.Errorf("path %q is not absolute", p)
	case path.Clean(p) != p:
		return fmt.Errorf("path %q is not clean; use %q", p, path.Clean(p))
	case p == "/":
		return fmt.Errorf("path %q is the root directory", p)
	case strings.ContainsAny(p, "\x00\n"):
		return fmt.Errorf("path %q contains a newline or NUL", p)
	}
	return nil
}

var environmentVariable = lazyregexp.New(`\$\{?[A-Z][A-Z_]+`)

// unexpanded returns a warning for a path that seems to name an environment variable, or "".
func unexpanded(p string) string {
	if !strings.Contains(p, "$") || !environmentVariable().MatchString(p) {
		return ""
	}
	return warning.AnsibleDifference.Labelf("the path %s is used as it is written; unlike Ansible, a task expands no variables in it", p)
}

// MissingError reports that a path's parent directory does not exist. An
// earlier task may still create it.
type MissingError struct{ Directory string }

func (e *MissingError) Error() string {
	return fmt.Sprintf("directory %s does not exist", e.Directory)
}

// UnknownOwnerError reports that the desired user or group does not exist on
// the host. An earlier task may still create it.
type UnknownOwnerError struct {
	Path        string
	User, Group string // empty if it exists
}

func (e *UnknownOwnerError) Error() string {
	var unknown []string
	if e.User != "" {
		unknown = append(unknown, "no user "+e.User)
	}
	if e.Group != "" {
		unknown = append(unknown, "no group "+e.Group)
	}
	return fmt.Sprintf("there is %s to own %s", strings.Join(unknown, " and "), e.Path)
}

// Hint implements [tasks.Hinter].
func (e *UnknownOwnerError) Hint() string { return "correct Owner, or create it in an earlier task" }

// KindError reports that a path holds something that the task will not replace.
type KindError struct {
	Path string
	Is   string // e.g. "a directory"
}

func (e *KindError) Error() string { return fmt.Sprintf("%s is %s", e.Path, e.Is) }
