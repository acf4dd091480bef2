package inventory

import "github.com/hrun-dev/hrun/internal/value/source"

// environment is what the hosts of one inventory share.
type environment struct {
	source.Resolver

	from  Sources
	used  *usage        // shared with derived inventories
	order *ansibleOrder // for templates; nil for a standalone host
}

func newEnvironment(from Sources) *environment {
	o := source.Options{Context: from.Context, Prompt: from.Prompt, Secret: from.Secret, PlayDirs: from.PlayDirs}
	if from.VaultPasswords != nil {
		o.VaultPasswords = func() ([]string, error) {
			passwords, err := from.VaultPasswords()
			return convert[string](passwords), err
		}
	}
	return &environment{Resolver: *source.NewResolver(o), from: from, used: &usage{}}
}

// derived returns the environment of a derived inventory.
func (e *environment) derived() *environment {
	return &environment{Resolver: *e.Renewed(), from: e.from, used: e.used}
}

func (e *environment) secrets() []Password { return convert[Password](e.Secrets.All()) }

// environment returns that of the host's inventory or, for a standalone host, one with the
// zero [Sources].
func (h Host) environment() *environment {
	if h.env == nil {
		return newEnvironment(Sources{})
	}
	return h.env
}

func convert[To, From ~string](all []From) (converted []To) {
	for _, s := range all {
		converted = append(converted, To(s))
	}
	return converted
}
