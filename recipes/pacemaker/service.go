package pacemaker

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/cib"
)

// Service is a proxy behind a VIP.
type Service struct {
	Address VirtualIP // the VIP resource
	Proxy   Proxy     // the haproxy resource

	Extra []vip.Address `yaml:"-"` // additional VIPs, with the settings of Address

	Nodes []string `yaml:"-"` // the cluster's node names, used to validate Fencing; nil if unknown

	// Majority means that quorum needs more than half of the votes, as with three or
	// more nodes or a quorum device, so only one partition can be quorate.
	Majority bool `yaml:"-"`

	// QuorumPolicy is what nodes without quorum do: "stop", "ignore", "freeze",
	// "demote" or "suicide".
	//
	// Default: stop with three or more votes, otherwise ignore. With "ignore", a node that
	// boots alone serves, even if its peer does too. With two nodes, "stop" makes it wait
	// for its peer instead; failover still works, and a cut link still leaves both nodes
	// serving. With a majority, "ignore" only adds the risk of split-brain.
	QuorumPolicy string

	// Grace is how long a node waits before it takes the VIP, so that an isolated node can
	// release it first: all nodes detect a partition together, and stopping can be slower
	// than starting. It adds to every failover; negative disables it. It is of no use with
	// two votes, where the isolated node keeps the VIP, or with fencing, which powers that
	// node off. Default: 2s with three or more votes and no fencing, otherwise none.
	Grace time.Duration

	// Fencing lists the fencing devices; any device enables fencing. Default: none.
	// Without one, the cluster assumes that a lost node has stopped its resources. To
	// remove a device from the cluster, move its id to Absent.
	Fencing []Fencing

	Stonith        bool          // enable fencing even without Fencing, for devices that you manage yourself; default false
	FencingTimeout time.Duration // timeout for fencing a node, in whole seconds; default 1m

	// MaintenanceTimeout is how long the nodes wait after a failed or interrupted run
	// before they end its maintenance mode by themselves, if that is safe; default 1m.
	// While a run still holds a node's lock, as after the loss of the control node, it
	// waits ten times as long.
	MaintenanceTimeout time.Duration

	Stickiness Score // how much a resource prefers to stay where it is; default "100"

	Colocation string // id of the constraint that keeps the VIP and haproxy on one node; default "loc"
	Order      string // id of the constraint that starts the VIP first; default "ord"

	// Properties sets other cluster properties, such as startup-fencing; default: none.
	// Those that have their own parameter are rejected. A property that you delete
	// here keeps its value in the cluster.
	Properties map[string]string

	Absent []string // ids of resources and constraints to remove from the cluster configuration; default: none
}

// Configuration returns the cluster configuration: the VIP is colocated with the
// proxy, starts before it, and does not fail back. It returns errors from
// [VirtualIP.Primitive], and rejects an invalid policy or stickiness.
func (s Service) Configuration() (cib.Configuration, error) {
	s = s.WithDefaults()
	address, err := s.delayed(s.Address)
	if err != nil {
		return cib.Configuration{}, err
	}
	if policies := []string{"stop", "ignore", "freeze", "demote", "suicide"}; !slices.Contains(policies, s.policy()) {
		return cib.Configuration{}, fmt.Errorf("quorum policy %q, want one of %q", s.QuorumPolicy, policies)
	}
	if err := s.Stickiness.check(); err != nil {
		return cib.Configuration{}, fmt.Errorf("stickiness: %w", err)
	}
	if s.FencingTimeout < time.Second || s.FencingTimeout%time.Second != 0 {
		return cib.Configuration{}, fmt.Errorf("fencing timeout %v: want whole seconds, at least 1s", s.FencingTimeout)
	}
	if s.MaintenanceTimeout < time.Second || s.MaintenanceTimeout%time.Second != 0 {
		return cib.Configuration{}, fmt.Errorf("maintenance timeout %v: want whole seconds, at least 1s", s.MaintenanceTimeout)
	}
	if err := cmp.Or(checkExpiry(s.Address.FailureTimeout, s.Proxy.FailureTimeout), checkFencing(s.Fencing, s.Nodes)); err != nil {
		return cib.Configuration{}, err
	}
	proxy := s.Proxy.Primitive()
	c := cib.Configuration{
		Properties:       cib.Values{"stonith-enabled": yesNo(s.Fences()), "no-quorum-policy": s.policy()},
		ResourceDefaults: cib.Values{"resource-stickiness": string(s.Stickiness)},
		Primitives:       []cib.Primitive{address, proxy},
		Colocations:      []cib.Colocation{{ID: s.Colocation, Score: "INFINITY", Resource: address.ID, With: proxy.ID}},
		Orders:           []cib.Order{{ID: s.Order, Kind: cib.Mandatory, First: address.ID, Then: proxy.ID}},
		Absent:           s.Absent,
		Prune:            extraPrefix,
	}
	if s.Fences() {
		c.Properties["stonith-timeout"] = strconv.FormatInt(int64(s.FencingTimeout/time.Second), 10) + "s"
	}
	if err := cmp.Or(s.addProperties(c.Properties), s.addExtra(&c)); err != nil {
		return cib.Configuration{}, err
	}
	for _, f := range s.Fencing {
		c.Primitives = append(c.Primitives, f.primitive())
		c.Locations = append(c.Locations, f.locations()...)
	}
	return c, nil
}

// delayed returns the resource of a VIP, which starts after the grace period.
func (s Service) delayed(v VirtualIP) (cib.Primitive, error) {
	p, err := v.Primitive()
	if grace := s.grace(); grace > 0 {
		p.Operations = append(p.Operations, cib.Operation{Name: "start", Delay: grace})
	}
	return p, err
}

// addProperties adds Properties, and rejects those that hrun sets itself.
func (s Service) addProperties(to cib.Values) error {
	reserved := map[string]string{
		"stonith-enabled":  "use the parameter fencing or stonith",
		"stonith-timeout":  "use the parameter fencing_timeout",
		"fencing-enabled":  "use the parameter fencing or stonith",
		"fencing-timeout":  "use the parameter fencing_timeout",
		"no-quorum-policy": "use the parameter quorum_policy",
		"maintenance-mode": "hrun turns it on and off around cluster-wide restarts",
	}
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		if why, ok := reserved[name]; ok {
			return fmt.Errorf("properties: %s cannot be set here: %s", name, why)
		}
		to[name] = s.Properties[name]
	}
	return nil
}

// Fences reports whether fencing is enabled.
func (s Service) Fences() bool { return s.Stonith || len(s.Fencing) > 0 }

// policy returns QuorumPolicy or its default, which depends on Majority and so is
// not set by [Service.WithDefaults].
func (s Service) policy() string {
	if s.Majority {
		return cmp.Or(s.QuorumPolicy, "stop")
	}
	return cmp.Or(s.QuorumPolicy, "ignore")
}

// grace returns Grace or its default.
func (s Service) grace() time.Duration {
	if s.Grace == 0 && s.Majority && !s.Fences() && s.policy() != "ignore" {
		return 2 * time.Second
	}
	return s.Grace
}

// WithDefaults returns a copy with defaults in place of zero fields, except
// QuorumPolicy and Grace.
func (s Service) WithDefaults() Service {
	s.Address = s.Address.withDefaults()
	s.Proxy = s.Proxy.withDefaults()
	s.FencingTimeout = cmp.Or(s.FencingTimeout, time.Minute)
	s.MaintenanceTimeout = cmp.Or(s.MaintenanceTimeout, time.Minute)
	s.Stickiness = cmp.Or(s.Stickiness, "100")
	s.Colocation = cmp.Or(s.Colocation, "loc")
	s.Order = cmp.Or(s.Order, "ord")
	return s
}

func yesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}
