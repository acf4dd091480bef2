package hostrecord

import "github.com/hrun-dev/hrun/internal/text/subpath"

// Below reports whether a clean path lies in a directory that a task names. The root does not count: commands start
// there by default, and would otherwise seem to read and write every file.
func Below(path, dir string) bool { return dir != "/" && subpath.Below(path, dir) }
