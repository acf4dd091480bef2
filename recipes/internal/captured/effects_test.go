package captured_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

func TestEffects(t *testing.T) {
	collects, once := captured.Effects{Collects: true}, captured.Effects{Collects: true, Once: true, OnceIn: "S"}
	read := captured.Effects{Collects: true, Field: "v"}
	for _, c := range []struct {
		after, build, sibling string
		want                  captured.Effects
	}{
		{after: `h.Do(&T{s.v}); install(h)`, want: captured.Effects{None: true}},
		{after: `t := T{}; t.v = 1; _ = t`, want: captured.Effects{None: true}},
		{after: `local = r.Stdout`, build: `var local string`},
		{after: `local = r.Stdout`, build: `var local string; s.out = &local; _ = local`},
		{after: `v = false`, build: `v := true; if !v { use() }`, want: captured.Effects{Field: "v"}},
		{after: `v = r.Stdout; s.n++`, build: `v := "none"; use(v)`, want: captured.Effects{Collects: true}},
		{after: `v.WriteString(r.Stdout)`, build: `var v B; use(v.String())`, want: read},
		{after: `return v.parse(r.Stdout)`, build: `v := &C{}; use(v.port)`, want: captured.Effects{Field: "v"}},
		{after: `if v.add(r) { install(h) }`, build: `v := &C{}`},
		{after: `v.install(h, r); h.Do(v.task())`, build: `v := C{}; use(v)`, want: captured.Effects{None: true}},
		{after: `v[h.Name] = r`, build: `v := M{}; use(role{v})`, want: read},
		{after: `v[h.Name] = r`, build: `v := M{}; s.out = v`, want: collects},
		{after: `err = parse(r); s.out[h.Name] = r`, build: `s.out = M{}; err := load(); use(err)`, want: collects},
		{after: `v.add(r)`, build: `v := s.out; use(v)`, want: collects},
		{after: `log.Print(r); install(h)`},
		{after: `s.record(h.Name, r)`, want: collects},
		{after: `s.v++`, want: once},
		{after: `s.v <- r`, want: once},
		{after: `v = r.Stdout`, build: `use(v)`, want: read},
		{after: `*v = r.Stdout`, build: `use(*v)`, want: read},
		{after: `return parse(r, &s.v)`, build: `use(s.v)`, want: read},
		{after: `s.v[h.Name] = r`, build: `s.v = M{}; use(s.v["a"])`, want: read},
		{after: `s.v[h.Name] = r`, build: `s.v = M{}; fill(s.v)`, want: collects},
		{after: `s.v[h.Name] = r`, build: `clear(s.v); h.Debug("", len(s.v))`, want: collects},
		{after: `s.v = r`, sibling: `func main() { print(s.v) }`, want: collects},
		{after: `s.v = r`, sibling: `func (o *O) On(h *Host) { use(o.v) }`, want: read},
		{after: `s.v = r`, build: `use(s.text())`, sibling: `func (s *S) text() T { return s.v }`, want: read},
		{after: `s.V = r`, build: `files.Render(text, s)`, want: captured.Effects{Collects: true, Field: "V"}},
		{after: `s.report.v = r`, build: `s.report = &R{}; use(s.v)`, want: collects},
		{after: `s.v = append(s.v, r)`, build: `if s.v != nil { s.v = s.v[:0] }`, want: once},
		{after: `s.v = append(s.v, r)`, build: `s.v = nil; use(s.v)`, want: read},
		{after: `s.v = append(s.v, r)`, build: `use(s.v)`, want: captured.Effects{Collects: true, OnceIn: "S", Field: "v"}},
	} {
		source := "package p; func (s *S) Build(p *Play) { " + c.build + "; h.After(step, func(h *Host, r Result) {" + c.after + "}) }"
		siblings := func() [][]byte { return [][]byte{[]byte("package p; " + c.sibling)} }
		got, found := captured.Parse([]byte(source), siblings).Functions()[1]
		if !found || got.Effects != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestKeepsRandom(t *testing.T) {
	for body, want := range map[string]bool{
		`s.token = rand.Text(); h.Do(send(s.token))`:                    true,
		`id := rand.Text(); s.ids[h.Name] = "id-" + id; h.Do(send(id))`: true,
		`s.out[h.Name] = r.Stdout; id := rand.Text(); h.Do(send(id))`:   false,
		`s.out[h.Name] = parse(r.Stdout); s.at = time.Now()`:            false,
		`data, err := os.ReadFile(path); s.old = data`:                  false,
	} {
		source := "package p; func (s *S) Build(p *Play) { h.After(step, func(h *Host, r Result) error {" + body + "}) }"
		got := captured.Parse([]byte(source), func() [][]byte { return nil }).Functions()[1]
		if got.KeepsRandom != want {
			t.Errorf("%s: got %t", body, got.KeepsRandom)
		}
	}
}

func TestKeepsNothing(t *testing.T) {
	const helpers = `
func (s *S) mark(h *Host, r Result) error { row := s.rows[h.Name]; row.Up = true }
func (s *S) counted(r Result) Task { s.seen[r.Stdout] = true; return task }
func install(h *Host, v V) { if len(v.Name) > 0 { h.Do(v.Task()); install(h, v.Next) } }
func restore(h *Host) error { h.Do(task) }`
	for body, want := range map[string]bool{
		`if r.Changed { h.Do(task) }`:                                  true,
		`h.Task(s.library.Task(r.Stdout)).Notify(reload)`:              true,
		`return fmt.Errorf("%s", r.Stdout)`:                            true,
		`s.healthy[h.Name] = true`:                                     false,
		`up = true`:                                                    false,
		`slog.Error(r.Err.Error())`:                                    false,
		`return errors.New(r.Err.Error())`:                             true,
		`log.Print(r.Stdout)`:                                          false,
		`h.Do(task); return s.store.Save(h.Name, r)`:                   false,
		`row := s.rows[h.Name]; row.Status = r.Stdout`:                 false,
		`row := s.rows[h.Name]; return row.Take(r.Stdout)`:             false,
		`h.Do(s.counted(r))`:                                           false,
		`out := s.out; return json.Unmarshal([]byte(r.Stdout), &out)`:  false,
		`return s.mark(h, r)`:                                          false,
		`return json.Unmarshal([]byte(r.Stdout), s.out)`:               false,
		`h.After(next, func(h *Host, r Result) error { up = true })`:   false,
		`var v V; json.Unmarshal([]byte(r.Stdout), &v); install(h, v)`: true,
		`h.Try(func(h *Host) error { h.Do(task) }).Rescue(restore)`:    true,
	} {
		source := "package p; func (s *S) Build(p *Play) { up := false; h.After(step, func(h *Host, r Result) error {" + body + "}) }" + helpers
		got := captured.Parse([]byte(source), func() [][]byte { return nil }).Functions()[1]
		if got.KeepsNothing != want {
			t.Errorf("%s: got %t", body, got.KeepsNothing)
		}
	}
}

func TestPlain(t *testing.T) {
	const helpers = `
func (s *S) On(h *Host) error { h.Do(task) }
func install(h *Host) { h.Do(task) }
func migrate(target *Host) error { target.Task(task).IfChanged(target.Task(other)) }`
	for body, want := range map[string]bool{
		`if r.Changed { h.Task(task).Notify(reload) }`: true,
		`install(h)`: true,
		`s.version = r.Stdout; log.Print(r); h.Do(task)`:                      true,
		`a := h.Task(task); library.Follow(a)`:                                false,
		`h.After(h.Task(task), func(h *Host, r Result) error { install(h) })`: true,
		`s := h.Task(task); h.Task(other).IfChanged(s)`:                       false,
		`return migrate(h)`: false,
		`h.Try(func(h *Host) error { h.Do(task) }).Rescue(migrate)`: false,
		`h.After(next, s.then)`:                      false,
		`return role.On(h)`:                          false,
		`playbook.Task(h, text)`:                     false,
		`library.Chain(h.Task(task), h.Task(other))`: false,
	} {
		source := "package p; func (s *S) Build(p *Play) {\nh.After(step, func(h *Host, r Result) error {\n" + body + "}) }" + helpers
		got := captured.Parse([]byte(source), func() [][]byte { return nil }).Functions()[2]
		if got.Plain != want {
			t.Errorf("%s: got %t", body, got.Plain)
		}
	}
}

func TestHostMayBeKept(t *testing.T) {
	const helpers = `
type S struct{ host *recipes.Host; target inventory.Host }
func (s *S) send() { s.host.Do(task) }
func (s *S) note(r Result) { s.seen[s.target.Name] = r }
func deliver(c *lib.Client) { c.Send() }`
	for _, c := range []struct {
		build, on, after string
		kept             bool
	}{
		{``, "h", `s.send()`, true},
		{``, "h", `s.host.Do(task)`, true},
		{`c := lib.Client{Host: h}`, "h", `c.Send()`, true},
		{`var c = lib.New(h)`, "h", `deliver(&c)`, true},
		{`same := h`, "h", `same.Do(task)`, true},
		{`tagged := h.Tag("app")`, "h", `tagged.Do(task)`, true},
		{`c := C{do: h.Do}`, "h", `c.do(task)`, true},
		{`c := C{run: func() { h.Do(task) }}`, "h", `c.run()`, true},
		{`for _, c := range lib.All(h) {}`, "h", `c.Send()`, true},
		{``, "embedding", `embedding.Do(task)`, true},
		{``, "h", `s.note(r)`, false},
		{`c := lib.New(h.Name)`, "h", `c.Send()`, false},
		{`s.port = vars.Get(h)`, "h", `s.db.Insert(r)`, false},
		{`port := vars.Get(h)`, "h", `log.Print(port)`, false},
	} {
		source := "package p; func (s *S) On(h *Host) { " + c.build + "; " + c.on + ".After(step, func(_ *Host, r Result) {" + c.after + "}) }" + helpers
		got := captured.Parse([]byte(source), func() [][]byte { return nil }).Functions()[1]
		if got.MayKeepHost != c.kept {
			t.Errorf("%+v: got %t", c, got.MayKeepHost)
		}
	}
}

func TestHostMayHaveAnAlias(t *testing.T) {
	for body, idle := range map[string]bool{"host.Do(task)": false, "log.Print(r)": true} {
		source := "package p; func role(h H) { h.After(step, func(host H, r Result) {" + body + "}) }"
		if got := captured.Parse([]byte(source), func() [][]byte { return nil }).Functions()[1]; got.Idle != idle {
			t.Errorf("%s: got %+v", body, got)
		}
	}
}
