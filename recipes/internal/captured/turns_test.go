package captured

import (
	"strings"
	"testing"
)

func turnsOf(before, body, after string) Turns {
	source := "package p\nfunc (r *Recipe) Build(p *Play) error { " + before + "; for name, site := range r.Sites {\nresult, known := p.Result(step)\n" +
		body + "\n}\n" + after + `
}
var total int
type Recipe struct { Sites map[string]Site; Names []string }
func drop(all map[string]bool, name string) { delete(all, name) }
func asRole(f func(*Host)) RoleFunc { return func(h *Host) error { f(h); return nil } }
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
		{"", "if err := p.On(name, asRole(func(h *Host) { h.Task(job(name)).Tags(site.Tag) })); err != nil { return err }", ""},
		{"", "var step Step; p.On(name, RoleFunc(func(h *Host) error { step = h.Task(job(name)); h.Do(file.Directory{Path: r.Dir}) }))", ""},
		{"", "s := p.Stage(name, r.Hosts); s.MaxFail = recipes.Hosts(0); p.StageOnce(name, r.Hosts).Required = true", ""},
		{"", "text := strings.TrimSpace(result.Stdout); text += fmt.Sprint(name, site.Port, r.Dir)", ""},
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
		{"var err error", "if err := p.On(name); err != nil { return err }; err = result.Err"},
		{"state := new(State)", "if err := json.Unmarshal([]byte(result.Stdout), state); err != nil { return err }"},
		{"left := map[string]bool{}", "drop(left, name)"},
		{"var broken bool; role := RoleFunc(func(h *Host) error { broken = true; return nil })", "p.On(name, role)"},
		{"var broken bool; role := func(h *Host) { broken = true }", "p.On(name, asRole(role))"},
		{"", "seen := r.Seen; delete(seen, name)"},
		{"", "site.Cluster.Broken.Store(true)"},
		{"", "t := turn{state: r.state}; t.state.broken = true"},
		{"", "p.On(name, asRole(r.note))"},
		{"", "if result.Changed { break }"},
		{"var all []string", "all = r.append()"},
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
	const call = "\np.Result(s)\n"
	for source, want := range map[string]Turns{
		"func f(p *Play) {@ for range all {} }":                                           NoLoop,
		"func f() { for range all { n++; apply(func(p *Play) error {@}) } }":              NoLoop,
		"func f(p *Play) { for i := 0; i < n; i++ {@} }":                                  MayDepend,
		"func f(p *Play) { var n int; for range all { n++; for range others {@} } }":      MayDepend,
		"func f(p *Play) { for range all { var n int; for range others {@ n++ } } }":      MayDepend,
		"func f(p *Play) { for _, group := range all { for range group {@} } }":           Independent,
		"func f(p *Play) { for range all {@} }; func (r *Role) On(h *Host) { r.n++ }":     MayDepend,
		"func f(p *Play) { for range all {@} }; func (r *Role) On(h *Host) { h.Do(r.t) }": Independent,
		"func f(p *Play) {@ for range all { // edited since it was compiled":              MayDepend,

		"func f(p *Play, all map[string]int) { for k := range all {@} }":                      Independent,
		"func f(p *Play) { all := make(map[string]int); for k := range all {@} }":             Independent,
		"func f(p *Play) { for k := range maps.Keys(all) {@} }":                               Independent,
		"func f(p *Play) { for k := range all() {@} }; func all() map[int]int { return m }":   Independent,
		"func f(p *Play) { for i, k := range slices.Collect(maps.Keys(all)) {@} }":            MayDepend,
		"func f(p *Play, all []string) { for i := range all {@} }":                            MayDepend,
		"func f(p *Play) { for i := range r.Names {@} }; type Recipe struct { Names []int }":  MayDepend,
		"func f(p *Play) { all := all{}; for i := range all {@} }":                            MayDepend,
		"func f(p *Play) { all := map[int]int{}; for k := range all {@} }":                    Independent,
		"func f(p *Play) { m := map[int]int{}; m = make(map[int]int); for k := range m {@} }": Independent,
		"func f(p *Play) { { m := map[int]int{} }; m := []int{}; for i := range m {@} }":      MayDepend,
		"func f(p *Play) { var m map[int]int = x.A(); m = x.B(); for k := range m {@} }":      Independent,
		"func f(p *Play) { a := b; b := a; for i := range a {@} }":                            MayDepend,
	} {
		source = strings.Replace(source, "@", call, 1)
		if got := Parse([]byte("package p\n"+source), nil).TurnsAt(3); got != want {
			t.Errorf("%q: %d", source, got)
		}
	}
}
