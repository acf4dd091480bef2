package outage

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Measurement is a service's availability as seen by a client.
type Measurement struct {
	Requests int // completed requests
	Lost     int // completed requests that failed

	// Outage is the longest gap between the starts of consecutive successful
	// requests, which is the polling interval if none failed. If the last
	// request failed, the final gap ends there.
	Outage time.Duration

	Answers bool // the last request succeeded
}

// String returns a summary such as "2612 ms without an answer, 49 of 583
// requests lost".
func (m Measurement) String() string {
	return fmt.Sprintf("%d ms without an answer, %d of %d requests lost", m.Outage.Milliseconds(), m.Lost, m.Requests)
}

// ErrNobodyAsks reports that there is nothing to measure because the service
// was not polled.
var ErrNobodyAsks = errors.New("the service was not being polled")

type answer struct {
	start time.Duration // uptime
	good  bool
}

// Measure evaluates the [Asking] log for request r. It returns [ErrNobodyAsks],
// or an error if no request has completed yet.
func Measure(r Request, log string) (m Measurement, err error) {
	if strings.TrimSpace(log) == "nobody asks" {
		return m, ErrNobodyAsks
	}
	var answers []answer
	for line := range strings.Lines(log) {
		if a, ok := r.answer(line); ok {
			answers = append(answers, a)
		}
	}
	if len(answers) == 0 {
		return m, errors.New("no request has completed yet")
	}
	slices.SortStableFunc(answers, func(a, b answer) int { return int(a.start - b.start) })
	since := answers[0].start
	for i, a := range answers {
		m.Requests++
		if !a.good {
			m.Lost++
		}
		if a.good || i == len(answers)-1 {
			m.Outage, since = max(m.Outage, a.start-since), a.start
		}
		m.Answers = a.good
	}
	return m, nil
}

// answer parses a log line. ok is false for incomplete lines and the marks of
// [Answered].
func (r Request) answer(line string) (a answer, ok bool) {
	line, whole := strings.CutSuffix(line, "\n")
	f := strings.Fields(line)
	if !whole || len(f) != 4 {
		return a, false
	}
	start, err := strconv.ParseFloat(f[0], 64)
	if err != nil {
		return a, false
	}
	connected, err := strconv.ParseFloat(f[2], 64)
	if err != nil {
		return a, false
	}
	a.start = time.Duration(start*1000) * time.Millisecond
	a.good = f[1] == "200"
	if r.URL == "" {
		a.good = connected > 0
	}
	return a, true
}
