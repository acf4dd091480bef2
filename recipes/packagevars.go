package recipes

import (
	"fmt"
	"path"
	"slices"

	"github.com/hrun-dev/hrun/internal/program/buildstate"
	"github.com/hrun-dev/hrun/recipes/internal/packagevars"
)

// growingVariables implements [program.Outline.GrowingVariables].
func (p *Play) growingVariables() (all []buildstate.Variable) {
	type user struct {
		text  sourceText
		dir   string // as in [program.Caller.Short]
		calls []packagevars.Place
	}
	var users []user
	for _, call := range p.userCalls() {
		file, line := call.Position()
		text := p.readSource(file)
		i := slices.IndexFunc(users, func(u user) bool { return u.text.pkg == text.pkg })
		if i < 0 {
			i = len(users)
			users = append(users, user{text: text, dir: path.Dir(call.Short())})
		}
		users[i].calls = append(users[i].calls, packagevars.Place{File: text.name, Line: line})
	}
	for _, u := range users {
		for _, found := range packagevars.Growing(u.text.files, u.calls) {
			place := fmt.Sprintf("%s:%d", path.Join(u.dir, found.File), found.Line)
			all = append(all, buildstate.Variable{Name: found.Variable, Place: place})
		}
	}
	return all
}
