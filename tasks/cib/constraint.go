package cib

// Colocation places Resource where With runs.
type Colocation struct {
	ID       string
	Score    string // whole number, "INFINITY" or "-INFINITY"; empty means INFINITY
	Resource string // id of a declared primitive
	With     string // id of a declared primitive; it is placed first
}

// Order starts Then after First, and stops them in reverse order.
type Order struct {
	ID    string
	Kind  Kind
	First string // id of a declared primitive
	Then  string // id of a declared primitive
}

// Location sets a resource's preference for a node, or for the nodes on which an
// attribute has a value.
type Location struct {
	ID       string
	Score    string // an integer, "INFINITY", or "-INFINITY" to ban the node
	Resource string // id of a declared primitive
	Node     string

	Attribute, Value string // select the nodes instead of Node
}

// Kind is the strictness of an Order.
type Kind string

// The kinds of order. The zero value means Mandatory. crmsh writes a score of
// "inf" as Mandatory and one of 0 as Optional.
const (
	Mandatory Kind = "Mandatory"
	Optional  Kind = "Optional"
	Serialize Kind = "Serialize"
)
