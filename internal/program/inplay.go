package program

// InPlay, embedded in a host under an unexported name, lets only hrun's own packages find the
// host's play.
type InPlay[P any] struct{ play *P }

// NewInPlay returns an InPlay that follows a host's own field.
func NewInPlay[P any](play *P) InPlay[P] { return InPlay[P]{play} }

func (in InPlay[P]) playOf() (play P) {
	if in.play != nil {
		play = *in.play
	}
	return play
}

// PlayOf returns the play that a host belongs to, or nil if there is none.
func PlayOf[P any](host interface{ playOf() P }) P { return host.playOf() }
