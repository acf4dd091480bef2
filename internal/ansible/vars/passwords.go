package vars

import (
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// A plain variable with a name such as db_password is not among the secrets of a run. But commands and
// the values of conditions are shown and recorded unasked, and there it has lost its name.

// maxSearched is how many parts of one variable are searched, so that a loop over a long list stays fast.
const maxSearched = 200

// NotePasswords collects the values that the view has read under a name that suggests a secret. It
// evaluates nothing.
func (v *View) NotePasswords() {
	for name, got := range v.scope.Locals.All {
		v.run.searchVariable(name, got)
	}
	v.run.searchMemo(&v.memo)
	for _, other := range v.others {
		v.run.searchMemo(&other.memo)
	}
}

// WithoutPasswords masks what [View.NotePasswords] has collected in any task so far.
func (r *Run) WithoutPasswords(text string) string { return r.passwords.Text(text) }

func (r *Run) searchMemo(m *memo) {
	for name, o := range m.outcomes {
		if o.done && o.err == nil && name != any("ansible_facts") {
			r.searchVariable(name, o.value)
		}
	}
}

func (r *Run) searchVariable(name, got any) {
	left := maxSearched
	var search func(key, got any, private bool)
	search = func(key, got any, private bool) {
		if name, ok := key.(string); ok {
			private = private || r.suggestsSecret(name)
		}
		left--
		switch got := got.(type) {
		case *jinja.Dict:
			for key, item := range got.All {
				if left <= 0 {
					break
				}
				search(key, item, private)
			}
		case *mapping:
			for i := 0; i < len(got.pairs) && left > 0; i++ {
				search(got.pairs[i].Key, got.atHand(i), private)
			}
		case []any:
			for i := 0; i < len(got) && left > 0; i++ {
				search(nil, got[i], private)
			}
		default:
			if private {
				eachScalar(got, 0, r.addPassword)
			}
		}
	}
	search(name, got, false)
}

func (r *Run) addPassword(text string, isText bool) {
	if _, isSwitch := value.ParseBool(text); isText && !isSwitch || len(text) >= longSecret {
		r.passwords.Add(text)
	}
}
