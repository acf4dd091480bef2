package haproxy

import (
	"slices"
	"strings"
)

// section is a section of haproxy.cfg, parsed just enough to find names and
// addresses.
type section struct {
	kind, name string
	lines      map[string][][]string // by keyword, the arguments of each line that has any
	binds      []bindLine            // outside of conditional blocks
}

// bindLine is a line that opens listening sockets.
type bindLine struct {
	addresses string // separated by commas
	options   []string
	datagram  bool
}

func (s *section) add(keyword string, args []string, conditional bool) {
	s.lines[keyword] = append(s.lines[keyword], args)
	switch {
	case conditional:
	case keyword == "bind" || keyword == "dgram-bind":
		s.binds = append(s.binds, bindLine{args[0], args[1:], keyword == "dgram-bind"})
	case keyword == "stats" && len(args) > 1 && args[0] == "socket":
		s.binds = append(s.binds, bindLine{args[1], args[2:], false})
	}
}

func (s section) has(keywords ...string) bool {
	return slices.ContainsFunc(keywords, func(k string) bool { return len(s.lines[k]) > 0 })
}

func (s section) isBackend() bool { return s.kind == "backend" || s.kind == "listen" }

func parse(text string) (all []section) {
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
			s := section{kind: keyword, lines: map[string][][]string{}}
			if len(args) > 0 {
				s.name = args[0]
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

func (p Proxy) sections() []section {
	text, _ := p.WithDefaults().render() // On reports the error
	return parse(text)
}

// BackendNames returns the names of the backends that have servers, including those
// of snippets and of Config. If File is set, call [Proxy.Load] first.
func (p Proxy) BackendNames() (names []string) {
	for _, s := range p.sections() {
		if s.isBackend() && s.has("server", "server-template") {
			names = append(names, s.name)
		}
	}
	return names
}

// sharedNames returns the names that a frontend and a backend both have.
func (p Proxy) sharedNames() (names []string) {
	sections := p.sections()
	for _, f := range sections {
		if f.kind == "frontend" && slices.ContainsFunc(sections, func(b section) bool { return b.kind == "backend" && b.name == f.name }) {
			names = append(names, f.name)
		}
	}
	return names
}
