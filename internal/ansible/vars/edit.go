package vars

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// Edit is one call of a method that changes a [State], as data that another process can repeat.
type Edit struct {
	Kind  EditKind
	Name  string // of the variable, or the cause of what is unknown
	Value any
}

// EditKind is the method of an [Edit]. Journals store these numbers.
type EditKind byte

// The kinds, each named after its method.
const (
	EditSet EditKind = iota + 1
	EditFacts
	EditWithoutFacts
	EditIncluded
	EditUnknownNames
	EditUnknownFile
	EditUnknownTasks
)

// Record appends the edits that a change makes to any state. The change must not read the
// state. Of two values for one name, only the later one is kept.
func Record(edits []Edit, change func(State) State) []Edit {
	change(State{edits: &edits})
	return edits
}

func (s State) record(e Edit) State {
	all := *s.edits
	for i, earlier := range all {
		if e.Kind == EditSet && earlier.Kind == EditSet && earlier.Name == e.Name {
			all = append(all[:i], all[i+1:]...)
			break
		}
	}
	*s.edits = append(all, e)
	return s
}

// Change returns the change that the edit stands for.
func (e Edit) Change() (func(State) State, error) {
	facts, isDict := e.Value.(*jinja.Dict)
	node, isNode := e.Value.(value.Node)
	switch {
	case e.Kind == EditSet:
		return func(s State) State { return s.WithSet(e.Name, e.Value) }, nil
	case e.Kind == EditFacts && isDict:
		return func(s State) State { return s.WithFacts(facts) }, nil
	case e.Kind == EditWithoutFacts:
		return State.WithoutFacts, nil
	case e.Kind == EditIncluded && isNode:
		return func(s State) State { return s.WithIncluded(node) }, nil
	case e.Kind == EditUnknownNames:
		return func(s State) State { return s.WithUnknownNames(e.Name) }, nil
	case e.Kind == EditUnknownFile:
		return func(s State) State { return s.WithUnknownFile(e.Name) }, nil
	case e.Kind == EditUnknownTasks:
		return func(s State) State { return s.WithUnknownTasks(e.Name) }, nil
	}
	return nil, fmt.Errorf("invalid edit of kind %d", e.Kind)
}

// Origin is what a run remembers about a text, since a final value does not say where it is from.
type Origin struct {
	Secrets    []string // in it
	Inferred   []string // the same for what is only taken for secrets
	Ciphertext string   // if it is a !vault value
	Authored   bool     // it may become an expression

	Generated, Guessed []string // the printable secrets in it, which Secrets and Inferred lack
}

// Origin returns what the run knows of a text.
func (r *Run) Origin(text string) Origin {
	_, authored := r.authored.get(text)
	o := Origin{Ciphertext: r.vaulted.Ciphertext(text), Authored: authored}
	o.Generated, o.Secrets = partition(r.secrets.within(text), r.secrets.isPrintable)
	o.Guessed, o.Inferred = partition(r.inferred.within(text), r.inferred.isPrintable)
	return o
}

func partition(texts []string, matches func(string) bool) (matching, others []string) {
	for _, text := range texts {
		if matches(text) {
			matching = append(matching, text)
		} else {
			others = append(others, text)
		}
	}
	return matching, others
}

// Adopt records what another process knows of a text, and returns the string to use for it.
func (r *Run) Adopt(text string, o Origin) string {
	for _, secret := range o.Secrets {
		r.secrets.add(secret)
	}
	for _, line := range o.Inferred {
		r.inferred.add(line, secret.NoLog)
	}
	for _, password := range o.Generated {
		r.secrets.addAs(password, secret.Generated)
	}
	for _, line := range o.Guessed {
		r.inferred.add(line, secret.Guessed)
	}
	if o.Authored {
		r.authored.add(text, true)
	}
	if o.Ciphertext == "" {
		return text
	}
	r.decrypted.add(text, true)
	return r.vaulted.Mark(text, o.Ciphertext)
}
