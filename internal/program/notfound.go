package program

import "github.com/hrun-dev/hrun/internal/text/lazyregexp"

// notFound matches what dash, bash, busybox and xargs say about a program that the host lacks.
var notFound = lazyregexp.New(
	`(?m)^((da)?sh: ((line )?\d+: |eval: )*[\w.+-]+: (command )?not found|(\S*/)?xargs: [\w.+-]+: No such file or directory)$`)

// MissingProgram returns the line of a script's standard error that names a missing program, or "".
// The probe of a module has then failed, even if a pipeline or a substitution has hidden the status.
func MissingProgram(stderr string) string { return notFound().FindString(stderr) }
