package atomicwrite

import "github.com/hrun-dev/hrun/internal/text/lazyregexp"

var cannotReplace = lazyregexp.New(`(?m)\bcannot write to /|(^|\s)mv: `)

// CannotReplace reports whether the error of a [File] says that the directory takes no new file, or
// that the rename has failed. The old file may still be writable.
func CannotReplace(message string) bool { return cannotReplace().MatchString(message) }
