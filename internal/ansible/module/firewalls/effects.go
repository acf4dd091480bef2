package firewalls

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/ufw"
)

const (
	chains   effect.Kind = "iptables chain" // with its policy
	rules    effect.Kind = "iptables rule"
	flushes  effect.Kind = "iptables flush" // of a chain or a table
	settings effect.Kind = "ufw setting"
)

func (c chain) Effects(string) effect.Effects { return effect.Manages(chains.Of(c.place.String())) }

func (r rule) Effects(string) effect.Effects {
	e := effect.Manages(rules.Of(r.String()))
	e.Reads = append(e.Reads, flushes.Of(r.place.String(), place{Program: r.Program, Table: r.Table}.String())...)
	return e
}

// work is a command whose effects are known.
type work struct {
	command.Run
	Alters   []effect.Resource `definition:"-"`
	Finishes bool              `definition:"-"` // it ignores the request to stop, since it opens the firewall in between
}

func (w work) Plan(got string) (tasks.Change, error) {
	c, err := w.Run.Plan(got)
	for i := 0; w.Finishes && i < len(c.Steps); i++ {
		c.Steps[i].Do = sh.Subshell("trap '' HUP TERM\n" + c.Steps[i].Do)
	}
	return c, err
}

func (w work) Effects(string) effect.Effects { return effect.Effects{Alters: w.Alters} }

// flush returns the task that removes all rules. It leaves chains and policies alone.
func (p place) flush() work {
	return work{Run: command.Run{Name: strings.TrimSpace(p.String()) + " flush", Script: p.command("-F")}, Alters: flushes.Of(p.String())}
}

func ufwReset() work {
	everyRule := ufw.Rule{}.Effects("").Reads[0].Kind.All()
	alters := slices.Concat(everyRule, settings.All(), effect.Tree.Of("/etc/ufw"))
	return work{Run: command.Run{Name: "ufw reset", Script: "ufw --force reset"}, Alters: alters, Finishes: true}
}

func ufwReload() work {
	return work{Run: command.Run{Name: "ufw reload", Script: "ufw reload"}, Finishes: true}
}

// Firewall is a [ufw.Firewall] that does not wait for changes to the other settings, although they
// share its files. Saved plans identify it by the name of its type.
type Firewall ufw.Firewall

func (f Firewall) String() string { return ufw.Firewall(f).String() }

// Validate checks the settings.
func (f Firewall) Validate() error { return ufw.Firewall(f).Validate() }

// Probe prints the settings.
func (f Firewall) Probe() sh.Script { return ufw.Firewall(f).Probe() }

// Plan compares the settings.
func (f Firewall) Plan(got string) (tasks.Change, error) { return ufw.Firewall(f).Plan(got) }

// Sample implements [tasks.Sampler].
func (f Firewall) Sample() (before, after string) { return ufw.Firewall(f).Sample() }

// Effects implements [tasks.Declarer].
func (f Firewall) Effects(got string) effect.Effects {
	var m ufwSettings
	for _, one := range []ufw.Firewall{
		{Enabled: f.Enabled}, {Incoming: f.Incoming}, {Outgoing: f.Outgoing}, {Routed: f.Routed}, {Logging: f.Logging},
	} {
		if one != (ufw.Firewall{}) {
			m.own = append(m.own, settings.Of(one.String())...)
		}
	}
	m.files = ufw.Firewall(f).Effects(got).Reads
	e := effect.Manages(m.own)
	e.Reads = append(e.Reads, m.files...)
	e = effect.WithModel(e, m)
	for _, file := range m.files {
		e.Alters = append(e.Alters, effect.Tree.Of(file.Name)...)
	}
	e.Alters = append(e.Alters, effect.Path.Of("/etc/ufw/user.rules", "/etc/ufw/user6.rules")...) // they have the rules for logging
	return e
}

// anySetting has a value once a change to any setting is planned.
const anySetting = "any"

// ufwSettings is the model of a [Firewall].
type ufwSettings struct{ own, files []effect.Resource }

func (m ufwSettings) Predict(got string, s effect.State) (string, error) {
	reads := m.own
	if _, explained, _ := s.Value(effect.Resource{Kind: settings, Name: anySetting}); !explained {
		reads = slices.Concat(reads, m.files)
	}
	for _, r := range reads {
		if altered, err := s.Alters(r); altered || err != nil {
			return "", effect.ErrUnpredictable
		}
	}
	return got, nil
}

func (m ufwSettings) Apply(_ string, s effect.State) error {
	for _, r := range append(settings.Of(anySetting), m.own...) {
		s.SetValue(r, "changed")
	}
	return nil
}
