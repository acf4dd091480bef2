package fault

import (
	"strings"
	"testing"
)

func TestLoginUserHint(t *testing.T) {
	for stderr, want := range map[string]bool{
		"cannot look into /srv/shop":                                        true,
		"mkdir: cannot create directory '/srv/x': Permission denied":        true,
		"chown: changing ownership of 'x': Operation not permitted":         true,
		"Failed to restart x.service: Interactive authentication required.": true,
		"sh: 1: migrate: not found":                                         false,
	} {
		if hint := LoginUserHint(&ScriptError{Status: 1, Stderr: stderr}, Command); strings.Contains(hint, "--become") != want {
			t.Errorf("%s: the hint is %q", stderr, hint)
		}
	}
}
