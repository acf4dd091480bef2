package inventory

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/fileowner"
	"github.com/hrun-dev/hrun/internal/value"
)

// readText returns the text of a file, and remembers whether other users can change it.
func (d *draft) readText(path string) ([]byte, error) {
	data, err := d.env.ReadFile(path)
	if err == nil && d.env.from.Warn != nil && fileowner.Exposure(path) != "" {
		d.exposed = append(d.exposed, path)
	}
	return data, err
}

// warnOfExposed prints one warning for all files that other users can modify.
func (d *draft) warnOfExposed() {
	if len(d.exposed) == 0 {
		return
	}
	others := ""
	if n := len(d.exposed) - 1; n > 0 {
		others = fmt.Sprintf(" (and %d more)", n)
	}
	d.warn(warning.FilePermissions, value.Place{File: d.exposed[0] + others}, "%s", fileowner.Exposure(d.exposed[0]))
}

// planted reports whether another user has put a file into a directory that everyone can
// write to. In a sticky one, such as /tmp, other users' files are expected and cause a warning.
// Elsewhere it is an error, because a run without a colleague's file would apply wrong values.
func (d *draft) planted(path string) bool {
	if !fileowner.Planted(path) {
		return false
	}
	uid := fileowner.Of(path)
	if dir, err := os.Stat(filepath.Dir(path)); err == nil && dir.Mode()&os.ModeSticky != 0 {
		d.warn(warning.FilePermissions, value.Place{File: path}, "ignored, because it belongs to %s and every user can write to its directory", fileowner.Name(uid))
	} else {
		d.fault(value.Place{File: path}.Errorf("it belongs to %s and every user can write to its directory; if you trust it, fix this with chmod o-w %s", fileowner.Name(uid), filepath.Dir(path)))
	}
	return true
}
