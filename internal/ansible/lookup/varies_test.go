package lookup_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/lookup"
)

func TestCommandThatUsesAFileIsNoGenerator(t *testing.T) {
	for command, want := range map[string]bool{
		"date +%F": true, "date -R": true, "date --rfc-3339=date": true, "date -Ihours": true, "uuidgen -r": true, "pwgen -s 12": true,
		"date -r app +%Y": false, "/bin/date +%Y -ur app": false, "date --reference=app": false, "date -f dates": false,
		"pwgen -H seed": false, "openssl rand -out key 8": false,
	} {
		if got := lookup.Varies("pipe", []any{command}); got != want {
			t.Errorf("%s: got %t", command, got)
		}
	}
}
