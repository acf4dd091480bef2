package pacemaker

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/cib"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Takeover is a read-only role that compares a service with the resources that the
// cluster already has. It fails if a VIP or haproxy is managed under another id,
// because two resources would compete for it, or if a VIP changes during an
// administrator's maintenance. It warns of an outage.
type Takeover struct{ Service Service }

// On checks the node's copy of the cluster configuration.
func (t Takeover) On(h *recipes.Host) error {
	c, err := t.Service.Configuration()
	if err != nil {
		return nil // the stage that writes the configuration reports it, once
	}
	s := t.Service.WithDefaults()
	e := existing{Host: h.Name, Address: s.Address.ID, Proxy: s.Proxy.ID, Absent: c.Absent, Fences: s.Fences()}
	for _, p := range c.Primitives {
		if p.ID == e.Proxy || strings.Contains(p.Agent, ":IPaddr") {
			e.Wanted = append(e.Wanted, p)
		}
	}
	h.Do(e)
	return nil
}

// existing is the task of [Takeover].
type existing struct {
	Host           string
	Wanted         []cib.Primitive
	Address, Proxy string // ids of the main VIP and of haproxy
	Absent         []string
	Fences         bool
}

var _ tasks.Task = existing{}

func (existing) String() string { return "existing resources" }

const fenced = "<fencing/>"

// Probe prints the primitives for addresses and haproxy. Others may hold secrets,
// so of fencing devices it prints only that one is in use.
func (existing) Probe() sh.Script {
	return `if [ -r ` + cibPath + ` ]; then
	relevant= unmanaged= fencing='` + fenced + `'
	while read -r element; do
		case $element in '<primitive '*' type="IPaddr'*|'<primitive '*' type="haproxy"'*|'<primitive '*' type="haproxy.service"'*) relevant=yes ;; esac
		case $element in
		*' name="stonith-enabled"'*|*' name="fencing-enabled"'*) case $element in *' value="'[FfNn0]*|*' value="off"'*) fencing= ;; esac ;;
		'<primitive '*' class="stonith"'*) printf %s "$fencing" ;;
		esac
		` + noteUnmanaged + `
		[ -z "$relevant" ] || printf '%s\n' "$element"
		case $element in '</primitive>'|'<primitive '*'/>') relevant= ;; esac
	done <` + cibPath + `
	` + printUnmanaged + `
fi`
}

// Question implements [tasks.Questioner].
func (e existing) Question() tasks.Question {
	return tasks.Question{Probe: e.Probe(), Answer: e.Probe()}
}

// Plan changes nothing.
func (e existing) Plan(got string) (c tasks.Change, err error) {
	got, status, _ := strings.Cut(got, statusFollows)
	found, err := parsePrimitives(got)
	if err == nil {
		err = e.checkManaged(found, status)
	}
	if err != nil {
		return c, err
	}
	var restarts []string
	for _, want := range e.Wanted {
		for _, was := range found {
			switch {
			case was.Agent == want.Agent && was.Params["conffile"] != "" && subject(was) != subject(want):
				return c, fmt.Errorf("the resource %s needs the parameter conffile, which hrun's %s lacks: give it a copy of its agent under another provider first", was.ID, want.Agent)
			case was.ID == want.ID:
				if was.Agent != want.Agent || !maps.Equal(was.Params, want.Params) {
					restarts = append(restarts, was.ID)
				}
			case subject(was) != subject(want):
			case slices.Contains(e.Absent, was.ID), hasPrimitive(e.Wanted, was.ID), strings.HasPrefix(was.ID, "hrun-"):
				restarts = append(restarts, was.ID)
			default:
				return c, e.conflict(was, want)
			}
		}
	}
	if len(restarts) > 0 {
		c.Warning = "pacemaker restarts " + strings.Join(restarts, " and ") + " with new settings: clients get no answer for a few seconds, and open connections are lost"
	} else if hasPrimitive(found, e.Address) && !hasPrimitive(found, e.Proxy) {
		c.Warning = "pacemaker does not manage haproxy yet: if systemd runs it, clients get no answer from the moment its unit stops until the cluster starts it, which can take a minute"
	}
	c.Warning = warning.ServiceInterruption.Label(c.Warning)
	if !e.Fences && strings.Contains(got, fenced) {
		c.Warning = warning.Join(c.Warning, warning.FencingOff.Label("this run turns fencing off: to keep using the cluster's own devices, set pacemaker.stonith to true"))
	}
	return c, nil
}

func (e existing) conflict(was, want cib.Primitive) error {
	advice := fmt.Sprintf("to replace it, with a short outage, add %s to pacemaker.absent", was.ID)
	if parameter := map[string]string{e.Address: "address", e.Proxy: "proxy"}[want.ID]; parameter != "" {
		advice = fmt.Sprintf("to adopt it, set pacemaker.%s.id to %s; %s", parameter, was.ID, advice)
	}
	return fmt.Errorf("the resource %s already manages %s: %s", was.ID, subject(was), advice)
}

// Sample is a host without a cluster.
func (existing) Sample() (before, after string) { return "", "" }

// subject names what a primitive manages: an address, or one instance of haproxy.
func subject(p cib.Primitive) string {
	return cmp.Or(p.Params["ip"], "haproxy with "+cmp.Or(p.Params["config"], p.Params["conffile"], "/etc/haproxy/haproxy.cfg"))
}

func hasPrimitive(all []cib.Primitive, id string) bool {
	return slices.ContainsFunc(all, func(p cib.Primitive) bool { return p.ID == id })
}

// parsePrimitives reads the ids, agents and parameters of a list of primitives.
func parsePrimitives(elements string) (all []cib.Primitive, err error) {
	var read struct {
		Primitives []struct {
			ID       string `xml:"id,attr"`
			Class    string `xml:"class,attr"`
			Provider string `xml:"provider,attr"`
			Type     string `xml:"type,attr"`
			Pairs    []struct {
				Name  string `xml:"name,attr"`
				Value string `xml:"value,attr"`
			} `xml:"instance_attributes>nvpair"`
		} `xml:"primitive"`
	}
	if err := xml.Unmarshal([]byte("<resources>"+elements+"</resources>"), &read); err != nil {
		return nil, fmt.Errorf("%s: %w", cibPath, err)
	}
	for _, r := range read.Primitives {
		p := cib.Primitive{ID: r.ID, Agent: strings.TrimSuffix(r.Class+":"+r.Provider, ":") + ":" + r.Type, Params: cib.Values{}}
		for _, pair := range r.Pairs {
			p.Params[pair.Name] = pair.Value
		}
		all = append(all, p)
	}
	return all, nil
}
