package postgresql

import (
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
func (d Database) Effects(string) tasks.Effects { return effect.Manages(databases.Of(d.Name)) }

// Effects implements [tasks.Declarer].
func (r Role) Effects(string) tasks.Effects { return effect.Manages(roles.Of(r.Name)) }

// Effects implements [tasks.Declarer].
func (g Grant) Effects(string) tasks.Effects {
	e := effect.Manages(privileges.Of(g.Roles...))
	e.Reads = slices.Concat(e.Reads, roles.Of(g.Roles...), databases.Of(g.Database), databases.Of(g.Objects...))
	return e
}

// Effects implements [tasks.Declarer]. A statement may concern anything on the server.
func (Statement) Effects(string) tasks.Effects {
	return effect.Manages(databases.All(), roles.All(), privileges.All())
}
