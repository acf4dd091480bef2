package sshx

import "context"

// BastionUsers is how many callers wait for the bastion or go through it.
func BastionUsers(d *Dialer, bastion string) int {
	d.bastions.mu.Lock()
	defer d.bastions.mu.Unlock()
	if b := d.bastions.open[bastion]; b != nil {
		return b.users
	}
	return 0
}

// HandshakesAfter is how many handshakes an sshd gets at once after it has turned
// away so many of the first ones.
func HandshakesAfter(ctx context.Context, refused int) (int, error) {
	var h handshakes
	var ends []func(busy bool)
	for range handshakeLimit {
		end, err := h.begin(ctx, "")
		if err != nil {
			return 0, err
		}
		ends = append(ends, end)
	}
	for i, end := range ends {
		end(i < refused)
	}
	return h.gates[""].limit, nil
}
