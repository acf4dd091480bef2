package flags

// Login is what the command line says about logins, without passwords and keys. What it leaves out is zero.
type Login struct {
	User                     string
	Become                   bool
	BecomeMethod, BecomeUser string
	Forks                    int
	Timeout                  int // in seconds
}

// Given returns the values of the flags.
func (f *Connection) Given() Login {
	return Login{User: f.user, Become: f.become, BecomeMethod: f.becomeMethod, BecomeUser: f.becomeUser, Forks: int(f.forks), Timeout: int(f.timeout)}
}
