package mask

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// countingStore counts how often its secrets are listed.
type countingStore struct {
	recipes.Secrets
	known  []sh.Secret
	listed int
}

func (s *countingStore) Known() []sh.Secret {
	s.listed++
	return s.known
}

func TestEarlierBuildsStayMaskedButAreNotPolled(t *testing.T) {
	var m Mask
	var first, second countingStore
	m.FollowPlays([]*recipes.Play{{Secrets: &first}}, nil)
	first.known = []sh.Secret{sh.NewSecret("alpha")}
	m.FollowPlays([]*recipes.Play{{Secrets: &second}}, nil)
	first.listed, second.known = 0, []sh.Secret{sh.NewSecret("bravo")}
	if got := m.Text("alpha bravo"); got != "(secret) (secret)" || first.listed != 0 {
		t.Errorf("got %q, after polling the first build %d times", got, first.listed)
	}
}
