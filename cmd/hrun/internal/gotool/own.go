package gotool

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/fileowner"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// CloneVariable names a clone of hrun, for new modules and for the Go roles of a project without a go.mod.
const CloneVariable = "HRUN_CLONE"

// OwnModule returns where the go command can get the hrun that this program was built from: from a clone,
// or else as a version. Both may be empty.
func OwnModule() (version, clone string) {
	if named := os.Getenv(CloneVariable); named != "" {
		return "", paths.Abs(named)
	}
	version = Version()
	executable, _ := os.Executable() // on error, this candidate is skipped
	_, source, _, _ := runtime.Caller(0)
	if info, ok := BuildInfo(); ok {
		for _, m := range info.Deps {
			if m.Path == Hrun && m.Replace != nil {
				clone = CloneAround(m.Replace.Path)
			} else if m.Path == Hrun {
				version = m.Version
			}
		}
	}
	if !strings.ContainsAny(version, "(+") { // not "(devel)" or "+dirty"
		if strings.Contains(source, "@") { // in the module cache
			source = ""
		}
		return version, cmp.Or(clone, CloneAround(executable), CloneAround(source))
	}
	return "", cmp.Or(clone, CloneAround(executable), CloneAround(source))
}

// CloneAround returns the clone of hrun that contains a path, or "". A relative path is in none.
func CloneAround(path string) string {
	for last := ""; path != last && filepath.IsAbs(path); last, path = path, filepath.Dir(path) {
		file := filepath.Join(path, "go.mod")
		if text, _ := os.ReadFile(file); strings.HasPrefix(string(text), "module "+Hrun+"\n") && !fileowner.Planted(file) {
			return path
		}
	}
	return ""
}
