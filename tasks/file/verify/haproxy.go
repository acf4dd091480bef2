package verify

import "github.com/hrun-dev/hrun/tasks/sh"

// HAProxy verifies a single-file haproxy(1) configuration. It also rejects one
// with no final newline or no listener. It cannot detect a bind address that
// the host does not have, which only fails at startup.
func HAProxy() sh.Script { return with("haproxy", quiet(`haproxy -c -f "$1"`)) }
