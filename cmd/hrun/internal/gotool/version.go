package gotool

import "runtime/debug"

// released is set by the linker in a release. Go finds no version for a program in a nested
// module, which has no tags.
var released string

// Version returns the module's version as the linker recorded it.
func Version() string {
	if released != "" {
		return released
	}
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Version == "" {
		return "(devel)"
	}
	return info.Main.Version
}
