package hypervisor

import "fmt"

// TakenError reports that a port to forward is already in use.
type TakenError struct {
	Machine string
	Port    int
}

func (e *TakenError) Error() string {
	return fmt.Sprintf("cannot forward port %d of 127.0.0.1 to %s: it is in use by another program; set another ansible_port", e.Port, e.Machine)
}
