package postgresql

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// What a server holds. Servers on one host are not told apart.
const (
	databases  tasks.Kind = "postgresql database"
	roles      tasks.Kind = "postgresql role"
	privileges tasks.Kind = "postgresql privileges" // by the role that has them
)

// Effects implements [tasks.Declarer].
func (d Database) Effects(string) tasks.Effects { return d.Login.manages(databases.Of(d.Name)) }

// Effects implements [tasks.Declarer].
func (r Role) Effects(string) tasks.Effects { return r.Login.manages(roles.Of(r.Name)) }

// Effects implements [tasks.Declarer].
func (g Grant) Effects(string) tasks.Effects {
	e := g.Login.manages(privileges.Of(g.Roles...))
	e.Reads = slices.Concat(e.Reads, roles.Of(g.Roles...), databases.Of(g.Database), databases.Of(g.Objects...))
	return e
}

// Effects implements [tasks.Declarer]. A statement may concern anything on the server.
func (s Statement) Effects(string) tasks.Effects {
	return s.Login.manages(databases.All(), roles.All(), privileges.All())
}

func (l Login) manages(resources ...[]tasks.Resource) tasks.Effects {
	return effect.OnServer(effect.Manages(resources...), cmp.Or(l.Host, l.Defaults["PGHOST"]))
}
