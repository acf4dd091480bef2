package corosync

import (
	"regexp"
	"strings"
)

// configuration is a parsed corosync.conf(5): settings by path, such as
// "totem.token", and the nodes separately. Sections with the same name are merged.
type configuration struct {
	settings map[string]string
	nodes    []map[string]string
}

var opening = regexp.MustCompile(`^[ \t]*([a-z_]+)[ \t]*\{`)

func parse(text string) configuration {
	c := configuration{settings: map[string]string{}}
	var path []string
	for line := range strings.SplitSeq(text, "\n") {
		if strings.HasPrefix(strings.TrimLeft(line, " \t"), "#") {
			continue
		}
		section := strings.Join(path, ".")
		if m := opening.FindStringSubmatch(line); m != nil {
			path = append(path, m[1])
			if section+"."+m[1] == "nodelist.node" {
				c.nodes = append(c.nodes, map[string]string{})
			}
		} else if strings.HasPrefix(strings.TrimLeft(line, " \t"), "}") {
			path = path[:max(0, len(path)-1)]
		} else if m := setting.FindStringSubmatch(line); m != nil && section == "nodelist.node" {
			c.nodes[len(c.nodes)-1][m[1]] = m[2]
		} else if m != nil {
			c.settings[section+"."+m[1]] = m[2]
		}
	}
	return c
}

// node returns the settings of the node of that name, or nil.
func (c configuration) node(name string) map[string]string {
	for _, n := range c.nodes {
		if n["name"] == name {
			return n
		}
	}
	return nil
}
