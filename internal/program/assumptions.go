package program

// Assumptions records whether a listing has made up a fact. Nil allows none.
type Assumptions struct{ made bool }

// Make reports whether the caller may make up a fact, and records that it does.
func (a *Assumptions) Make() bool {
	if a == nil {
		return false
	}
	a.made = true
	return true
}

// Made reports whether a fact was made up.
func (a *Assumptions) Made() bool { return a != nil && a.made }
