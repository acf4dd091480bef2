package parameter

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type login struct {
	Name     string
	Password sh.Secret
}

type site struct {
	Banner  string
	Enabled *bool
	Waits   []time.Duration
	Logins  []login
	Hidden  int `yaml:"-"`
}

func (site) Build(*recipes.Play) error { return nil }

func TestDefaultsFitOnOneLine(t *testing.T) {
	var got []string
	for _, p := range List(site{
		Banner: "Hello\n\tworld\n", Enabled: new(false), Waits: []time.Duration{time.Hour, 10 * time.Minute, 90 * time.Second},
		Logins: []login{{"ann", sh.NewSecret("hunter2")}},
	}) {
		got = append(got, p.Name+"|"+p.Type+"|"+p.Default)
	}
	want := []string{
		`banner|string|"Hello\n\tworld\n"`,
		"enabled|boolean|false",
		"waits|list of durations|[1h, 10m, 1m30s]",
		"logins|list of mappings|[{name: ann, password: (secret)}]",
		"logins[].name|string|",
		"logins[].password|secret|",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
