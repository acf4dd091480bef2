package callback

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
)

// addCustom takes the values of set_stats from a result.
func (s *stats) addCustom(r result) {
	if r.Hidden && r.task.Module == "set_stats" && r.status != skipped {
		s.hidden = append(s.hidden, r.task.Place.String())
	}
	addStats(s.custom, r)
	addStats(s.printed, r.asPrinted())
}

func addStats(custom map[string]map[string]any, r result) {
	set, _ := r.Values["ansible_stats"].(map[string]any)
	data, _ := set["data"].(map[string]any)
	var host string
	if set["per_host"] == true {
		host = r.task.Host
	}
	for name, v := range data {
		if custom[host] == nil {
			custom[host] = map[string]any{}
		}
		if old, isSet := custom[host][name]; isSet && set["aggregate"] == true {
			v = aggregate(old, v)
		}
		custom[host][name] = v
	}
}

// aggregate adds a value to an old one of the same type. As in Ansible, one of another type is dropped.
func aggregate(old, v any) any {
	switch old := old.(type) {
	case bool:
		if _, isBool := v.(bool); isBool {
			return sum(count(old), v)
		}
	case json.Number:
		return sum(old, v)
	case string:
		text, _ := v.(string)
		return old + text
	case []any:
		items, _ := v.([]any)
		return append(slices.Clip(old), items...)
	case map[string]any:
		mapping, _ := v.(map[string]any)
		return mergeDeeply(old, mapping)
	}
	return old
}

// count returns the integer that a boolean is to Python.
func count(b bool) json.Number {
	if b {
		return "1"
	}
	return "0"
}

// sum adds two integers or two floats, and otherwise returns the first value.
func sum(old json.Number, v any) json.Number {
	number, isNumber := v.(json.Number)
	if b, isBool := v.(bool); isBool {
		number, isNumber = count(b), true
	}
	a, errA := old.Int64()
	b, errB := number.Int64()
	switch {
	case errA == nil && errB == nil:
		return json.Number(strconv.FormatInt(a+b, 10))
	case errA != nil && errB != nil && isNumber:
		x, _ := old.Float64() // both are numbers
		y, _ := number.Float64()
		return json.Number(jinja.FormatFloat(x + y))
	}
	return old
}

func mergeDeeply(old, added map[string]any) map[string]any {
	merged := maps.Clone(old)
	for name, v := range added {
		inner, wasMapping := merged[name].(map[string]any)
		if mapping, isMapping := v.(map[string]any); wasMapping && isMapping {
			v = mergeDeeply(inner, mapping)
		}
		merged[name] = v
	}
	return merged
}

// artifacts returns the custom statistics for callback plugins, and a warning for each that they do not get.
// AWX passes them to the next job of a workflow, which would take a masked value for the real one.
func (s *stats) artifacts(all map[string]map[string]any) (custom map[string]map[string]any, warnings []string) {
	const left = "callback plugins do not get %s, so a job's artifacts lack it"
	for _, place := range s.hidden {
		warnings = append(warnings, warning.AnsibleDifference.Label(place+": "+fmt.Sprintf(left, "what set_stats sets under no_log")))
	}
	custom = map[string]map[string]any{}
	for host, values := range all {
		custom[host] = map[string]any{}
		for name, v := range values {
			if strings.Contains(toJSON(v, 0), secret.Placeholder) {
				warnings = append(warnings, warning.AnsibleDifference.Label(fmt.Sprintf(left, "the secret value that set_stats gives to "+name)))
			} else {
				custom[host][name] = v
			}
		}
	}
	slices.Sort(warnings)
	return custom, slices.Compact(warnings)
}
