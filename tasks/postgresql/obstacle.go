package postgresql

// obstacle is a state of the server that a task cannot correct. Plan returns it only if there
// is no other error, together with the rest of the change.
type obstacle struct{ text, hint string }

func (o obstacle) Error() string { return o.text }
func (o obstacle) Hint() string  { return o.hint }

// Obstacle lets callers outside tasks recognize the error.
func (obstacle) Obstacle() {}
