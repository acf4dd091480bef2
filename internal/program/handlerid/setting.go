package handlerid

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/inventory"
)

// Setting is what decides the effect of an action besides its arguments.
type Setting struct {
	Logins []inventory.Connection // one for each of its tasks; only the account counts, since the rest may hold a password
	Values []string               // such as keywords

	// Unknown means that something cannot be compared. The action is then the same as no other, and the
	// handler goes only by its home and its causes.
	Unknown bool
}

// AddEmpty notes an entry of the call at an index that is empty. The digest of the call takes it for absent.
func (s *Setting) AddEmpty(index int, name string) {
	s.Values = append(slices.Clip(s.Values), fmt.Sprint(index, " empty ", name))
}

// addWithoutShell notes a command line that a shell would read in another way. The digest of a call is the same for both.
func (s *Setting) addWithoutShell(index int, line string) {
	line = strings.TrimSpace(line)
	first, _, _ := strings.Cut(line, " ")
	if strings.ContainsAny(line, "|&;<>(){}[]*?!#$~`\\\n") || strings.Contains(first, "=") {
		s.Values = append(slices.Clip(s.Values), fmt.Sprint(index, " without a shell"))
	}
}

// addTyped takes a result of [callOf], in which other empty entries do mean absent.
func (s *Setting) addTyped(call Call) {
	if call["executable"] == "" {
		s.addWithoutShell(0, call["cmd"])
	}
	for name, text := range call {
		if text == "" && (strings.HasPrefix(name, "argv.") || strings.HasPrefix(name, "environment.")) {
			s.AddEmpty(0, name)
		}
	}
}

// keys returns those of an action in the setting, given digests of its arguments. Earlier versions
// have stored the bare digests, so no key equals one. A user that is not empty replaces that of the logins.
func (s Setting) keys(user string, hide Hide, digests ...string) (keys []string) {
	texts := slices.Sorted(slices.Values(s.Values))
	for _, c := range s.Logins {
		account := cmp.Or(c.Container.User, c.User)
		if c.Become.Enabled {
			account = cmp.Or(c.Become.User, "root")
		}
		texts = append(texts, "user="+cmp.Or(user, account))
	}
	if s.Unknown || slices.ContainsFunc(texts, hide.alters) {
		return nil
	}
	for _, digest := range digests {
		keys = append(keys, stepid.Short(digest, stepid.Sum(texts...)))
	}
	return keys
}

func (hide Hide) alters(text string) bool { return hide(text) != text }
