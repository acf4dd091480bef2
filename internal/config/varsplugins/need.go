package varsplugins

import (
	"context"
	"os"
	"slices"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Need says what a command uses variables for, and so whether it can do without a plugin.
type Need int

// The needs.
const (
	ForTasks   Need = iota // any value may decide what happens to a host
	ForLogins              // it only logs in
	ForLists               // it contacts no host
	ForReading             // it needs the installed plugins, but runs no task that uses their values
)

type needKey struct{}

// WithNeed returns the context in which a command loads its inventory.
func WithNeed(ctx context.Context, n Need) context.Context {
	return context.WithValue(ctx, needKey{}, n)
}

// NeedOf returns the need of a context, which may be nil. The default is [ForTasks].
func NeedOf(ctx context.Context) Need {
	if ctx == nil {
		return ForTasks
	}
	n, _ := ctx.Value(needKey{}).(Need)
	return n
}

var loginVariable = lazyregexp.New(`\bansible_(?:ssh_\w+|host|port|user|connection|become|become_user)\b`)

// Dispensable reports whether the command goes on if the plugins give no answer.
func (s *Session) Dispensable() bool {
	if s.Need != ForLogins {
		return s.Need == ForLists
	}
	_, missing := s.Python.Core()
	return missing != nil && !slices.ContainsFunc(s.Plugins, s.setsLogin)
}

// setsLogin reports whether a plugin's code names a variable that decides where a command runs, or as whom.
func (s *Session) setsLogin(p Plugin) bool {
	source, _ := os.ReadFile(p.File) // only ansible-core finds those of collections
	return !p.IsIgnored(s.Settings) && loginVariable().Match(source)
}

// builtinOnly returns the answers of a project without plugins.
func (s *Session) builtinOnly() []Answer {
	if slices.ContainsFunc(s.Settings.EnabledVarsPlugins(), ansiblecfg.IsHostGroupVars) {
		return []Answer{{Builtin: true}}
	}
	return nil
}
