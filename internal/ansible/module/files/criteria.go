package files

import (
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// criteria say which files find returns.
type criteria struct {
	patterns, excludes []*pyregexp.Regexp
	prefilter          sh.Script     // alternatives for find(1) that let at least the patterns pass
	kind               hostfile.Kind // empty means any
	hidden             bool
	age, size          int64 // at least that or, if negative, at most
	stamp              string
	mode               fileattr.Mode
	exact              bool
	contains           *pyregexp.Regexp
	whole              bool
	encoding           charset
}

func criteriaOf(c *module.Call) criteria {
	w := criteria{
		kind: hostfile.Kind(strings.TrimPrefix(c.Choice("file_type", "file", "any", "directory", "link"), "any")), hidden: c.Bool("hidden", false),
		age:   quantity(c, "age", map[string]int64{"": 1, "s": 1, "m": 60, "h": 3600, "d": 86400, "w": 7 * 86400}),
		size:  quantity(c, "size", map[string]int64{"": 1, "b": 1, "k": 1 << 10, "m": 1 << 20, "g": 1 << 30, "t": 1 << 40}),
		stamp: c.Choice("age_stamp", "mtime", "atime", "ctime"), mode: filecall.ReadMode(c.Args, "mode"), exact: c.Bool("exact_mode", true),
		whole: c.Bool("read_whole_file", false), encoding: charsetNamed(c.String("encoding")),
	}
	if _, text := c.Value("mode").(string); c.Has("mode") && !text {
		c.Invalid("mode must be text: put it in quotes")
	}
	compile := func(pattern string) *pyregexp.Regexp {
		re, err := pyregexp.Compile(pattern, 0)
		if err != nil {
			c.Invalid("%w", err)
		}
		return re
	}
	regex := c.Bool("use_regex", false)
	names := func(arg string) (all []*pyregexp.Regexp) {
		for _, pattern := range c.Strings(arg) {
			if !regex {
				pattern = "(?s:" + globPattern(pattern, ".") + `)\Z`
			}
			all = append(all, compile(pattern))
		}
		return all
	}
	w.patterns, w.excludes = names("patterns"), names("excludes")
	if globs := c.Strings("patterns"); !regex && !strings.ContainsAny(strings.Join(globs, ""), `[?\`) {
		for _, glob := range globs {
			w.prefilter += " -o -name " + sh.Word(glob)
		}
	}
	if c.Has("contains") {
		w.contains = compile(c.String("contains"))
	}
	return w
}

var (
	withUnit = lazyregexp.New(`^(-?\d+)([a-z]?)$`)
	globPart = lazyregexp.New(`(?s)\*+|\[!?\]?[^\]]*\]|.`)
)

func quantity(c *module.Call, name string, units map[string]int64) int64 {
	if !c.Has(name) {
		return 0
	}
	m := withUnit().FindStringSubmatch(strings.ToLower(c.String(name)))
	if m == nil || units[m[2]] == 0 {
		c.Invalid("%s must be a whole number with an optional unit, not %q", name, c.String(name))
		return 0
	}
	n, _ := strconv.ParseInt(m[1], 10, 64)
	return n * units[m[2]]
}

// globPattern translates a shell pattern. anything is what ? and a single * match.
func globPattern(glob, anything string) string {
	return globPart().ReplaceAllStringFunc(glob, func(part string) string {
		switch {
		case part == "*":
			return anything + "*"
		case part[0] == '*':
			return ".*"
		case part == "?":
			return anything
		case part[0] == '[' && len(part) > 2 && part != "[!]":
			set, negated := strings.CutPrefix(part[1:len(part)-1], "!")
			set = strings.NewReplacer(`\`, `\\`, "^", `\^`, "[", `\[`, "]", `\]`).Replace(set)
			if negated {
				set = "^" + set
			}
			return "[" + set + "]"
		}
		return regexp.QuoteMeta(part)
	})
}

// met tests everything but the content.
func (w criteria) met(e entry, now float64) (bool, error) {
	name, kind := path.Base(e.name), hostfile.KindOf(e.raw)
	within := func(value float64, limit int64) bool {
		return limit == 0 || limit > 0 && value >= float64(limit) || limit < 0 && value <= float64(-limit)
	}
	bits, want := e.raw&0o7777, w.mode.Apply(0, false)
	switch {
	case name[0] == '.' && !w.hidden, w.kind != "" && kind != w.kind,
		!within(now-seconds(e.times[w.stamp]), w.age), kind == hostfile.Regular && !within(float64(e.size), w.size),
		w.mode != "" && (w.exact && bits != want || !w.exact && bits&want == 0):
		return false, nil
	}
	included, err := matchesAny(w.patterns, name)
	if err != nil || !included && len(w.patterns) > 0 {
		return false, err
	}
	excluded, err := matchesAny(w.excludes, name)
	return !excluded, err
}

func matchesAny(patterns []*pyregexp.Regexp, name string) (bool, error) {
	for _, re := range patterns {
		if m, err := re.Match(name); m != nil || err != nil {
			return m != nil, err
		}
	}
	return false, nil
}
