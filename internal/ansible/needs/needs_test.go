package needs

import (
	"encoding/json"
	"strings"
	"testing"
)

func text(t *Table) string {
	return t.Text(func(hosts []string) string { return strings.Join(hosts, "+") })
}

func TestEachNeedIsListedOnce(t *testing.T) {
	const galaxy = "ansible-galaxy collection install "
	table := New()
	for range 2 {
		table.Add(Use{Plugin: Plugin{Kind: "role", Name: "web"}, Collection: "e.f", Install: galaxy + "-r requirements.yml"})
		table.Add(Use{Plugin: Plugin{Kind: "module", Name: "z"}, Collection: "c.d", Install: galaxy + "c.d", Core: true, Python: true})
		table.Add(Use{Plugin: Plugin{Kind: "filter", Name: "y"}, Collection: "c.d", Install: galaxy + "c.d", Core: true})
		table.Add(Use{Plugin: Plugin{Kind: "lookup", Name: "x"}, Collection: "a.b", Install: galaxy + "a.b", Core: true})
		table.AddUnreachable("w1", "winrm")
		table.AddUnreachable("w2", "winrm")
		table.AddGap("site.yml:3", "include_tasks {{ hook }}")
		table.AddGap("site.yml:4", "include_tasks {{ hook }}")
	}
	const want = `needs         installed  Python on hosts  for
ansible-core  no                          the modules and plugins below
a.b           no         no               x (lookup)
c.d           no         yes              y (filter), z
e.f           no         no               web (role)

Hosts that hrun cannot reach:
  w1+w2: winrm

Not followed, so these may need more:
  site.yml:3: include_tasks {{ hook }} (and 1 more)

To install what is missing:
  pipx install ansible-core
  ansible-galaxy collection install -r requirements.yml
  ansible-galaxy collection install c.d a.b
Then check again, for what the roles need.
`
	if got := text(table); got != want {
		t.Errorf("got:\n%s", got)
	}
}

func TestConclusion(t *testing.T) {
	for want, fill := range map[string]func(*Table){
		"Nothing is needed":        func(*Table) {},
		"For the rest":             func(t *Table) { t.AddGap("a", "b") },
		"The control node has all": func(t *Table) { t.Add(Use{Collection: Own, Installed: true}) },
		"Correct the names":        func(t *Table) { t.Add(Use{Plugin: Plugin{Absent: true}, Collection: "a.b", Installed: true}) },
		"only ansible-core knows":  func(t *Table) { t.Add(Use{Collection: Unknown, Core: true}) },
	} {
		table := New()
		fill(table)
		if got := text(table); !strings.Contains(got, want) {
			t.Errorf("no %q in:\n%s", want, got)
		}
	}
}

func TestEmptyListsAreNotNull(t *testing.T) {
	got, err := json.Marshal(New())
	const want = `{"ansible_core":{"needed":false,"installed":false},"python_on_hosts":false,"collections":[],` +
		`"missing_roles":[],"unreachable":[],"not_followed":[],"install":[]}`
	if string(got) != want {
		t.Errorf("got %s, %v", got, err)
	}
}
