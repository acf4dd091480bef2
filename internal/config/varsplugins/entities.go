package varsplugins

import (
	"encoding/json"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// Group is what a plugin can see of one.
type Group struct {
	Name           string
	Parents, Hosts []string // the direct ones
	Priority       int
	Variables      value.Layer // those of the inventory itself
}

// Host is what a plugin can see of one.
type Host struct {
	Name      string
	Groups    []string
	Implicit  bool        // it is the implicit localhost
	Variables value.Layer // those of the inventory itself
}

// descriptions has the hosts or the groups that a worker must know.
type descriptions struct {
	names  []string
	byName map[string]json.RawMessage
	unsent []string
}

// set records a description, and returns it.
func (d *descriptions) set(name string, variables value.Layer, fields map[string]any) json.RawMessage {
	plain := map[string]any{}
	var public strings.Builder
	for _, e := range variables {
		plain[e.Key] = e.Value.Typed().Plain(e.Key, false)
		writePublic(&public, e.Value)
	}
	fields["name"] = name
	fields["variables"] = plain
	fields["public"] = public.String()
	text, _ := json.Marshal(fields) // it has only JSON's types
	old, known := d.byName[name]
	if string(old) == string(text) {
		return old
	}
	if d.byName == nil {
		d.byName = map[string]json.RawMessage{}
	}
	if !known {
		d.names = append(d.names, name)
	}
	d.byName[name] = text
	d.unsent = append(d.unsent, name)
	return text
}

// writePublic writes the scalars that were not encrypted.
func writePublic(w *strings.Builder, n value.Node) {
	if !n.Place.Sealed && n.Kind != value.Vault {
		w.WriteString(n.Text + " ")
	}
	for _, item := range n.Items {
		writePublic(w, item)
	}
	for _, e := range n.Pairs {
		writePublic(w, e.Value)
	}
}

// take returns what a worker has not been sent yet. A new one needs everything.
func (d *descriptions) take(isNew bool) (all []json.RawMessage) {
	names := d.unsent
	if isNew {
		names = d.names
	}
	for _, name := range names {
		all = append(all, d.byName[name])
	}
	d.unsent = nil
	return all
}
