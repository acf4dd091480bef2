// Package cib manages the configuration of a pacemaker cluster, the Cluster
// Information Base (CIB).
//
// The live configuration is compared by meaning, not by text: 20, 20s and
// 20000ms are one interval, no and false one property, inf and INFINITY one
// score, and neither the order nor the id of an attribute matters. Only what
// is declared is touched. Pacemaker's own tools check, preview and apply the
// change as one patch; the cluster never enters maintenance mode.
package cib

import "time"

// Configuration is the desired configuration of a cluster. Apply it on one node
// only: the cluster replicates it to the others.
//
// A declared primitive, colocation, order or location is fully managed:
// undeclared parameters, meta attributes, operations and attributes are
// removed. A primitive keeps three things: the meta attributes that
// administrators use to stop or unmanage it (target-role, is-managed,
// maintenance), attribute sets with a rule or an id-ref, and its position, such
// as in a group. For properties and defaults, only the declared names are
// managed. Everything else is left alone.
//
// Put secrets in [Primitive.Secrets]. All other values are shown in diffs.
type Configuration struct {
	Properties        Values // cluster options, e.g. "stonith-enabled": "no"
	ResourceDefaults  Values // meta attributes of every resource, e.g. "resource-stickiness": "100"
	OperationDefaults Values // defaults for every operation, e.g. "timeout": "30s"

	Primitives  []Primitive
	Colocations []Colocation
	Orders      []Order
	Locations   []Location
	Alerts      []Alert

	// Absent lists the IDs of primitives, constraints and alerts to remove, such as
	// those left by an earlier version of a recipe or by "crm resource move"
	// (cli-prefer-...). Anything that refers to them must be removed too, or
	// pacemaker rejects the change.
	Absent []string

	// Prune removes the primitives and constraints whose ID has this prefix and
	// that are not declared, along with constraints on those primitives. Empty
	// removes nothing.
	Prune string

	// Settle is how long to wait for the cluster to apply the change; 0 means
	// 120 s, and a negative value disables the wait. On timeout the task fails,
	// but the new configuration stays in place.
	Settle time.Duration

	// NeedsQuorum makes apply fail on a node without quorum, whose changes could
	// replace those of the quorate partition when the two rejoin.
	NeedsQuorum bool
}

// Values maps attribute names to values, which are written verbatim.
type Values map[string]string
