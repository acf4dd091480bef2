package firewalld

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Kind is a kind of setting of a zone, named as in the options of firewall-cmd(1).
type Kind string

// The kinds of settings that have values.
const (
	Service     Kind = "service"      // such as https
	Port        Kind = "port"         // such as 8080/tcp or 6000-6007/udp
	Protocol    Kind = "protocol"     // such as vrrp
	Source      Kind = "source"       // an address, a network or ipset:NAME that belongs to the zone
	Interface   Kind = "interface"    // it is moved from its present zone
	RichRule    Kind = "rich-rule"    // see firewalld.richlanguage(5)
	ForwardPort Kind = "forward-port" // such as port=80:proto=tcp:toport=8080
	ICMPBlock   Kind = "icmp-block"   // such as echo-request
)

// The kinds of settings that are only on or off.
const (
	Masquerade         Kind = "masquerade"
	Forward            Kind = "forward"
	ICMPBlockInversion Kind = "icmp-block-inversion"
)

// Setting adds values of one kind to a zone, or removes them. It leaves other values alone.
// The probe runs the client once for each configuration, however many values there are.
type Setting struct {
	Zone   string // empty means the default zone
	Kind   Kind
	Values []string
	Absent bool

	Scope   Scope
	Timeout time.Duration // after which a new value leaves the running configuration; 0 means never
}

var (
	_ tasks.Task    = Setting{}
	_ tasks.Sampler = Setting{}
)

// Validate checks the kind and the scope, and that there are values if the kind has any.
func (s Setting) Validate() error {
	valued := slices.Contains([]Kind{Service, Port, Protocol, Source, Interface, RichRule, ForwardPort, ICMPBlock}, s.Kind)
	switch {
	case !valued && !slices.Contains([]Kind{Masquerade, Forward, ICMPBlockInversion}, s.Kind):
		return fmt.Errorf("%q is not a kind of setting", s.Kind)
	case valued && (len(s.Values) == 0 || slices.Contains(s.Values, "")):
		return fmt.Errorf("a %s needs a value", s.Kind)
	case !valued && len(s.Values) > 0:
		return fmt.Errorf("%s takes no values", s.Kind)
	case s.Timeout < 0 || s.Timeout%time.Second != 0:
		return errors.New("a timeout must be whole seconds")
	}
	return s.Scope.validate()
}

func (s Setting) String() string {
	name := strings.TrimSpace("firewalld " + string(s.Kind) + " " + strings.Join(s.values(), ", "))
	if s.Zone != "" {
		name += " in " + s.Zone
	}
	return name + s.Scope.suffix()
}

// values returns the distinct values, each on one line, or one empty value.
func (s Setting) values() (values []string) {
	for _, v := range s.Values {
		v = strings.TrimSpace(strings.ReplaceAll(v, "\n", " "))
		if !slices.Contains(values, v) {
			values = append(values, v)
		}
	}
	if values == nil {
		return []string{""}
	}
	return values
}

func (s Setting) arguments(option string, values ...string) (args []string) {
	if s.Zone != "" {
		args = append(args, "--zone="+s.Zone)
	}
	for _, v := range values {
		if v != "" {
			v = "=" + v
		}
		args = append(args, "--"+option+v)
	}
	return args
}

// Probe prints whether each configuration has each value.
func (s Setting) Probe() sh.Script {
	return s.Scope.probe(s.arguments("query-"+string(s.Kind), s.values()...)...)
}

// Plan has a step for each value that a configuration lacks, or must not have.
func (s Setting) Plan(got string) (c tasks.Change, err error) {
	if err := s.Validate(); err != nil {
		return c, err
	}
	answers, err := s.Scope.answers(got)
	if err != nil {
		return c, err
	}
	values := s.values()
	for _, a := range answers {
		if a.noZone() {
			return tasks.Change{}, fmt.Errorf("the %s configuration of firewalld has no zone %s", a.scope.label(), cmp.Or(s.Zone, "by default"))
		}
		var has []bool
		for line := range strings.SplitSeq(a.text, "\n") {
			if word := line[strings.LastIndex(line, " ")+1:]; word == "yes" || word == "no" {
				has = append(has, word == "yes")
			}
		}
		if len(has) != len(values) {
			return tasks.Change{}, fmt.Errorf("firewalld: %s", strings.Join(strings.Fields(a.text), " "))
		}
		for i, v := range values {
			field := strings.TrimSpace(a.scope.label() + " " + string(s.Kind) + " " + v)
			if has[i] && s.Absent {
				c.Differ(field, "present", "absent", s.change(a.scope, v))
			} else if !has[i] && !s.Absent {
				c.Differ(field, "absent", "present", s.change(a.scope, v))
			}
		}
		if a.scope == offline {
			c.Found = "firewalld is not running"
		}
	}
	return c, nil
}

func (s Setting) change(scope Scope, value string) sh.Script {
	option := "add-" + string(s.Kind)
	switch {
	case s.Absent && s.Kind == Service && scope == offline:
		option = "remove-service-from-zone"
	case s.Absent:
		option = "remove-" + string(s.Kind)
	case s.Kind == Interface:
		option = "change-interface"
	}
	args := s.arguments(option, value)
	if s.Timeout > 0 && scope == Runtime && !s.Absent {
		args = append(args, fmt.Sprintf("--timeout=%d", s.Timeout/time.Second))
	}
	return scope.command(args...)
}

// Sample simulates a running firewalld whose zone lacks the values.
func (s Setting) Sample() (before, after string) {
	before = s.Scope.sample(strings.Repeat("no\n", len(s.values())))
	if s.Absent {
		return before, before
	}
	return before, s.Scope.sample(strings.Repeat("yes\n", len(s.values())))
}
