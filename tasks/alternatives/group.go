package alternatives

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// entry is how a program is registered.
type entry struct {
	link      string
	priority  int
	followers map[string]Follower
}

func (e entry) String() string {
	text := fmt.Sprintf("present, at %s with priority %d", e.link, e.priority)
	for _, name := range slices.Sorted(maps.Keys(e.followers)) {
		text += fmt.Sprintf(", %s at %s to %s", name, e.followers[name].Link, e.followers[name].Path)
	}
	return text
}

// install returns the arguments that register the program.
func (e entry) install(name, path string) []string {
	args := []string{"--install", e.link, name, path, strconv.Itoa(e.priority)}
	for _, name := range slices.Sorted(maps.Keys(e.followers)) {
		args = append(args, "--slave", e.followers[name].Link, name, e.followers[name].Path)
	}
	return args
}

// group is what the probe says about a generic name and one program.
type group struct {
	entry
	exists, registered bool
	current, mode      string
}

// parse reads the probe's output. A record has the mode, the link, the name and link of each
// follower, and an empty line. Then each program has its path, its priority, and a path or an
// empty line for each follower.
func parse(got, program string) (g group, err error) {
	lines := strings.Split(got, "\n")
	next := func() (line string) {
		if len(lines) > 0 {
			line, lines = lines[0], lines[1:]
		}
		return line
	}
	first := next()
	g.exists = first == "exists"
	if !g.exists && first != "missing" {
		return g, fmt.Errorf("the probe printed %q, want exists or missing", first)
	}
	g.current, g.mode, g.link = next(), next(), next()
	var followers []Follower
	for name := next(); name != ""; name = next() {
		followers = append(followers, Follower{Name: name, Link: next()})
	}
	for path := next(); path != ""; path = next() {
		text := next() // Red Hat has "@family@" before the number, and a service after it
		number, _, _ := strings.Cut(text[strings.LastIndexByte(text, '@')+1:], " ")
		e := entry{link: g.link, followers: map[string]Follower{}}
		e.priority, err = strconv.Atoi(number)
		if err != nil {
			return g, fmt.Errorf("the database has %q as the priority of %s", text, path)
		}
		for _, f := range followers {
			f.Path = next()
			if f.Path != "" {
				e.followers[f.Name] = f
			}
		}
		if path == program {
			g.entry, g.registered = e, true
		}
	}
	return g, nil
}
