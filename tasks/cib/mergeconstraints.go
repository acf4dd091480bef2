package cib

func (m *merger) colocation(c Colocation) error {
	n, err := m.object("constraints", "rsc_colocation", c.ID)
	if err != nil {
		return err
	}
	n.become([]attribute{{"score", c.score()}, {"rsc", c.Resource}, {"with-rsc", c.With}}, "id")
	return nil
}

func (c Colocation) score() string {
	n, ok := parseScore(c.Score)
	if !ok { // empty, since Validate rejects anything else
		n = infinity
	}
	return formatScore(n)
}

func (m *merger) order(o Order) error {
	n, err := m.object("constraints", "rsc_order", o.ID)
	if err != nil {
		return err
	}
	wanted := []attribute{{"first", o.First}, {"then", o.Then}}
	if n.value("kind")+n.value("score") == "" && len(n.elements("")) == 0 && n.value("first") != "" && kindOf(n) == o.kind() {
		n.become(wanted, "id") // the default kind; a score is deprecated, and is replaced below
		return nil
	}
	n.become(append([]attribute{{"kind", string(o.kind())}}, wanted...), "id")
	return nil
}

func (m *merger) location(l Location) error {
	n, err := m.object("constraints", "rsc_location", l.ID)
	if err != nil {
		return err
	}
	score, _ := parseScore(l.Score)
	if l.Attribute == "" {
		n.become([]attribute{{"score", formatScore(score)}, {"rsc", l.Resource}, {"node", l.Node}}, "id")
		return nil
	}
	rule := m.part(n, "rule")
	expression := m.part(rule, "expression")
	expression.become([]attribute{{"attribute", l.Attribute}, {"operation", "eq"}, {"value", l.Value}}, "id")
	rule.become([]attribute{{"score", formatScore(score)}}, "id")
	rule.add(expression)
	n.become([]attribute{{"rsc", l.Resource}}, "id")
	n.add(rule)
	return nil
}

// part returns the first child with the name and an id of its own, or a new element
// that the caller has to add.
func (m *merger) part(parent *node, name string) *node {
	for _, n := range parent.elements(name) {
		if n.value("id") != "" {
			return n
		}
	}
	n := &node{name: name}
	m.name(n, parent.value("id")+"-"+name)
	return n
}

func (o Order) kind() Kind {
	if o.Kind == "" {
		return Mandatory
	}
	return o.Kind
}

// kindOf returns an order's kind. Older CIBs use the score instead: 0 is
// optional, and any other or none is mandatory.
func kindOf(n *node) Kind {
	if k, ok := n.get("kind"); ok {
		return Kind(k)
	}
	if s, ok := parseScore(n.value("score")); ok && s == 0 {
		return Optional
	}
	return Mandatory
}

// become sets the wanted attributes and removes all others except kept.
func (n *node) become(wanted []attribute, kept ...string) {
	for _, a := range wanted {
		kept = append(kept, a.name)
		if live, ok := n.get(a.name); !ok || !same(a.name, live, a.value) {
			n.set(a.name, a.value)
		}
	}
	n.strip(kept)
}
