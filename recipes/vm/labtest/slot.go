package labtest

import (
	"fmt"
	"net"
	"strconv"
)

// The ports of slots are below the range that Linux uses for outgoing connections.
const firstPort, lastPort = 22600, 22699

// Slot is a lab name and a TCP port of 127.0.0.1 that no other test on this machine
// gets, in any process, until the slot is released or its process ends.
type Slot struct {
	Name, Port string

	lock net.PacketConn // the UDP port of the same number
}

// Reserve returns the first free slot. Slots are reused, so the next test finds and
// removes the lab of one that was killed. It fails if all are in use.
func Reserve() (*Slot, error) {
	var err error
	for number := firstPort; number <= lastPort; number++ {
		port := strconv.Itoa(number)
		slot := &Slot{Name: "t" + port, Port: port}
		slot.lock, err = net.ListenPacket("udp4", "127.0.0.1:"+port)
		if err == nil {
			return slot, nil
		}
	}
	return nil, fmt.Errorf("no port is free for a lab: %w", err)
}

// Release frees the slot. Remove its lab first.
func (s *Slot) Release() { _ = s.lock.Close() }
