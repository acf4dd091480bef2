package health

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Said is one host's output.
type Said struct{ Host, Text string }

// Together runs a read-only script on several hosts and evaluates the results as a
// whole. judge gets at least one result, in host order, and returns a one-line
// summary and the faults.
//
// Unreachable hosts (see [recipes.Answer]) are reported elsewhere and only named
// here, unless no host was reached. A script that fails or times out is a fault.
func Together(name string, from []inventory.Host, source sh.Script, judge func([]Said) (string, Faults)) recipes.Deferred {
	return recipes.Deferred{Name: name, From: from, Source: told(source), Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
		found, faults := judged(answers, judge)
		return recipes.Resolved{Task: Verdict{Name: name, Found: found, Faults: faults}}, nil
	}}
}

// told wraps a script to print its exit status and output, including stderr on
// failure. This distinguishes a failed check from an unreachable host.
func told(source sh.Script) sh.Script {
	return `said=$(
` + sh.Group(source) + ` 2>&1
)
printf '%s\n%s\n' $? "$said"`
}

func judged(answers []recipes.Answer, judge func([]Said) (string, Faults)) (string, Faults) {
	var said []Said
	var silent []string
	var faults Faults
	var why error
	for _, a := range answers {
		status, text, _ := strings.Cut(a.Printed, "\n")
		switch _, malformed := strconv.Atoi(status); {
		case a.Err != nil && !a.Unasked:
			faults.Add(a.Err.Error(), "")
		case a.Unasked:
			silent, why = append(silent, a.Host), a.Err
		case malformed != nil:
			faults.Add(fmt.Sprintf("%s: the check printed %q, want a status and a text", a.Host, a.Printed), "")
		case status == "124": // by timeout(1)
			faults.Add(a.Host+" could not be checked: the query timed out", "check the host for high load, or a hung disk or daemon")
		case status != "0" && strings.TrimSpace(text) == "":
			faults.Add(fmt.Sprintf("%s could not be checked: the query failed without a message (exit %s)", a.Host, status), "")
		case status != "0":
			faults.Add(fmt.Sprintf("%s could not be checked: %s (exit %s)", a.Host, strings.Join(strings.Fields(text), " "), status), "")
		default:
			said = append(said, Said{a.Host, text})
		}
	}
	if len(said) == 0 {
		if why != nil && len(faults) == 0 {
			faults.Add("no node could be checked: "+why.Error(), "fix the unreachable hosts first")
		}
		return "", faults
	}
	found, more := judge(said)
	if len(silent) > 0 {
		if found != "" {
			found += "; "
		}
		found += "not checked: " + strings.Join(silent, ", ")
	}
	return found, append(faults, more...)
}
