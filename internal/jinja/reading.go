package jinja

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
)

// Reading is a variable that an evaluation has read, or the part of one that it has picked.
type Reading struct {
	Name  string // as it is written, such as result.rc
	Value any    // may be [Undefined], and may have parts that are not evaluated yet

	of syntax.Expr
}

// noteReading adds the value of an expression to [Environment.Readings], if it is a variable. A part
// of one takes the place of the whole.
func (e *evaluation) noteReading(x syntax.Expr, v any, s *scope) {
	if _, internal := v.(object); internal {
		return
	}
	all := e.env.Readings
	narrow := func(whole syntax.Expr, source string) {
		if i := slices.IndexFunc(*all, func(r Reading) bool { return r.of == whole }); i >= 0 && !is[Undefined]((*all)[i].Value) {
			(*all)[i] = Reading{source, e.unbox(v), x}
		}
	}
	switch n := x.(type) {
	case *syntax.Name:
		if _, local := s.local(n.Name); !local && n.Name != "omit" && len(*all) < maxReadings {
			*all = append(*all, Reading{n.Name, e.unbox(v), x})
		}
	case *syntax.Attribute:
		narrow(n.Of, n.Source)
	case *syntax.Item:
		narrow(n.Of, n.Source)
	}
}

const maxReadings = 32
