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
}

func (s section) has(keywords ...string) bool {
	return slices.ContainsFunc(keywords, func(k string) bool { return len(s.lines[k]) > 0 })
}

func (s section) isBackend() bool { return s.kind == "backend" || s.kind == "listen" }

func parse(text string) (all []section) {
	for line := range strings.Lines(strings.NewReplacer(`"`, "", "'", "").Replace(text)) {
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		switch keyword, args := words[0], words[1:]; keyword {
		case "global", "defaults", "frontend", "backend", "listen", "peers", "resolvers", "ring", "log-forward":
			s := section{kind: keyword, lines: map[string][][]string{}}
			if len(args) > 0 {
				s.name = args[0]
			}
			all = append(all, s)
		default:
			if len(all) > 0 && len(args) > 0 {
				lines := all[len(all)-1].lines
				lines[keyword] = append(lines[keyword], args)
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
