package captured

import "testing"

func turnsOf(before, body, after string) Turns {
	source := "package p\nfunc (r *Recipe) Build(p *Play) error { " + before + "; for name, site := range r.Sites {\nresult, known := p.Result(step)\n" +
		body + "\n}\n" + after + `
}
var total int
func (r *Recipe) note(result Result) { r.broken = result.Err != nil }
func (r *Recipe) add(p *Play, name string) (step Step) { p.On(name, RoleFunc(func(h *Host) error { step = h.Task(job(name)) })); return }
func job(name string) Run { return Run{Script: sh.Cmd("job", name)} }
func count() { total++ }
`
	return Parse([]byte(source), nil).TurnsAt(3)
}

func TestIndependentTurns(t *testing.T) {
	for _, code := range [][3]string{
		{"", "if !known { return nil }", ""},
		{"", "step := r.add(p, name); step.Tags(site.Tag)", ""},
		{"", "var step Step; p.On(name, RoleFunc(func(h *Host) error { step = h.Task(job(name)); h.Do(file.Directory{Path: r.Dir}) }))", ""},
		{"", "s := p.Stage(name, r.Hosts); s.MaxFail = recipes.Hosts(0); p.StageOnce(name, r.Hosts).Required = true", ""},
		{"", "text := strings.TrimSpace(result.Stdout); text += name; site = Site{}", ""},
		{"all := map[string]Result{}", "all[name] = result", "use(all)"},
		{"var all []string", "if result.Changed { all = append(all, name) }", "use(all)"},
		{"deploy := func(name string) { r.add(p, name) }", "deploy(name)", ""},
	} {
		if got := turnsOf(code[0], code[1], code[2]); got != Independent {
			t.Errorf("%q: %d", code, got)
		}
	}
}

func TestTurnsThatMayDependOnEachOther(t *testing.T) {
	for _, code := range [][2]string{
		{"broken := false", "broken = broken || result.Err != nil; if !broken { r.add(p, name) }"},
		{"failures := 0", "if result.Err != nil { failures++ }"},
		{"var all []string", "all = append(all, name); r.add(p, strings.Join(all, ` `))"},
		{"all := map[string]bool{}", "all[name] = true; if all[site.Primary] { r.add(p, name) }"},
		{"all := map[string]bool{}; role := Role{all}", "all[name] = true; p.On(name, role)"},
		{"all := r.Done", "all[name] = true"},
		{"left := maps.Clone(r.Sites)", "delete(left, name)"},
		{"var text strings.Builder", "text.WriteString(name)"},
		{"var n int", "fmt.Sscan(result.Stdout, &n)"},
		{"var broken bool; note := func() { broken = true }", "note()"},
		{"", "r.Done[name] = true"},
		{"", "r.note(result)"},
		{"", "r.OnResult(result)"},
		{"", "count()"},
		{"", "state := r.state; state.broken = true"},
		{"", "site.Cluster.Broken = true"},
	} {
		if got := turnsOf(code[0], code[1], ""); got != MayDepend {
			t.Errorf("%q: %d", code, got)
		}
	}
}

func TestLoopsAroundALine(t *testing.T) {
	for source, want := range map[string]Turns{
		"func f(p *Play) {\np.Result(s)\nfor range all {}\n}":                                         NoLoop,
		"func f() { for range all { n++; apply(func(p *Play) error {\np.Result(s)\n}) } }":            NoLoop,
		"func f(p *Play) { for i := 0; i < n; i++ {\np.Result(s)\n} }":                                MayDepend,
		"func f(p *Play) { var n int; for range all { n++; for range others {\np.Result(s)\n} } }":    MayDepend,
		"func f(p *Play) { for range all { var n int; for range others {\np.Result(s); n++\n} } }":    MayDepend,
		"func f(p *Play) { for _, group := range all { for range group {\np.Result(s)\n} } }":         Independent,
		"func f(p *Play) { // it has been edited since it was compiled\np.Result(s)\nfor range all {": MayDepend,
	} {
		if got := Parse([]byte("package p\n"+source), nil).TurnsAt(3); got != want {
			t.Errorf("%q: %d", source, got)
		}
	}
}
