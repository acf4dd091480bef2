package sshconfig

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/input"
)

const fileLimit = 64 << 20 // bytes

// file is a parsed file. Generated files have a section for each of thousands of hosts,
// so sections are indexed by name.
type file struct {
	sections []section
	byName   map[string][]int // Host sections without wildcards
	general  []int            // all other sections
	unsafe   bool             // another user can change it
}

// section is a Host or Match line and its options. A file's first section has no head.
type section struct {
	head     Option
	criteria []criterion
	options  []Option
}

func readFile(ctx context.Context, path string) (*file, error) {
	text, err := input.File(ctx, path, fileLimit)
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	f := &file{sections: []section{{}}, general: []int{0}, byName: map[string][]int{}}
	f.unsafe = len(text) > 0 && writableByOthers(info)
	for i, line := range strings.Split(string(input.Text(text)), "\n") {
		name, value := Split(line)
		if name == "" || name[0] == '#' {
			continue
		}
		o, err := NewOption(name, value, fmt.Sprintf("%s:%d", path, i+1))
		if err == nil {
			err = f.add(o)
		}
		if err != nil {
			return nil, err
		}
	}
	return f, nil
}

func (f *file) add(o Option) (err error) {
	s, index := section{head: o}, len(f.sections)
	switch {
	case o.Key == "match":
		s.criteria, err = parseCriteria(o)
		f.general = append(f.general, index)
	case o.Key != "host":
		last := &f.sections[index-1]
		last.options = append(last.options, o)
		return nil
	case strings.ContainsAny(strings.Join(o.Args, ""), "*?"):
		f.general = append(f.general, index)
	default:
		for _, name := range o.Args {
			f.byName[name] = append(f.byName[name], index)
		}
	}
	f.sections = append(f.sections, s)
	return err
}

// candidates returns the indexes of the sections that may apply to a host, in order.
func (f *file) candidates(host string) []int {
	all := slices.Concat(f.general, f.byName[host])
	slices.Sort(all)
	return slices.Compact(all)
}
