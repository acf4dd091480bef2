package recipeid

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

// Program is a user's own command. The zero value stands for hrun, and for what that has compiled.
type Program struct {
	Path string // of its main package

	// File is its source or its executable. It is only set if Path has no domain, as after "go mod init deploy"
	// or with "go run main.go", since other programs may then have the same.
	File string
}

// Running returns the program of this process, which offers the catalog.
func Running(c catalog.Catalog) Program {
	info, known := debug.ReadBuildInfo()
	c.Compile = false // a user's program may compile too
	if !known || c.MayRecompile() || strings.HasPrefix(info.Path, gotool.Hrun+"/") {
		return Program{}
	}
	domain, _, _ := strings.Cut(info.Path, "/")
	if strings.Contains(domain, ".") {
		return Program{Path: info.Path}
	}
	executable, _ := os.Executable() // it only fails without /proc
	return Program{Path: info.Path, File: paths.Real(cmp.Or(mainFile(), executable, os.Args[0]))}
}

// mainFile returns the source file of the function main, or "" if that is not on this machine.
func mainFile() string {
	callers := make([]uintptr, 256)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for {
		frame, more := frames.Next()
		if frame.Function == "main.main" && filepath.IsAbs(frame.File) {
			return paths.FirstExisting([]string{frame.File})
		}
		if !more {
			return ""
		}
	}
}
