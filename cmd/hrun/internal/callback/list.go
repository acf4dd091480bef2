package callback

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/value"
)

// Lists says what to list. With none, only the names of the playbooks are printed.
type Lists struct{ Hosts, Tasks, Tags bool }

// Selection is what a run selects of one play.
type Selection struct {
	Hosts   []string
	Selects func(tags []string) bool
}

// List prints the plays that have been read, each with the selection at its index.
func (r *Run) List(playbooks []string, selected []Selection, lists Lists) {
	var b strings.Builder
	rest := r.plays
	for _, file := range playbooks {
		fmt.Fprintf(&b, "\nplaybook: %s\n", file)
		for n := 1; len(rest) > 0 && rest[0].Tree.Playbook == file && lists != (Lists{}); n++ {
			listPlay(&b, n, rest[0], selected[rest[0].Number-1], lists)
			rest = rest[1:]
		}
	}
	r.screen.print(plain, r.options.Mask(strings.TrimSuffix(b.String(), "\n")))
}

func listPlay(b *strings.Builder, n int, p observe.Play, s Selection, lists Lists) {
	patterns := p.Patterns()
	pattern, own := strings.Join(patterns, ","), withTags(p, nil, p.Tree.Tags)
	if p.Tree.Name == "" {
		p.Name = pattern
	}
	fmt.Fprintf(b, "\n  play #%d (%s): %s\tTAGS: [%s]\n", n, pattern, p.Name, strings.Join(own, ","))
	if lists.Hosts {
		fmt.Fprintf(b, "    pattern: ['%s']\n    hosts (%d):\n", strings.Join(patterns, "', '"), len(s.Hosts))
		for _, host := range s.Hosts {
			fmt.Fprintf(b, "      %s\n", host)
		}
	}
	if lists.Tasks {
		b.WriteString("    tasks:\n")
	}
	var all []string
	walk(p, slices.Concat(p.Tree.PreTasks, p.Tree.Roles, p.Tree.Tasks, p.Tree.PostTasks), "", own, func(title string, tags []string) {
		if !s.Selects(tags) {
			return
		}
		all = append(all, tags...)
		if lists.Tasks {
			fmt.Fprintf(b, "      %s\tTAGS: [%s]\n", title, strings.Join(tags, ", "))
		}
	})
	if lists.Tags {
		fmt.Fprintf(b, "      TASK TAGS: [%s]\n", strings.Join(withTags(p, all, nil), ", "))
	}
}

// walk visits the tasks as Ansible lists them: without includes, rescue and always sections.
func walk(p observe.Play, tasks []*project.Task, role string, outer []string, visit func(title string, tags []string)) {
	for _, t := range tasks {
		switch tags := withTags(p, outer, t.Tags); {
		case t.Role != nil:
			inner := t.Block.Tasks
			if t.Role.Go { // the last one stands for them
				inner = slices.Concat(inner[:len(inner)-1], p.GoTasks(t.Role, false))
			}
			walk(p, inner, strings.TrimPrefix(t.Role.Collection+"."+t.Role.Name, ".")+" : ", tags, visit)
		case t.Block != nil:
			walk(p, t.Block.Tasks, role, tags, visit)
		case t.Name != "" && t.Module == "include_role":
			visit(t.Name, tags)
		case t.Name != "":
			visit(role+t.Name, tags)
		default:
			visit(cmp.Or(t.Action, t.Module), tags)
		}
	}
}

// withTags returns the distinct tags of both lists, sorted.
func withTags(p observe.Play, tags []string, more []value.Node) []string {
	all := slices.Clone(tags)
	for _, tag := range more {
		all = append(all, p.Tags(tag)...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}
