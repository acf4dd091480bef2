package secret

// Hook gives hrun the set of an exported type that embeds it, without adding to that type's API.
type Hook struct{ set *Set }

// NewHook returns a hook for the set.
func NewHook(s *Set) Hook { return Hook{s} }

func (h Hook) hooked() *Set { return h.set }

// Of returns the set of a value that embeds a [Hook].
func Of(v interface{ hooked() *Set }) *Set { return v.hooked() }
