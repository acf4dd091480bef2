package callback

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestAggregate(t *testing.T) {
	for values, want := range map[string]string{
		`[1, 2]`:       `3`,
		`[1.5, 1.5]`:   `3.0`,
		`[1, 1.5]`:     `1`,
		`[1.5, 1]`:     `1.5`,
		`[1.5, "a"]`:   `1.5`,
		`[1, true]`:    `2`,
		`[true, true]`: `2`,
		`[true, 1]`:    `true`,
		`["a", "b"]`:   `"ab"`,
		`["a", 1]`:     `"a"`,
		`[[1], [2]]`:   `[1, 2]`,
		`[[], {}]`:     `[]`,
		`[{"a": {"b": [1], "c": 1}}, {"a": {"b": [2]}}]`: `{"a": {"b": [2], "c": 1}}`,
	} {
		var pair []any
		decoder := json.NewDecoder(strings.NewReader(values))
		decoder.UseNumber()
		if err := decoder.Decode(&pair); err != nil {
			t.Fatal(err)
		}
		if got := toJSON(aggregate(pair[0], pair[1]), 0); got != want {
			t.Errorf("%s gives %s, want %s", values, got, want)
		}
	}
}
