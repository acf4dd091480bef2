package systemd

import (
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// ManagedError reports that pacemaker manages a service. systemd must not start
// it, or the cluster would find it running on the wrong node.
type ManagedError struct {
	Unit     string
	Resource string // its id
	Agent    string // e.g. "systemd:haproxy" or "ocf:heartbeat:haproxy"
}

func (e *ManagedError) Error() string {
	return fmt.Sprintf("unit %s: pacemaker manages it as resource %s (%s): disable it in systemd and let the cluster decide where it runs",
		e.Unit, e.Resource, e.Agent)
}

// managers returns a script that prints the cluster configuration lines that
// may define a resource for the unit, whose names are in $s. It starts no
// process on hosts without pacemaker.
//
// It reads the on-disk copy, which pacemaker keeps current on every node and
// which is available even while pacemaker is stopped. libxml2 writes an element
// and its attributes on one line.
func (u Unit) managers() sh.Script {
	d := u.pacemaker
	if d == "" {
		d = "/var/lib/pacemaker"
	}
	types := []string{"-F"}
	for _, t := range u.types() {
		types = append(types, "-e", `type="`+t+`"`)
	}
	return "d=" + sh.Word(d) + `
if [ -d "$d" ]; then
	for d in "$d" "$d/cib"; do
		[ ! -d "$d" ] || [ -x "$d" ] || { echo "cannot look into $d" >&2; exit 1; }
	done
	if [ -e "$d/cib.xml" ]; then
		set --
		case $s in *Names=*) names=${s#*Names=} ;; *) names= ;; esac
		for name in ${names%%[[:cntrl:]]*}; do
			set -- "$@" -e "type=\"$name\"" -e "type=\"${name%.service}\""
		done
		` + sh.Accept(sh.Cmd("grep", types...)+` "$@" "$d/cib.xml"`, 0, 1) + `
	fi
fi`
}

// types returns the types that a resource for the unit may have.
func (u Unit) types() []string {
	name := strings.TrimSuffix(full(u.Name), ".service")
	types := []string{name, name + ".service"}
	if t := u.Agent[strings.LastIndexByte(u.Agent, ':')+1:]; t != "" && t != name {
		types = append(types, t)
	}
	return types
}

// judgeManaged returns a [ManagedError] if one of the lines is a resource for
// the unit.
func (u Unit) judgeManaged(now status) error {
	for _, line := range now.resources {
		elements, err := elements(line)
		if err != nil {
			return fmt.Errorf("unit %s: probe printed %q, want a line of cluster configuration: %w", u.Name, line, err)
		}
		for _, e := range elements {
			if e.Name.Local != "primitive" && e.Name.Local != "template" {
				continue
			}
			at := make(map[string]string)
			for _, a := range e.Attr {
				at[a.Name.Local] = a.Value
			}
			if agent := u.agent(now, at["class"], at["provider"], at["type"]); agent != "" {
				return &ManagedError{Unit: u.Name, Resource: at["id"], Agent: agent}
			}
		}
	}
	return nil
}

// elements returns the XML elements that start on a line. They need not be
// closed.
func elements(line string) (es []xml.StartElement, err error) {
	decoder := xml.NewDecoder(strings.NewReader(line))
	for {
		token, err := decoder.RawToken()
		if err == io.EOF {
			return es, nil
		}
		if err != nil {
			return nil, err
		}
		if e, ok := token.(xml.StartElement); ok {
			es = append(es, e.Copy())
		}
	}
}

// agent returns the resource agent's name if it runs the unit's service through
// systemd or an init script, or matches Agent.
func (u Unit) agent(now status, class, provider, kind string) string {
	agent := class + ":" + kind
	if provider != "" {
		agent = class + ":" + provider + ":" + kind
	}
	switch {
	case agent == u.Agent:
		return agent
	case class != "systemd" && class != "service" && class != "lsb":
		return ""
	case full(kind) == full(u.Name), slices.Contains(now.names, full(kind)):
		return agent
	}
	return ""
}
