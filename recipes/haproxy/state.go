package haproxy

import (
	_ "embed"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/file"
)

const (
	statePath = runDir + "/hrun-servers"

	// saverPath is the program that writes statePath before each start and reload. It is
	// also the resource agent's default, and has a name that "pkill haproxy" does not match.
	saverPath = "/usr/local/sbin/proxy-state"
)

//go:embed proxy-state
var saver string

func stateSaver() file.Content {
	return file.Content{Path: saverPath, Body: saver, Mode: 0o755, Owner: "root:root"}
}

// keepsState reports whether the generated configuration loads statePath. haproxy takes
// only one such file, and warns where it does not exist yet.
func (p Proxy) keepsState() bool {
	return !slices.ContainsFunc(snippet(p.Extra.Global+"\n"+p.Extra.Sections), func(line string) bool {
		return strings.HasPrefix(line, "server-state-file") || strings.HasPrefix(line, "zero-warning")
	})
}
