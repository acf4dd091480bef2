package verify

import "github.com/hrun-dev/hrun/tasks/sh"

// Sudoers verifies a sudoers(5) file in strict mode, which rejects undefined
// aliases. A file in /etc/sudoers.d must therefore define all aliases that it
// uses.
func Sudoers() sh.Script { return with("visudo", quiet(`visudo -c -s -f "$1"`)) }
