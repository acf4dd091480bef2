package report

import "encoding/json"

// Facts holds the facts gathered from one host.
type Facts struct {
	Host  string
	Facts []Fact // in display order
}

// Fact is a named property of a host.
type Fact struct {
	Name  string
	Value json.RawMessage
}
