// Package health provides the read-only checks of the verify recipes: the VIP, the
// proxy and its servers, clocks, file systems, and client access. A failed check
// returns [Faults], worded for the engineer on call. A passed check summarizes its
// result in [tasks.Change.Found].
package health

import "strings"

// Fault is one finding.
type Fault struct {
	What   string // what is wrong, where, and what follows from it; one line
	Remedy string // what to do about it, such as a command; one line, may be empty
}

// Faults are the findings of one task.
type Faults []Fault

// Add appends a fault.
func (f *Faults) Add(what, remedy string) { *f = append(*f, Fault{what, remedy}) }

// Err returns the faults as an error, or nil if there are none.
func (f Faults) Err() error {
	if len(f) == 0 {
		return nil
	}
	return f
}

// Error lists all faults.
func (f Faults) Error() string {
	all := make([]string, len(f))
	for i, fault := range f {
		all[i] = fault.What
	}
	return strings.Join(all, "; ")
}

// Hint returns the distinct remedies, one per line.
func (f Faults) Hint() string {
	var all []string
	seen := map[string]bool{"": true}
	for _, fault := range f {
		if !seen[fault.Remedy] {
			all = append(all, fault.Remedy)
		}
		seen[fault.Remedy] = true
	}
	return strings.Join(all, "\n")
}
