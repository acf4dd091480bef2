package cib

import (
	"strings"
	"testing"
)

func TestAlerts(t *testing.T) {
	const live = `<configuration><alerts><alert id="a" path="/old"><recipient id="r" value="TOKEN"/></alert></alerts></configuration>`
	for _, c := range []struct {
		Configuration
		want string
	}{
		{Configuration{Alerts: []Alert{{"a", "/old"}}, Absent: []string{"b"}}, ""},
		{Configuration{Alerts: []Alert{{"a", "/new"}}}, "alert a /old => alert a /new"},
		{Configuration{Alerts: []Alert{{"b", "/new"}}}, " => alert b /new"},
		{Configuration{Absent: []string{"a"}}, "alert a /old => "},
	} {
		change, err := c.Plan(live)
		got := ""
		for _, s := range change.Steps {
			got += strings.TrimSpace(s.Was) + " => " + strings.TrimSpace(s.Want)
		}
		if err != nil || got != c.want {
			t.Errorf("got %q, %v, want %q", got, err, c.want)
		}
	}
	if (Configuration{Alerts: []Alert{{"a", "relative"}}}).Validate() == nil {
		t.Error("a relative path is accepted")
	}
}
