package file

import (
	"github.com/hrun-dev/hrun/internal/script/checksum"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// origin is where a new body comes from.
type origin interface {
	check() error          // validates the origin
	digest() string        // digest of the content: 64 hexadecimal digits
	sum() string           // summary for a body that cannot be shown
	text() (string, bool)  // the body, if it is known before it is on the host
	upload() *tasks.Upload // the file for the runner to upload, or nil
	fill() sh.Script       // writes the body to "./$n"
	compare() sh.Script    // fails unless "./$n" has the digest
}

// hash returns a command that prints the SHA-256 digest of a file that should hold the body.
func hash(o origin, file sh.Script) sh.Script {
	var size int64
	if u := o.upload(); u != nil {
		size = u.Size
	}
	return checksum.Command("sha256", file, size)
}

var (
	_ origin = Source{}
	_ origin = remote{}
)
