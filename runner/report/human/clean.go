package human

import "github.com/hrun-dev/hrun/internal/reporttext"

// Clean makes a host's output safe for a terminal. It escapes control characters,
// bidirectional overrides and invalid UTF-8, keeps tabs and newlines, and turns CRLF
// into LF.
func Clean(s string) string { return reporttext.Clean(s) }
