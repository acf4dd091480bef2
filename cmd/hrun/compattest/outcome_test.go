package compattest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// outcome has what a program can learn from a job: JSON values, by names such as "1 exit".
type outcome map[string]any

// addOutput adds the JSON that a command has printed. An event is named by its subject, since
// hosts report in any order.
func (o outcome) addOutput(command int, stdout string) {
	seen := map[string]int{}
	for values := json.NewDecoder(strings.NewReader(stdout)); ; {
		var value any
		if values.Decode(&value) != nil {
			return
		}
		name := fmt.Sprint(command, " output")
		if event, ok := value.(map[string]any); ok && event["kind"] != nil {
			if event["kind"] == "warning" {
				continue
			}
			name = fmt.Sprint(command, " ", takeSubject(event))
			blankFreeValues(event)
		}
		seen[name]++
		if seen[name] > 1 {
			name = fmt.Sprint(name, " #", seen[name])
		}
		o[name] = value
	}
}

// takeSubject removes the keys that say what an event is about, and returns their values.
func takeSubject(event map[string]any) string {
	var words []string
	for _, key := range []string{"kind", "host", "task"} {
		text, _ := event[key].(string)
		words = append(words, strings.Fields(text)...)
		delete(event, key)
	}
	subject := strings.Join(words, " ")
	// Such a label may have a time, or be cut at a place that depends on the temporary directory.
	if task, label, _ := strings.Cut(subject, " (item="); strings.ContainsAny(label, "{/") {
		return task + " (item)"
	}
	return subject
}

// blankFreeValues replaces wording and measurements with zero values, so that only their types count.
func blankFreeValues(value any) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			blankFreeValues(item)
		}
	case map[string]any:
		delete(value, "hint")
		for key, item := range value {
			switch item.(type) {
			case string:
				if slices.Contains([]string{"time", "since", "digest", "error", "cause", "reason", "summary", "stderr"}, key) {
					value[key] = ""
				}
			case float64:
				if key == "trips" || strings.HasSuffix(key, "_ms") {
					value[key] = 0.0
				}
			}
			blankFreeValues(item)
		}
	}
}

// difference is a value that is not as it was. A missing one is nil.
type difference struct {
	name    string // in the outcome, followed by " .KEY" for each level
	was, is any
}

// differences ignores the keys that an object has gained, but not new objects or files.
func differences(was, is outcome) (found []difference) {
	both := maps.Clone(was)
	maps.Copy(both, is)
	for _, name := range slices.Sorted(maps.Keys(both)) {
		found = append(found, compare(name, was[name], is[name])...)
	}
	return found
}

func compare(name string, was, is any) (found []difference) {
	oldObject, wasObject := was.(map[string]any)
	object, isObject := is.(map[string]any)
	oldList, wasList := was.([]any)
	list, isList := is.([]any)
	switch {
	case wasObject && isObject:
		for _, key := range slices.Sorted(maps.Keys(oldObject)) {
			found = append(found, compare(name+" ."+key, oldObject[key], object[key])...)
		}
	case wasList && isList && len(oldList) == len(list):
		for i := range list {
			found = append(found, compare(name, oldList[i], list[i])...)
		}
	case encode(was) != encode(is):
		found = append(found, difference{name, was, is})
	}
	return found
}

func encode(value any) string {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // it was JSON before
	return strings.TrimSpace(text.String())
}

func TestDifferences(t *testing.T) {
	const a = `{"kind":"task","host":"a","task":"x","result":"ok","error":"bad","took_ms":1,"steps":[{"op":"run"}]}`
	const b = `{"kind":"task","host":"b","task":"x"}`
	edited := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(a) + b }
	for name, c := range map[string]struct{ output, want string }{
		"another order":  {b + a, ""},
		"a new key":      {edited(`"op"`, `"new":1,"op"`), ""},
		"a new warning":  {a + b + `{"kind":"warning"}`, ""},
		"other wording":  {edited("bad", "worse", ":1", ":2"), ""},
		"another result": {edited("ok\",", "changed\","), "1 task a x .result"},
		"a renamed key":  {edited("took_ms", "spent_ms"), "1 task a x .took_ms"},
		"another type":   {edited(`"bad"`, `["bad"]`), "1 task a x .error"},
		"another step":   {edited("run", "create"), "1 task a x .steps .op"},
		"one more step":  {edited("}]", "},{}]"), "1 task a x .steps"},
		"a missing task": {a, "1 task b x"},
		"a second run":   {a + b + b, "1 task b x #2"},
	} {
		was, is := outcome{}, outcome{}
		was.addOutput(1, a+b)
		is.addOutput(1, c.output)
		got := ""
		for _, d := range differences(was, is) {
			got += d.name
		}
		if got != c.want {
			t.Errorf("%s: the difference is %q, want %q", name, got, c.want)
		}
	}
}
