package reporttext

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
)

// mostNames is how many packages a summary names for each verb.
const mostNames = 8

// Packages names the packages of a step whose sides have a line for each: its name, and its state or
// version. The result is zero for any other step.
func Packages(was, want string) tasks.Summary {
	before, after := strings.Split(was, "\n"), strings.Split(want, "\n")
	if len(before) != len(after) {
		return tasks.Summary{}
	}
	var installs, updates, removes []string
	for i, line := range before {
		name, from, hasState := strings.Cut(line, " ")
		other, to, _ := strings.Cut(after[i], " ")
		switch {
		case !hasState || !strings.HasPrefix(strings.ToLower(other), strings.ToLower(name)): // a requirement may follow
			return tasks.Summary{}
		case isMissing(to):
			removes = append(removes, name)
		case isMissing(from):
			installs = append(installs, name)
		default:
			updates = append(updates, name)
		}
	}
	var planned, done []string
	add := func(verb, past string, names []string) {
		if more := len(names) - mostNames; more > 1 {
			names = append(names[:mostNames], fmt.Sprintf("and %d more", more))
		}
		if list := strings.Join(names, " "); list != "" {
			planned, done = append(planned, "would "+verb+" "+list), append(done, past+" "+list)
		}
	}
	add("install", "installed", installs)
	add("update", "updated", updates)
	add("remove", "removed", removes)
	return tasks.Summary{Planned: strings.Join(planned, ", "), Done: strings.Join(done, ", ")}
}

func isMissing(state string) bool {
	return slices.Contains([]string{"absent", "not-installed", "config-files", "deleted"}, state[strings.LastIndexByte(state, ' ')+1:])
}
