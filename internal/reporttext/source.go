package reporttext

import (
	"os"
	"path/filepath"
	"strings"
)

// ownModule starts the source paths of the built-in recipes.
const ownModule = "github.com/hrun-dev/hrun/"

// Source shortens a FILE:LINE that is below the working directory, or in hrun itself.
func Source(source string) string {
	if rest, ok := strings.CutPrefix(source, ownModule); ok {
		return rest + " (built in)"
	}
	if dir, err := os.Getwd(); err == nil {
		return strings.TrimPrefix(source, dir+string(filepath.Separator))
	}
	return source
}
