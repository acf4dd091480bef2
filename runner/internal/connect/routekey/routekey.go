// Package routekey defines the key of an SSH route. Programs treat it as opaque, and pass it on if they wrap a
// dialer. So hrun can read from it the user and the port that ssh_config has chosen.
package routekey

import "fmt"

const format = "ssh %q %d %q"

// New returns the key of a login at the end of some hops.
func New(user string, port int, hops string) string { return fmt.Sprintf(format, user, port, hops) }

// Login returns the user and the port in a key, or zero values if it is not from [New].
func Login(key string) (user string, port int) {
	_, err := fmt.Sscanf(key, format, &user, &port, new(string))
	if err != nil {
		return "", 0
	}
	return user, port
}
