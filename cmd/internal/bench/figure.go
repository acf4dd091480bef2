//go:build linux

package main

import (
	"fmt"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
)

// A figure is a measurement.
type figure struct {
	label, text string
	value       float64 // 0 if the command was stopped
}

// slower compares hrun's figure with another. goal is the highest acceptable ratio, or 0.
func slower(name string, hrun, other figure, goal float64) table.Row {
	r, ratio := table.Row{Name: name, Hrun: hrun.text, Other: other.label + ": " + other.text}, 0.0
	if hrun.value > 0 && other.value > 0 {
		ratio = hrun.value / other.value
		r.Ratio = rounded(ratio) + " times"
	}
	if goal > 0 {
		r.Goal = table.Verdict(fmt.Sprintf("at most %g times", goal), ratio > 0 && ratio <= goal)
	}
	return r
}

// faster is like slower, with the inverse ratio. goal is the lowest acceptable one, or 0.
func faster(name string, hrun, other figure, goal float64) table.Row {
	r, ratio := slower(name, hrun, other, 0), 0.0
	if r.Ratio != "" {
		ratio = other.value / hrun.value
		r.Ratio = rounded(ratio) + " times as fast"
	}
	if goal > 0 {
		r.Goal = table.Verdict(fmt.Sprintf("at least %g times", goal), ratio >= goal)
	}
	return r
}

// rounded formats a number with as many decimals as a measurement of its size deserves.
func rounded(x float64) string {
	decimals := 0
	switch {
	case x < 1:
		decimals = 2
	case x < 20:
		decimals = 1
	}
	return strconv.FormatFloat(x, 'f', decimals, 64)
}

func seconds(d time.Duration) string { return rounded(d.Seconds()) + " s" }

// cpuTimes returns what follows a wall time. It leaves out a time that was not measured.
func cpuTimes(control, hosts time.Duration) string {
	switch {
	case control == 0:
		return ""
	case hosts == 0:
		return fmt.Sprintf(" (CPU: control node %s)", seconds(control))
	}
	return fmt.Sprintf(" (CPU: control node %s, hosts %s)", seconds(control), seconds(hosts))
}
