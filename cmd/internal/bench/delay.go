//go:build linux

package main

import (
	"bytes"
	"io"
	"net"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
)

// farAway is the round-trip time of the slow link.
const farAway = 50 * time.Millisecond

// over describes a link, for the name of a row.
func over(roundTrip time.Duration) string {
	if roundTrip == 0 {
		return ""
	}
	return ", " + table.Grouped(int(roundTrip.Milliseconds())) + " ms round trip"
}

// delay returns the address of a proxy that adds the round-trip time, or the address
// itself if that is 0.
func (t *trial) delay(address string, roundTrip time.Duration) string {
	if roundTrip == 0 {
		return address
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	t.cleanup(listener.Close)
	go func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", address)
			if err != nil {
				_ = in.Close()
				continue
			}
			go copyLate(out, in, roundTrip/2)
			go copyLate(in, out, roundTrip/2)
		}
	}()
	return listener.Addr().String()
}

// copyLate copies with a delay, and without limiting the bandwidth.
func copyLate(to io.WriteCloser, from io.Reader, wait time.Duration) {
	type chunk struct {
		bytes []byte
		due   time.Time
	}
	chunks := make(chan chunk, 1<<12)
	go func() {
		defer close(chunks)
		buffer := make([]byte, 256<<10)
		for {
			n, err := from.Read(buffer)
			chunks <- chunk{bytes.Clone(buffer[:n]), time.Now().Add(wait)}
			if err != nil {
				return
			}
		}
	}()
	for c := range chunks {
		time.Sleep(time.Until(c.due))
		_, _ = to.Write(c.bytes) // the other direction ends a broken connection
	}
	_ = to.Close()
}
