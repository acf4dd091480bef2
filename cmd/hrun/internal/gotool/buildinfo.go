package gotool

import (
	"net/url"
	"runtime/debug"
)

// replacement is set by the linker; see [ReplacementFlag].
var replacement string

// ReplacementFlag returns the linker flag that tells a program with which directory its go.mod
// replaces hrun. Go does not record that if the directory is part of a workspace.
func ReplacementFlag(dir string) string {
	return "-X=" + Hrun + "/cmd/hrun/internal/gotool.replacement=" + url.QueryEscape(dir) // -ldflags cannot quote every path
}

// BuildInfo is like [debug.ReadBuildInfo], but includes the directory of [ReplacementFlag].
func BuildInfo() (*debug.BuildInfo, bool) {
	info, ok := debug.ReadBuildInfo()
	dir, _ := url.QueryUnescape(replacement) // ReplacementFlag has escaped it
	if !ok || dir == "" {
		return info, ok
	}
	for _, m := range info.Deps {
		if m.Path == Hrun {
			m.Replace = &debug.Module{Path: dir, Version: m.Version}
		}
	}
	return info, true
}
