package vars

import (
	"unique"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/inventory"
)

// Frozen keeps what some views have read of the inventory and of other hosts, and the answers of the plugins that
// may have effects. Later views that look ahead get the same, but read local files again.
//
// The zero value is ready, and nil keeps nothing. It is not safe for concurrent use.
type Frozen struct {
	magic   firsts[any]
	hosts   firsts[frozenHost]
	states  firsts[unique.Handle[State]] // shared, since each host may read those of all others
	lists   firsts[frozenList]
	matches firsts[frozenMatch]

	answers  map[string][]*frozenAnswer // in the order of their calls
	repeated map[string]int             // how many of them, since Rewind

	renewal *Renewal
}

type (
	frozenHost struct {
		host   *inventory.Host
		listed bool
	}
	frozenList struct {
		names  []any
		exists bool
	}
	frozenMatch struct {
		hosts, unmatched []string
		err              error
	}
	frozenAnswer struct {
		value   any
		err     error
		reads   []pluginRead         // of a filter or a test
		stamps  map[string]fileState // of the files that a command names
		changes int                  // for a renewed one, see [Renewal]
		cleaned bool                 // the command fails since its files have been removed
		renewed *frozenAnswer        // after those files have changed; may be nil
	}
)

// firsts has the first value that was seen for each key.
type firsts[T any] map[string]T

func (f *firsts[T]) keep(key string, now T) T {
	if first, seen := (*f)[key]; seen {
		return first
	}
	if *f == nil {
		*f = firsts[T]{}
	}
	(*f)[key] = now
	return now
}

// Reset forgets everything.
func (f *Frozen) Reset() {
	if f != nil {
		*f = Frozen{}
	}
}

// Rewind must precede each repetition of the evaluations, since equal calls may have had different answers.
func (f *Frozen) Rewind(r *Renewal) {
	clear(f.repeated)
	f.renewal = r
}

// Renewal follows the answers of commands through one repetition.
type Renewal struct {
	Changes  int             // how often local files may have changed; at 0, all answers stand
	Kept     map[string]bool // the calls whose first answers stand anyway
	Scripted bool            // since the first answers, the role has delegated a script to the control node
	Cleaned  bool            // the last change has only removed files

	Renewed  []string // the calls that have got new answers
	Doubt    error    // an answer may be out of date, and hrun cannot get a new one
	WasEmpty bool     // such an answer is empty
}

func (f *Frozen) keepAnswer(call string, a *frozenAnswer) {
	if f.answers == nil {
		f.answers = map[string][]*frozenAnswer{}
		f.repeated = map[string]int{}
	}
	f.answers[call] = append(f.answers[call], a)
}

// answer is for a filter or a test. A repetition evaluates it only for new inputs, as from a file that has changed.
func (f *Frozen) answer(call string, repeats bool, inputs *pluginInputs, evaluate func() (any, error)) (any, error) {
	a := &frozenAnswer{}
	if repeats && f.repeated[call] < len(f.answers[call]) {
		a = f.nextAnswer(call)
		same := inputs.repeat(a.reads)
		if same {
			return a.value, a.err
		}
	} else {
		f.keepAnswer(call, a) // first, since a lazy argument may lead to an equal call
		f.repeated[call] = len(f.answers[call])
	}
	a.value, a.err = evaluate()
	a.reads = inputs.reads
	return a.value, a.err
}

// draw gives a repetition the times and random values of the first evaluation, and so the same terms for its lookups.
func (f *Frozen) draw(call string, repeats bool, compute func() (any, error)) (any, error) {
	return f.answer(call, repeats, &pluginInputs{}, compute)
}

// nextAnswer returns nil if there was no such call.
func (f *Frozen) nextAnswer(call string) *frozenAnswer {
	if f == nil || f.repeated[call] == len(f.answers[call]) {
		return nil
	}
	a := f.answers[call][f.repeated[call]]
	f.repeated[call]++
	return a
}

func (f *Frozen) magicValue(name string, now any) any {
	if f == nil {
		return now
	}
	return f.magic.keep(name, now)
}

func (f *Frozen) state(host string, now State) State {
	if f == nil {
		return now
	}
	return f.states.keep(host, unique.Make(now)).Value()
}

func (f *Frozen) roster(now roster.Roster[inventory.Host]) roster.Roster[inventory.Host] {
	if f == nil {
		return now
	}
	return frozenRoster{now, f}
}

// frozenRoster keeps only what is asked for, since a snapshot for each host would take too much memory.
type frozenRoster struct {
	roster.Roster[inventory.Host]
	frozen *Frozen
}

func (r frozenRoster) Host(name string) (*inventory.Host, bool) {
	host, listed := r.Roster.Host(name)
	first := r.frozen.hosts.keep(name, frozenHost{host, listed})
	return first.host, first.listed
}

func (r frozenRoster) Names() []any {
	return r.frozen.lists.keep("hosts", frozenList{names: r.Roster.Names()}).names
}

func (r frozenRoster) Groups() []any {
	return r.frozen.lists.keep("groups", frozenList{names: r.Roster.Groups()}).names
}

func (r frozenRoster) Members(group string) ([]any, bool) {
	names, exists := r.Roster.Members(group)
	first := r.frozen.lists.keep("group "+group, frozenList{names, exists})
	return first.names, first.exists
}

func (r frozenRoster) Match(pattern string) (hosts, unmatched []string, err error) {
	hosts, unmatched, err = r.Roster.Match(pattern)
	first := r.frozen.matches.keep(pattern, frozenMatch{hosts, unmatched, err})
	return first.hosts, first.unmatched, first.err
}
