package program

// Login says that the scripts of a step get what a new login would give them, such as the host's
// umask, in place of hrun's own settings.
type Login struct{}

// SetLogin gives a step a login.
func SetLogin(s *Step, l *Login) { s.login = l }

// LoginOf returns the login of a step, or nil. It is not a field, because programs can reach those.
func LoginOf(s *Step) *Login {
	if s == nil {
		return nil
	}
	return s.login
}
