package gotool

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// Surroundings is what the go command finds around a directory. Some of it is not meant for the
// module there: a go.work in the home directory, or Galaxy's roles in a directory called vendor.
type Surroundings struct {
	dir       string
	module    string // its root; empty if there is none
	workspace string // the go.work; empty unless it uses the module
}

// Around returns the surroundings of a directory.
func Around(dir string) Surroundings {
	s := Surroundings{dir: dir}
	dir = paths.Abs(dir)
	if mod := nearest(dir, "go.mod"); mod != "" {
		s.module = filepath.Dir(mod)
	}
	work := os.Getenv("GOWORK")
	if work == "" || work == "auto" {
		work = nearest(dir, "go.work")
	}
	if filepath.IsAbs(work) && s.module != "" && uses(work, s.module) {
		s.workspace = work
	}
	return s
}

// InWorkspace returns the surroundings with another go.work, given its absolute path.
func (s Surroundings) InWorkspace(file string) Surroundings {
	s.workspace = file
	return s
}

// nearest returns the path of a file in a directory or above it, or "".
func nearest(dir, name string) string {
	for last := ""; dir != last; last, dir = dir, filepath.Dir(dir) {
		if isFile(filepath.Join(dir, name)) {
			return filepath.Join(dir, name)
		}
	}
	return ""
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// uses reports whether a go.work may list a module. If it cannot be parsed, go says what is wrong with it.
func uses(work, module string) bool {
	text, _ := os.ReadFile(work) // then it lists nothing
	file, err := modfile.ParseWork(work, text, nil)
	return err != nil || slices.ContainsFunc(file.Use, func(u *modfile.Use) bool {
		return paths.Real(Resolve(filepath.Dir(work), u.Path)) == paths.Real(module)
	})
}

// Resolve returns the directory that a go.mod or a go.work in dir means by a path.
func Resolve(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

func (s Surroundings) vendor() string {
	if s.workspace != "" {
		return filepath.Join(filepath.Dir(s.workspace), "vendor")
	}
	return filepath.Join(s.module, "vendor")
}

// IsVendored reports whether Go's packages are in the directory vendor.
func (s Surroundings) IsVendored() bool {
	return s.module != "" && isFile(filepath.Join(s.vendor(), "modules.txt"))
}

// HasOtherVendor reports whether the directory vendor exists for something else. Without the flag
// -mod, go then fails, and advises a command that deletes it.
func (s Surroundings) HasOtherVendor() bool {
	_, err := os.Stat(s.vendor())
	return s.module != "" && err == nil && !s.IsVendored()
}

// adjust returns the arguments and the additional environment with which go heeds only the module's own.
func (s Surroundings) adjust(args []string) (adjusted, env []string) {
	env = []string{"GO111MODULE=on", "GOWORK=" + cmp.Or(s.workspace, "off")}
	loadsPackages := len(args) > 0 && (args[0] == "list" || args[0] == "build")
	hasMode := slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-mod=") })
	if loadsPackages && !hasMode && !s.IsVendored() {
		return slices.Concat(args[:1], []string{"-mod=readonly"}, args[1:]), env
	}
	return args, env
}

// withoutVendorAdvice removes go's advice to vendor again, which deletes all else in that directory.
func withoutVendorAdvice(message string) string {
	return strings.Join(slices.DeleteFunc(strings.Split(message, "\n"), func(line string) bool {
		line = strings.TrimSpace(line)
		return line == "go mod vendor" || line == "go work vendor" || strings.HasPrefix(line, "To sync the vendor directory")
	}), "\n")
}
