package scope

import (
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/reuse"
	"github.com/hrun-dev/hrun/internal/value/decode"
)

// BindShared is like [Scope.Bind], and warns if the host thereby keeps a value of another; see [reuse.Decodings].
func (s *Scope) BindShared(caller program.Caller, fields []decode.FlatField) error {
	if s.Walk != nil { // each host has its own build
		return s.Bind(fields)
	}
	p := program.PlayOf(s.host)
	targets := make([]reuse.Field, len(fields))
	for i, f := range fields {
		targets[i] = reuse.Field{Name: f.Name, Value: f.Value}
	}
	inherited, end := reuse.DecodingsOf(p.Context()).Begin(reuse.Site{Caller: caller}, s.host.Name, targets)
	err := s.Bind(fields)
	end()
	if err != nil || s.Incomplete || !program.BuildOf(p.Context()).Selects(s.host.Name) {
		return err
	}
	for _, i := range inherited {
		if b, _ := s.bindingOf(fields[i.Index]); b != nil && b.keepsDefault {
			p.Warn("%s", reuse.InheritedWarning(caller, b.field.Name))
		}
	}
	return nil
}
