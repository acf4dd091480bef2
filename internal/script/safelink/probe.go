package safelink

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// mark prefixes the line with the resolved path.
const mark = "at "

// Tell prints the resolved path.
const Tell sh.Script = `printf '` + mark + `%s\n' "$at"`

// Told returns what [Tell] prints.
func Told(at string) string { return mark + at + "\n" }

// Cut splits the resolved path from the rest of the probe output. It defaults
// to path.
func Cut(path, got string) (at, rest string) {
	if line, after, ok := strings.Cut(got, "\n"); ok && strings.HasPrefix(line, mark) {
		return strings.TrimPrefix(line, mark), after
	}
	return path, got
}

// Through returns a probe that runs [Check] and then look. If p is a trusted
// link, it prints the resolved path and that directory's state instead.
func Through(p string, look sh.Script) sh.Script {
	return Check(path.Dir(p)) + "if " + Followed(sh.Word(p)) + "; then\n\t" + Tell + ` && stat -c 'directory %a %u:%g %U:%G' "$at"
else
` + look + `
fi`
}
