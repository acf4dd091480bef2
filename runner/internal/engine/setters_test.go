package engine_test

import (
	"crypto/rand"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/recipes"
)

type state struct {
	token      string
	pointer    *string
	peers, log []string
	step       recipes.Step
}

func (s *state) read(h *recipes.Host) {
	s.step = h.Task(script("read", ""))
	h.After(s.step, func(_ *recipes.Host, r recipes.Result) error {
		s.token = r.Stdout
		*s.pointer = r.Stdout
		return nil
	})
	h.After(s.step, s.addPeer)
	h.After(s.step, func(_ *recipes.Host, r recipes.Result) error {
		s.log = append(s.log, r.Stdout)
		return nil
	})
}

func (s *state) addPeer(_ *recipes.Host, r recipes.Result) error {
	s.peers = append(s.peers, r.Stdout)
	return nil
}

func (s *state) use(h *recipes.Host) { h.Do(script("use", s.token)) }

const setLate = "a function of After has set"

func TestFieldThatAfterSets(t *testing.T) {
	for name, c := range map[string]struct {
		use     func(*state, *recipes.Host)
		refusal string
	}{
		"field":   {(*state).use, setLate},
		"pointer": {func(s *state, h *recipes.Host) { h.Do(script("use", *s.pointer)) }, setLate},
		"list":    {func(s *state, h *recipes.Host) { h.Do(script("use", fmt.Sprint(s.peers))) }, setLate},
		"condition": {func(s *state, h *recipes.Host) {
			if s.token == "" {
				s.use(h)
			}
		}, setLate},
		"read in After": {func(s *state, h *recipes.Host) {
			h.After(s.step, func(h *recipes.Host, _ recipes.Result) error { s.use(h); return nil })
		}, ""},
		"random": {func(_ *state, h *recipes.Host) { h.Do(script("use", rand.Text())) }, ""},
		"clock":  {func(_ *state, h *recipes.Host) { h.Do(script("use", time.Now().Format(time.DateTime))) }, ""},
	} {
		for _, kept := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", kept between builds: ", kept), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					var s *state
					l := newLab(t, func(p *recipes.Play) {
						if s == nil || !kept {
							s = &state{pointer: new("")}
						}
						time.Sleep(time.Second) // fewer builds then confirm a difference
						own := s
						stage(p, "first", own.read)
						stage(p, "second", func(h *recipes.Host) { c.use(own, h) })
					})
					l.world.Outputs("a", "command read", "abc")
					l.world.Then("a", "command read", func() { time.Sleep(100 * time.Second) })
					l.expect(c.refusal)
					if kept && len(s.log) != 1 {
						t.Errorf("the program has collected %q", s.log)
					}
				})
			})
		}
	}
}

type versioned struct{ version string }

func (v versioned) On(h *recipes.Host) error {
	h.Do(script("use", v.version))
	return nil
}

func TestLocalVariableThatAfterSets(t *testing.T) {
	for inAfter, refusal := range map[bool]string{true: "", false: setLate} {
		synctest.Test(t, func(t *testing.T) {
			l := newLab(t, func(p *recipes.Play) {
				time.Sleep(time.Second)
				version := "none"
				keep := func(_ *recipes.Host, r recipes.Result) error { version = r.Stdout; return nil }
				stage(p, "first", func(h *recipes.Host) { h.After(h.Task(script("read", "")), keep) })
				if !inAfter {
					p.Stage("second", p.Inventory.Hosts(), versioned{version})
					return
				}
				stage(p, "second", func(h *recipes.Host) {
					h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error { return versioned{version}.On(h) })
				})
			})
			l.world.Outputs("a", "command read", "abc")
			l.expect(refusal)
		})
	}
}

func TestFieldThatIsReadAfterAResult(t *testing.T) {
	for kept, refusal := range map[bool]string{true: "", false: setLate} {
		synctest.Test(t, func(t *testing.T) {
			var s *state
			l := newLab(t, func(p *recipes.Play) {
				if s == nil || !kept {
					s = &state{pointer: new("")}
				}
				time.Sleep(time.Second)
				stage(p, "first", s.read)
				if _, known := p.Result(s.step); known {
					stage(p, "second", s.use)
				}
			})
			l.world.Outputs("a", "command read", "abc")
			l.expect(refusal)
		})
	}
}

func TestFieldThatSavesALaterBuildTheQuestion(t *testing.T) {
	s := &state{pointer: new("")}
	l := newLab(t, func(p *recipes.Play) {
		stage(p, "only", func(h *recipes.Host) {
			if s.token != "" {
				s.use(h)
				return
			}
			s.read(h)
			h.After(s.step, func(h *recipes.Host, _ recipes.Result) error { s.use(h); return nil })
		})
	})
	l.world.Outputs("a", "command read", "abc")
	l.expect("")
}
