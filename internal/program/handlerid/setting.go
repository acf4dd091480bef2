package handlerid

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/inventory"
)

// Setting is what decides the effect of an action besides its arguments.
type Setting struct {
	Logins []inventory.Connection // one for each of its tasks
	Values []string               // such as keywords

	// Unknown means that something cannot be compared. The action is then the same as no other, and the
	// handler goes only by its home and its causes.
	Unknown bool
}

// keys returns those of an action in the setting, given digests of its arguments. Earlier versions
// have stored the bare digests, so no key equals one. A user that is not empty replaces that of the logins.
func (s Setting) keys(user string, hide Hide, digests ...string) (keys []string) {
	texts := slices.Sorted(slices.Values(s.Values))
	for _, c := range s.Logins {
		account := cmp.Or(c.Container.User, c.User)
		if c.Become.Enabled {
			account = cmp.Or(c.Become.User, "root")
			texts = append(texts, c.Become.Exe, c.Become.Flags)
		}
		texts = append(texts, "user="+cmp.Or(user, account))
	}
	texts = slices.DeleteFunc(texts, func(text string) bool { return text == "" })
	if s.Unknown || slices.ContainsFunc(texts, hide.alters) {
		return nil
	}
	for _, digest := range digests {
		keys = append(keys, stepid.Short(digest, stepid.Sum(texts...)))
	}
	return keys
}

func (hide Hide) alters(text string) bool { return hide(text) != text }
