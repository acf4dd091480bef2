package recipes_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// shop has a parameter for each way in which a value can shape a play.
type shop struct {
	Name                        string `hrun:"required"`
	Group, Once, Local, Machine string
	Before, Fact, Collect       bool
	Serial                      int
}

func (s shop) Build(p *recipes.Play) error {
	hosts, err := p.Inventory.Group(s.Group)
	if err != nil {
		return err
	}
	has := func(name string) recipes.Role {
		return recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(file.Directory{Path: "/" + name})
			return nil
		})
	}
	if s.Before {
		p.Stage("before", hosts, has(s.Name))
	}
	var seen []string
	web := p.Stage("web", hosts, has(s.Name), recipes.RoleFunc(func(h *recipes.Host) error {
		seen = append(seen, h.Name)
		if s.Fact {
			h.Fact("colour", "true")
		}
		if s.Name == "only-"+h.Name || !strings.HasPrefix(s.Name, "only-") {
			return nil
		}
		return fmt.Errorf("%s is for another host", s.Name)
	}))
	if s.Serial > 0 {
		web.Serial = recipes.Batches{recipes.Hosts(s.Serial)}
	}
	if s.Collect {
		p.Stage("peers", hosts, has(strings.Join(seen, "+")))
	}
	if s.Once != "" {
		p.StageOnce("once", hosts, has(s.Once))
	}
	if s.Local != "" {
		p.Stage("local", []inventory.Host{recipes.ControlNode(p.Inventory)}, has(s.Local))
	}
	if made, ok := p.Inventory.Host(s.Machine); ok {
		p.Stage("machines", hosts[:1], has("machine")).Creates = []inventory.Host{made}
	}
	return nil
}

// site has a cluster among its fields.
type site struct{ Cluster cluster }

func (s site) Build(p *recipes.Play) error {
	return shop{Name: "vip-" + s.Cluster.VIP, Group: "web"}.Build(p)
}

type cluster struct{ VIP string }

func (cluster) Build(*recipes.Play) error { return nil }
func (cluster) ParameterGroups() []string { return []string{"web"} }

func perHost[R recipes.Recipe](t *testing.T, defaults R, vars, limit string) string {
	text := "[web:children]\nprod\nstaging\n[prod]\np\n[staging]\ns\n[db]\nd\n"
	for assignment := range strings.SplitSeq(vars, "; ") {
		group, value, _ := strings.Cut(assignment, " ")
		text += "[" + group + ":vars]\nshop=" + value + "\n"
	}
	inv, err := inventory.Parse("hosts", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	r, err := recipes.PerHost(inv, "shop", limit, func(inv *inventory.Inventory) (recipes.Recipe, error) {
		made := defaults
		err := inv.Parameters("shop", &made)
		return made, err
	})
	if err != nil {
		return err.Error()
	}
	play, err := recipes.BuildKnowing(nil, inv, nil, r)
	if err != nil {
		return err.Error()
	}
	var said []string
	for _, s := range play.Stages {
		line := s.Name + ":"
		for _, h := range s.Hosts {
			for _, w := range h.Work {
				line += " " + h.Name + w.Task.(file.Directory).Path
			}
		}
		said = append(said, line)
	}
	for _, n := range play.Needs() {
		said = append(said, n.String())
	}
	return "[" + strings.Join(append(said, play.Warnings...), "; ") + "]"
}

func TestPerHost(t *testing.T) {
	const a = "all {'name': 'a'}; "
	for name, c := range map[string]struct{ vars, limit, want string }{
		"override":                 {a + "staging {'name': 'b'}", "", "[web: p/a s/b]"},
		"limit":                    {a + "staging {'name': 'b'}", "p", "[web: p/a]"},
		"template":                 {"all {'name': '{{ inventory_hostname }}'}", "", "[web: p/p s/s]"},
		"value of other hosts":     {a + "db {'name': 'b', 'before': True}", "", "[web: p/a s/a]"},
		"others need no value":     {"web {'name': 'a'}", "", "[web: p/a s/a]"},
		"required":                 {"staging {'name': 'b'}", "", "(for p (group prod) with no value)"},
		"required outside limit":   {"staging {'name': 'b'}", "s", "[web: s/b]"},
		"required inside limit":    {"staging {'name': 'b'}", "p", `parameter "name": it is required`},
		"incomplete for others":    {"all {}; web {'name': 'a'}", "", "[web: p/a s/a; d (group db) with the value from hosts:11 gets no tasks"},
		"typo":                     {a + "db {'nmae': 'b'}", "", `unknown parameter "nmae"`},
		"stage of one group":       {a + "staging {'name': 'b', 'before': True}", "", "[before: s/b; web: p/a s/b]"},
		"other batches":            {a + "staging {'name': 'b', 'serial': 1}", "", "[web: p/a; web: s/b]"},
		"facts of one group":       {a + "staging {'name': 'b', 'fact': True}", "", "[web: p/a s/b; colour of s]"},
		"errors of other hosts":    {a + "staging {'name': 'only-s'}", "", "[web: p/a s/only-s]"},
		"own errors":               {a + "staging {'name': 'only-p'}", "", "stage web: host s: only-p is for another host"},
		"roles that collect":       {a + "staging {'name': 'b', 'collect': True}", "", "[web: p/a s/b; peers: s/p+s]"},
		"once, with the same work": {"all {'name': 'a', 'once': 'x'}; staging {'name': 'b', 'once': 'x'}", "", "[web: p/a s/b; once: p/x s/x]"},
		"once, with other work":    {"all {'name': 'a', 'once': 'x'}; staging {'name': 'a', 'once': 'y'}", "", "once for all its hosts, so it needs one value of shop, but there are p (group prod) with the value from hosts:11 and s (group staging)"},
		"once, within a limit":     {"all {'name': 'a', 'once': 'x'}; staging {'name': 'a', 'once': 'y'}", "s", "[web: s/a; once: s/y]"},
		"control node":             {"prod {'name': 'a', 'local': 'x'}; staging {'name': 'b', 'local': 'x'}", "", "[web: p/a s/b; local: localhost/x]"},
		"control node, disputed":   {"prod {'name': 'a', 'local': 'x'}; staging {'name': 'b', 'local': 'y'}", "", "localhost works for all hosts, so it needs one value"},
		"created hosts":            {"web {'name': 'a', 'machine': 'd'}; db {'name': 'b'}", "", "stage machines creates d, so it needs one value"},
	} {
		if got := perHost(t, shop{Group: "web"}, c.vars, c.limit); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s\nwant %s", name, got, c.want)
		}
	}
}

func TestPerHostWhereParametersChooseTheHosts(t *testing.T) {
	for vars, want := range map[string]string{
		"db {'group': 'db'}":       "shop is not set for p, which the recipe would configure with its defaults",
		"staging {'group': 'all'}": "[web: p/a s/a; shop is not set for d, and the recipe's defaults give them no tasks",
	} {
		if got := perHost(t, shop{Name: "a", Group: "web"}, vars, ""); !strings.Contains(got, want) {
			t.Errorf("%s: %s\nwant %s", vars, got, want)
		}
	}
}

func TestUniform(t *testing.T) {
	for want, got := range map[string]string{
		"[]": perHost(t, cluster{}, "web {'vip': 'a'}", "d"),
		"s (group staging) has values from hosts:11, p (group prod) has none": perHost(t, cluster{}, "staging {'vip': 'a'}", "s"),
		"d (group db) has values from hosts:11, p (group prod, web) has none": perHost(t, cluster{}, "db {'vip': 'a'}", ""),
		"hosts have different parameters":                                     perHost(t, site{}, "all {}; staging {'cluster': {'vip': 'a'}}", "p"),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%s\nwant %s", got, want)
		}
	}
}

func TestLimitOnHostsWithoutValue(t *testing.T) {
	const staging = "staging {'cluster': {'vip': 'a'}}"
	defaults := shop{Name: "a", Group: "web"}
	for _, c := range []struct{ got, want string }{
		{perHost(t, site{}, staging, "p"), "shop is not set for p, which would get the parameters of other hosts"},
		{perHost(t, site{}, staging, ""), "shop is not set for p"},
		{perHost(t, site{}, staging, "s"), "s/vip-a"},
		{perHost(t, site{}, "web {'cluster': {'vip': 'a'}}", ""), "[web: p/vip-a s/vip-a]"},
		{perHost(t, defaults, "db {'group': 'db'}", "p"), "shop is not set for p, which the recipe would configure with its defaults"},
		{perHost(t, defaults, "staging {'name': 'b'}", "p"), "[web: p/a]"},
		{perHost(t, defaults, "staging {'nmae': 'b'}", "p"), "[web: p/a]"},
	} {
		if !strings.Contains(c.got, c.want) {
			t.Errorf("%s\nwant %s", c.got, c.want)
		}
	}
}
