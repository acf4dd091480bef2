package corosync

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// configuration is a parsed corosync.conf(5): settings by path, such as
// "totem.token", and the nodes separately. The values of a repeated setting, such as
// the port of each link, are joined with spaces.
type configuration struct {
	settings map[string]string
	nodes    []map[string]string
}

var (
	opening = lazyregexp.New(`^[ \t]*([a-z_]+)[ \t]*\{`)
	setting = lazyregexp.New(`^[ \t]*([^\s:#]+)[ \t]*:[ \t]*(.*?)[ \t]*$`)
)

func parse(text string) configuration {
	c := configuration{settings: map[string]string{}}
	var path []string
	for line := range strings.SplitSeq(text, "\n") {
		if strings.HasPrefix(strings.TrimLeft(line, " \t"), "#") {
			continue
		}
		section := strings.Join(path, ".")
		if m := opening().FindStringSubmatch(line); m != nil {
			path = append(path, m[1])
			if section+"."+m[1] == "nodelist.node" {
				c.nodes = append(c.nodes, map[string]string{})
			}
		} else if strings.HasPrefix(strings.TrimLeft(line, " \t"), "}") {
			path = path[:max(0, len(path)-1)]
		} else if m := setting().FindStringSubmatch(line); m != nil && section == "nodelist.node" {
			c.nodes[len(c.nodes)-1][m[1]] = m[2]
		} else if m != nil {
			key := section + "." + m[1]
			c.settings[key] = strings.TrimSpace(c.settings[key] + " " + m[2])
		}
	}
	return c
}

// matching returns the settings whose paths match.
func (c configuration) matching(paths *regexp.Regexp) map[string]string {
	all := maps.Clone(c.settings)
	maps.DeleteFunc(all, func(path, _ string) bool { return !paths.MatchString(path) })
	return all
}

// except returns the settings whose paths do not match.
func (c configuration) except(paths *regexp.Regexp) map[string]string {
	all := maps.Clone(c.settings)
	maps.DeleteFunc(all, func(path, _ string) bool { return paths.MatchString(path) })
	return all
}

// node returns the settings of the node with that id, or nil.
func (c configuration) node(id string) map[string]string {
	for _, n := range c.nodes {
		if n["nodeid"] == id {
			return n
		}
	}
	return nil
}

// sameNodes reports whether two configurations list the same ids.
func (c configuration) sameNodes(other configuration) bool {
	return len(c.nodes) == len(other.nodes) && !slices.ContainsFunc(other.nodes, func(n map[string]string) bool { return c.node(n["nodeid"]) == nil })
}

// belongsTo is false for another cluster with a single node, as Debian's package sets up.
func (c configuration) belongsTo(cluster string) bool {
	return c.settings["totem.cluster_name"] == cluster || len(c.nodes) > 1
}
