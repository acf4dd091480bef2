package outage

import (
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"time"
)

// Interval is a period during which a host's log shows that it held the VIP.
type Interval struct{ From, To time.Time }

// Held is the parsed log of one host.
type Held struct {
	Host      string
	Intervals []Interval
	First     bool          // held the VIP when monitoring began
	Last      bool          // held the VIP when the log ended
	Ahead     time.Duration // the host's clock offset, in whole seconds
}

// ErrNobodyWatches reports that a host has no log because it was not monitored.
var ErrNobodyWatches = errors.New("the VIP was not being monitored")

// Hold parses a [Holding] log. Times are by the host's clock. An interval ends
// when the kernel reported the removal or, after a crash, when the address was
// last seen.
func Hold(host string, address netip.Addr, log string) (h Held, err error) {
	if nobodyWatches(log) {
		return h, ErrNobodyWatches
	}
	h.Host = host
	begun := false
	for line := range strings.Lines(log) {
		line, whole := strings.CutSuffix(line, "\n")
		if !whole {
			break // still being written
		}
		when, has, is, err := look(line, address)
		if err != nil {
			return h, fmt.Errorf("the log of %s: %w", host, err)
		}
		if !is {
			continue
		}
		if word, rest, _ := strings.Cut(line, " "); word == "begin" && !begun {
			begun, h.First = true, has
			h.Ahead, err = ahead(rest)
			if err != nil {
				return h, fmt.Errorf("the log of %s: %w", host, err)
			}
		} else if word == "begin" {
			h.Last = false // the state during the gap is unknown
		}
		h.add(when, has, line)
	}
	if !begun {
		return h, fmt.Errorf("the log of %s has no start record", host)
	}
	return h, nil
}

// add records an observation.
func (h *Held) add(when time.Time, has bool, line string) {
	n := len(h.Intervals)
	switch {
	case has && !h.Last:
		h.Intervals = append(h.Intervals, Interval{when, when})
	case has, h.Last && strings.HasPrefix(line, "["): // still held, or the kernel reported its removal
		if h.Intervals[n-1].To.Before(when) {
			h.Intervals[n-1].To = when
		}
	}
	h.Last = has
}

// look parses a kernel event or a periodic sample. is is false for other lines
// and other addresses.
func look(line string, address netip.Addr) (when time.Time, has, is bool, err error) {
	f := strings.Fields(line)
	switch {
	case len(f) >= 3 && (f[0] == "at" || f[0] == "begin"):
		when, err = seconds(f[1])
		return when, len(f) == 4 && f[3] == "held", true, err
	case len(f) < 5 || !strings.HasPrefix(f[0], "["):
		return when, false, false, nil
	}
	has = f[1] != "Deleted"
	for i, word := range f[:len(f)-1] {
		if word != "inet" && word != "inet6" {
			continue
		}
		text, _, _ := strings.Cut(f[i+1], "/")
		if a, bad := netip.ParseAddr(text); bad == nil && a == address {
			when, err = time.Parse("[2006-01-02T15:04:05.999999999]", f[0])
			return when, has, true, err
		}
	}
	return when, false, false, nil
}

// seconds reads what date(1) prints as %s.%N.
func seconds(text string) (time.Time, error) {
	whole, part, _ := strings.Cut(text, ".")
	s, err := strconv.ParseInt(whole, 10, 64)
	if err != nil {
		return time.Time{}, err
	}
	ns, err := strconv.ParseInt(part, 10, 64)
	if err != nil {
		return time.Time{}, err
	}
	return time.Unix(s, ns).UTC(), nil
}

// ahead parses the clock offset from "TIME AHEAD".
func ahead(rest string) (time.Duration, error) {
	f := strings.Fields(rest)
	n, err := strconv.Atoi(f[1])
	return time.Duration(n) * time.Second, err
}
