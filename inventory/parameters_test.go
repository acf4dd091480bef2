package inventory

import (
	"errors"
	"fmt"
	"testing"
)

func TestParameters(t *testing.T) {
	for name, c := range map[string]struct{ hosts, want string }{
		"of the group":         {"[r]\na\n[other]\nb\n[r:vars]\nr={'nic': 'eth0'}\n[other:vars]\nr={'nic': 'eth1'}", "eth0"},
		"without such a group": {"[g]\na\nb\n[h]\nc\n[g:vars]\nr={'nic': 'eth0'}", "eth0"},
		"written differently":  {"[r]\na r=\"{'nic': 0}\"\nb r=\"{'nic': '0'}\"", "0"},
		"nowhere":              {"[r]\na\nb", "kept"},
		"no hosts":             {"[r]\n[g]\na r=\"{'nic': 'eth0'}\"", "kept"},
	} {
		into := struct{ NIC string }{"kept"}
		if err := loadText(t, c.hosts).Parameters("r", &into); err != nil || into.NIC != c.want {
			t.Errorf("%s: %s, %v", name, into.NIC, err)
		}
	}
}

func TestParametersDisagree(t *testing.T) {
	for hosts, want := range map[string]string{
		"[r]\na r=1\nb r=2":       "r: hosts have different parameters: a has values from hosts:2, b has values from hosts:3; set them once, under \"all: vars: r:\"",
		"[r]\na\nb r=2":           "r: hosts have different parameters: a has none, b has values from hosts:3; set them once, under \"all: vars: r:\"",
		"[r]\na r=1\nb":           "r: hosts have different parameters: a has values from hosts:2, b has none; set them once, under \"all: vars: r:\"",
		"a\nb r='[1]'\nc r='[2]'": "r: hosts have different parameters: b has values from hosts:2, c has values from hosts:3; set them once, under \"all: vars: r:\"",
	} {
		if err := loadText(t, hosts).Parameters("r", new(int)); err == nil || err.Error() != want {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
}

func TestParameterError(t *testing.T) {
	err := loadText(t, "\na r=\"{'vipp': 1}\"").Parameters("r", &struct{ VIP int }{})
	var fault *ParameterError
	if !errors.As(err, &fault) || *fault != (ParameterError{File: "hosts", Line: 2, Variable: "r", Name: "vipp", Nearest: "vip"}) {
		t.Errorf("%v", err)
	}
}

func TestParametersThatOnlySomeHostsHave(t *testing.T) {
	var said string
	inv, err := Sources{Warn: func(w string) { said = w }}.Parse("hosts", []byte("a r=1\nb"))
	if err != nil {
		t.Fatal(err)
	}
	if err := inv.Parameters("r", new(int)); err != nil || said != "hosts:1: r is not set for b, but the recipe uses this value for all its hosts [partial-parameters]" {
		t.Errorf("%v, %q", err, said)
	}
}

func TestPartOfAMappingInINI(t *testing.T) {
	inv, err := loadText(t, "a\nb\n[all:vars]\nr={'vip': 'x', 'inner': {'a': 1}}").WithExtra("r.nic=eth0 r.inner.b=2")
	if err != nil {
		t.Fatal(err)
	}
	var r struct {
		VIP, NIC string
		Inner    struct{ A, B int }
	}
	if err := inv.Parameters("r", &r); err != nil || r.VIP != "x" || r.NIC != "eth0" || r.Inner.A != 1 || r.Inner.B != 2 {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestParametersLeaveOutOmit(t *testing.T) {
	const hosts = `[r]
a
[r:vars]
r={'port': '{{ omit }}', 'ids': ['{{ omit }}', 1], 'env': {'k': '{{ omit }}', 'l': 'v'}, 'list': '{{ [omit, 2] }}', 'any': {'k': ['{{ omit }}'], 'l': '{{ omit }}'}}`
	into := struct {
		Port      int
		IDs, List []int
		Env       map[string]string
		Any       any
	}{Port: 80}
	err := loadText(t, hosts).Parameters("r", &into)
	if got := fmt.Sprint(into); err != nil || got != "{80 [1] [2] map[l:v] map[k:[]]}" {
		t.Errorf("got %s, %v", got, err)
	}
}
