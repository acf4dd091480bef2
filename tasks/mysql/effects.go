package mysql

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// What a server holds. Servers on one host are not told apart.
const (
	databases tasks.Kind = "mysql database"
	users     tasks.Kind = "mysql user"
)

// Effects implements [tasks.Declarer].
func (d Database) Effects(string) tasks.Effects { return d.Login.manages(databases.Of(d.Name)) }

// Effects implements [tasks.Declarer].
func (u User) Effects(string) tasks.Effects { return u.Login.manages(users.Of(u.account())) }

func (l Login) manages(resources []tasks.Resource) tasks.Effects {
	return effect.OnServer(effect.Manages(resources), cmp.Or(l.Socket, l.Host))
}
