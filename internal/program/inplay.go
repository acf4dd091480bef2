package program

import "cmp"

// InPlay, embedded in a host under an unexported name, lets only hrun's own packages find the
// host's play, say which line its work is from, and say that its update is unfinished.
type InPlay[P any] struct {
	play    *P
	from    Caller // see [AddFrom]
	outages []Outage
}

// NewInPlay returns an InPlay that follows a host's own field.
func NewInPlay[P any](play *P) InPlay[P] { return InPlay[P]{play: play} }

func (in InPlay[P]) playOf() (play P) {
	if in.play != nil {
		play = *in.play
	}
	return play
}

// PlayOf returns the play that a host belongs to, or nil if there is none.
func PlayOf[P any](host interface{ playOf() P }) P { return host.playOf() }

func (in *InPlay[P]) addedFrom() *Caller { return &in.from }

type attributed interface{ addedFrom() *Caller }

// AddFrom gives a place to all the work that a host gets until done is called. Zero leaves each its own.
func AddFrom(host attributed, place Caller) (done func()) {
	from := host.addedFrom()
	outer := *from
	*from = place
	return func() { *from = outer }
}

// PlaceFor returns the place for work that a host gets from a caller.
func PlaceFor(host attributed, caller Caller) Caller { return cmp.Or(*host.addedFrom(), caller) }

func (in *InPlay[P]) addedOutages() *[]Outage { return &in.outages }

type updated interface{ addedOutages() *[]Outage }

// AddOutage adds to [Part.Outages], for the rolling update of a host's stage.
func AddOutage(host updated, o Outage) {
	*host.addedOutages() = append(*host.addedOutages(), o)
}

// OutagesOf returns those from [AddOutage].
func OutagesOf(host updated) []Outage { return *host.addedOutages() }
