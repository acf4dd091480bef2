package haproxy

import (
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// nameserver answers every query on loopback, or none.
func nameserver(t *testing.T, answers bool) Nameserver {
	t.Helper()
	c, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	go func() {
		question := make([]byte, 512)
		for {
			n, from, err := c.ReadFrom(question)
			if err != nil {
				return
			}
			if answers && strings.Contains(string(question[:n]), "\x06kube-1\x04demo\x00\x00\x01\x00\x01") {
				_, _ = c.WriteTo(question[:n], from)
			}
		}
	}()
	return Nameserver{"dns", netip.MustParseAddrPort(c.LocalAddr().String())}
}

// Where no name server answers, the service would go down with the first names
// that are due: a warning says so, and the run goes on.
func TestNameserversThatDoNotAnswer(t *testing.T) {
	closed := nameserver(t, false)
	for name, c := range map[string]struct {
		servers []Nameserver
		silent  bool
	}{
		"one answers":      {[]Nameserver{closed, nameserver(t, true)}, false},
		"none answers":     {[]Nameserver{closed}, true},
		"nothing is there": {[]Nameserver{{"dns", netip.MustParseAddrPort("127.0.0.1:1")}}, true},
	} {
		a := answering{Name: "kube-1.demo", Servers: c.servers, Held: "30s"}
		r := taskstest.NewHost(t, "dash", nil).Run(a.Probe())
		change, err := a.Plan(r.Stdout)
		if r.Err() != nil || err != nil || !change.Empty() {
			t.Fatalf("%s: %v, %v, %+v", name, r.Err(), err, change)
		}
		if c.silent != strings.Contains(change.Warning, "no name server answers at "+c.servers[0].Address.String()) {
			t.Errorf("%s: warning %q", name, change.Warning)
		}
	}
}

func TestPreflightIsForNames(t *testing.T) {
	for name, c := range map[string]struct {
		proxy Proxy
		want  string
	}{
		"defaults":     {Proxy{}, "name servers of haproxy\n"},
		"no resolvers": {Proxy{NoResolvers: true}, ""},
		"addresses":    {Proxy{Servers: []Server{{Name: "a", Address: "10.0.0.1:80"}, {Name: "b", Address: "[2001:db8::1]:80"}}}, ""},
		"faulty":       {Proxy{Servers: []Server{{Name: "a", Address: "nothing"}}}, ""},
	} {
		h, err := recipestest.Host("node", c.proxy.Preflight())
		if err != nil {
			t.Fatal(err)
		}
		if got := recipestest.Outline(h); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
