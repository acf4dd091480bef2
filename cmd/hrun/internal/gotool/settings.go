package gotool

import (
	"runtime/debug"
	"slices"
)

// Settings are those of a build that decide whether the go command can reuse the packages in its cache.
type Settings struct{ TrimPath, CGO bool }

// OwnSettings returns those of this program. After "go install", recipes that are built with the same
// ones need not compile hrun again.
func OwnSettings() Settings {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return Settings{TrimPath: true}
	}
	return Settings{
		TrimPath: slices.Contains(info.Settings, debug.BuildSetting{Key: "-trimpath", Value: "true"}),
		CGO:      slices.Contains(info.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: "1"}),
	}
}
