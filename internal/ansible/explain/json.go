package explain

import (
	"encoding/json"
	"io"

	"github.com/hrun-dev/hrun/internal/redact/outlet"
)

// The keys of these types are permanent.
type (
	jsonAnswer struct {
		Host    string       `json:"host"`
		Results []jsonResult `json:"results"`
		Gaps    []string     `json:"warnings,omitempty"`
	}

	jsonResult struct {
		Tasks []jsonTask `json:"tasks"`
		jsonVariable
	}

	jsonTask struct {
		Name   string `json:"name"`
		Source string `json:"source"`
	}

	jsonVariable struct {
		Name        string           `json:"name"`
		Status      Status           `json:"status"`
		Value       *any             `json:"value,omitempty"`
		Reason      string           `json:"reason,omitempty"`
		Definitions []jsonDefinition `json:"definitions,omitempty"`
		Uses        []jsonVariable   `json:"uses,omitempty"`
	}

	jsonDefinition struct {
		Level      string   `json:"level"`
		Source     string   `json:"source,omitempty"`
		Value      *any     `json:"value,omitempty"`
		Conditions []string `json:"conditions,omitempty"`
		Overridden bool     `json:"overridden"`
	}
)

// WriteJSON writes the answer as one line. Within a result, a variable has its definitions and uses
// only where it first appears. As in all JSON output, values also lose what looks like a secret.
func (a *Answer) WriteJSON(w io.Writer, mask Mask) error {
	out, policy := jsonAnswer{Host: a.Host}, outlet.JSON.Policy(outlet.Request{})
	values := func(text string) string { return policy.Text(mask(text)) }
	words := func(text string) string { return policy.Title(mask(text), true) }
	for _, gap := range a.Warnings {
		out.Gaps = append(out.Gaps, words(gap))
	}
	for _, r := range a.Results {
		result := jsonResult{jsonVariable: r.json(values, words, map[*Variable]bool{})}
		for _, t := range r.Tasks {
			result.Tasks = append(result.Tasks, jsonTask{words(t.Name), source(t.Place)})
		}
		out.Results = append(out.Results, result)
	}
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	return e.Encode(out)
}

func (v *Variable) json(values, words Mask, seen map[*Variable]bool) jsonVariable {
	out := jsonVariable{Name: v.Name, Status: v.Status, Reason: words(v.why())}
	if v.Status == Known {
		out.Value = new(values.shown(v))
	}
	if seen[v] {
		return out
	}
	seen[v] = true
	for _, d := range v.Definitions {
		shown := jsonDefinition{Level: d.Level, Source: source(d.Place), Overridden: !d.Counts}
		if d.Value != nil {
			shown.Value = new(values.plain(*d.Value, v.secret || d.hidden))
		}
		for _, doubt := range d.Doubts {
			shown.Conditions = append(shown.Conditions, words(doubt.Text))
		}
		out.Definitions = append(out.Definitions, shown)
	}
	for _, used := range v.Uses {
		out.Uses = append(out.Uses, used.json(values, words, seen))
	}
	return out
}
