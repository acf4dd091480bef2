package session

import (
	"fmt"
	"hash/crc32"
	"os"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/inventory"
)

// IsControlNode reports whether a host is localhost, or a local one that has the default lock.
func IsControlNode(h inventory.Host) bool {
	return h.Connection.Kind == inventory.Local && (h.Name == "localhost" || h.Connection.State == "")
}

// IsSameCommand reports whether the holder of a lock on the control node was started with the arguments
// of this process, and in its directory.
func IsSameCommand(holder string) bool { return strings.Contains(holder, commandLabel()) }

// commandLabel ends the owner in such a lock. Other hosts do not get it, since arguments may be secret.
func commandLabel() string {
	dir, _ := os.Getwd() // the arguments alone will do
	return fmt.Sprintf(", command %04x", uint16(crc32.ChecksumIEEE(fmt.Appendf(nil, "%s %s", stable.Quote(dir), stable.Quote(os.Args)))))
}
