package mysql

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// What a server holds. Servers on one host are not told apart.
const (
	databases tasks.Kind = "mysql database"
	users     tasks.Kind = "mysql user"
)

// Effects implements [tasks.Declarer].
func (d Database) Effects(string) tasks.Effects { return effect.Manages(databases.Of(d.Name)) }

// Effects implements [tasks.Declarer].
func (u User) Effects(string) tasks.Effects { return effect.Manages(users.Of(u.account())) }
