// Package proxyconf reads haproxy.cfg.
package proxyconf

import (
	"slices"
	"strings"
)

// Section is a section of haproxy.cfg, parsed just enough to find names and
// addresses.
type Section struct {
	Kind, Name string
	Lines      map[string][][]string // by keyword, the arguments of each line that has any
	Binds      []Bind                // outside of conditional blocks
}

// Bind is a line that opens listening sockets.
type Bind struct {
	Addresses string // separated by commas
	Options   []string
	Datagram  bool
}

func (s *Section) add(keyword string, args []string, conditional bool) {
	s.Lines[keyword] = append(s.Lines[keyword], args)
	switch {
	case conditional:
	case keyword == "bind" || keyword == "dgram-bind":
		s.Binds = append(s.Binds, Bind{args[0], args[1:], keyword == "dgram-bind"})
	case keyword == "stats" && len(args) > 1 && args[0] == "socket":
		s.Binds = append(s.Binds, Bind{args[1], args[2:], false})
	}
}

// Has reports whether the section has a line with one of the keywords.
func (s Section) Has(keywords ...string) bool {
	return slices.ContainsFunc(keywords, func(k string) bool { return len(s.Lines[k]) > 0 })
}

// IsBackend reports whether the section can have servers.
func (s Section) IsBackend() bool { return s.Kind == "backend" || s.Kind == "listen" }

// Parse returns the sections of a configuration, in order.
func Parse(text string) (all []Section) {
	conditions := 0
	for line := range strings.Lines(strings.NewReplacer(`"`, "", "'", "").Replace(text)) {
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		switch keyword, args := words[0], words[1:]; keyword {
		case ".if":
			conditions++
		case ".endif":
			conditions--
		case "global", "defaults", "frontend", "backend", "listen", "peers", "resolvers", "ring", "log-forward":
			s := Section{Kind: keyword, Lines: map[string][][]string{}}
			if len(args) > 0 {
				s.Name = args[0]
			}
			all = append(all, s)
		default:
			if len(all) > 0 && len(args) > 0 {
				all[len(all)-1].add(keyword, args, conditions > 0)
			}
		}
	}
	return all
}
