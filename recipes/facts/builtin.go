package facts

import (
	"encoding/json"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Described is an untyped fact, for programs that display facts.
type Described struct {
	Name  string
	Probe sh.Script

	// JSON parses the probe's output and returns the value as JSON.
	JSON func(printed string) ([]byte, error)
}

// Described returns the fact without its type. Its values are encoded by
// package encoding/json.
func (f Fact[T]) Described() Described {
	return Described{Name: f.Name, Probe: f.Probe, JSON: func(printed string) ([]byte, error) {
		value, _, err := f.parse(printed)
		if err != nil {
			return nil, f.named(err)
		}
		return json.Marshal(value)
	}}
}

// BuiltIn returns the facts that are available on every Linux host, in display
// order.
func BuiltIn() []Described {
	return []Described{
		offsetSeconds().Described(), // first, because earlier probes would add to its error
		OS().Described(),
		Kernel().Described(),
		Architecture().Described(),
		Virtualization().Described(),
		Init().Described(),
		PackageManager().Described(),
		BootID().Described(),
		CPUs().Described(),
		Memory().Described(),
		Disks().Described(),
		Filesystems().Described(),
		Interfaces().Described(),
		DefaultRoutes().Described(),
		Account().Described(),
	}
}

// Special returns the facts that are available only on some hosts.
func Special() []Described { return []Described{Units().Described()} }
