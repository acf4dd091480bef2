package duplicate

import "strings"

// socket is a local address as ss(8) prints it, where "*" stands for both IP versions.
type socket struct{ address, port string }

// socketAt takes ADDRESS:PORT.
func socketAt(local string) socket {
	address, port, _ := strings.CutLast(local, ":")
	return socket{address, port}
}

func (s socket) String() string { return s.address + ":" + s.port }

func (s socket) isWildcard() bool {
	return s.address == "*" || s.address == "0.0.0.0" || s.address == "[::]"
}

// covers reports whether the socket can get all clients of another.
func (s socket) covers(other socket) bool {
	if s.port != other.port {
		return false
	}
	isIPv6 := strings.HasPrefix(other.address, "[")
	switch s.address {
	case "*":
		return true
	case "0.0.0.0":
		return !isIPv6 && other.address != "*"
	case "[::]":
		return isIPv6
	}
	return s.address == other.address
}
