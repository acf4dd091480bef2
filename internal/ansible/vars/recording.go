package vars

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// ErrNotRecorded says that a replay lacks an optional value; see [Scope.Record].
var ErrNotRecorded = errors.New("the value has not been recorded")

// recorder returns [Scope.Record] for required values, or nil if the view's values are not
// recorded. Those of connection variables are not, because each worker has its own credentials.
func (v *View) recorder() func(string, func() (any, error)) (any, error) {
	record := v.root.scope.Record
	if record == nil || v.ahead || v.login {
		return nil
	}
	return func(name string, compute func() (any, error)) (any, error) { return record(name, false, compute) }
}

// volatiles returns what records the clock and the random values of a template, for a worker, a plan
// or a [Frozen], or nil.
func (v *View) volatiles(at value.Place) func(string, func() (any, error)) (any, error) {
	if record := v.recorder(); record != nil {
		return record
	}
	if !v.freezesVolatiles() {
		return v.repeater(at)
	}
	return func(name string, compute func() (any, error)) (any, error) {
		return v.root.scope.Frozen.draw(fmt.Sprint(at, " draws ", name), v.ahead, compute)
	}
}

func (v *View) freezesVolatiles() bool {
	scope := &v.root.scope
	return scope.Frozen != nil && scope.Record == nil && scope.Repeat == nil
}

// unrecorded returns a view in which to compute a value that is recorded as a whole. A replay
// skips that, so it must leave no computed variables behind.
func (v *View) unrecorded() *View {
	inner := v.fresh()
	inner.root.scope.Record = nil
	return inner
}

// recordedLookup runs a lookup, unless its answer has been recorded. The project may have been
// in another directory then. If the terms differ for another reason, a lookup without effects
// runs again.
func (v *View) recordedLookup(q request) ([]any, error) {
	s := &surroundings{View: v.unrecorded()}
	dir := s.Dir()
	terms, _ := jinja.String(q.terms) // first_found accepts undefined terms, which cannot be printed
	if strings.HasSuffix(q.plugin, "random_choice") {
		terms = "" // a replay may see another ansible_play_hosts
	}
	name := fmt.Sprintf("%s %.8x", q.plugin, sha256.Sum256([]byte(strings.ReplaceAll(terms, dir, ""))))
	got, err := v.root.scope.Record(name, lookup.Pure(q.plugin) && !q.bridged, func() (any, error) {
		found, err := s.answer(q)
		return []any{found, s.concealed, dir, s.generated}, err
	})
	if errors.Is(err, ErrNotRecorded) { // in a view that records, so that a template repeats no effect
		return (&surroundings{View: v}).answer(q)
	} else if err != nil {
		return nil, err
	}
	parts := got.([]any)
	found, concealed, earlier := parts[0].([]any), parts[1].([]any), parts[2].(string)
	for _, secret := range concealed {
		v.run.secrets.add(secret.(string))
	}
	if len(parts) > 3 { // older journals lack it
		for _, password := range parts[3].([]any) {
			v.run.addGenerated(password.(string))
		}
	}
	if earlier != dir && findsPaths(q.plugin) {
		found = moved(found, earlier, dir).([]any)
	}
	return found, nil
}

func findsPaths(plugin string) bool {
	return strings.HasSuffix(plugin, "first_found") || strings.HasSuffix(plugin, "fileglob") || strings.HasSuffix(plugin, "filetree")
}

// moved changes the directory of the paths in a value, in place.
func moved(v any, from, to string) any {
	switch v := v.(type) {
	case string:
		if strings.HasPrefix(v+"/", from+"/") {
			return to + v[len(from):]
		}
	case []any:
		for i, item := range v {
			v[i] = moved(item, from, to)
		}
	case *jinja.Dict:
		for key, item := range v.All {
			v.Set(key, moved(item, from, to))
		}
	}
	return v
}
