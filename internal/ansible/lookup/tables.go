package lookup

import (
	"errors"
	"fmt"
	"iter"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// readTable returns the file that the options name, and a function to pass the values that
// are taken from it through.
func readTable(c Context, o *options, fallback string) (text string, taken func(string) string, err error) {
	name := o.text("file", fallback)
	text, decrypted, err := read(c, name)
	if err != nil {
		return "", nil, err
	}
	if text, err = decode(text, o.text("encoding", "utf-8")); err != nil {
		return "", nil, fmt.Errorf("%s: %w", name, err)
	}
	return text, func(s string) string {
		if decrypted {
			c.Conceal(s)
		}
		return s
	}, nil
}

func csvfile(c Context, terms []any, o *options) ([]any, error) {
	if len(terms) == 0 {
		return nil, errNoSearchKey
	}
	return eachText(csvField)(c, terms, o)
}

func csvField(c Context, term string, o *options) ([]any, error) {
	key, err := o.key(term, "col keycol default delimiter file encoding")
	if err != nil {
		return nil, err
	}
	text, taken, err := readTable(c, o, "ansible.csv")
	if err != nil {
		return nil, err
	}
	delimiter := []rune(strings.NewReplacer("TAB", "\t", `\t`, "\t").Replace(o.text("delimiter", "TAB")))
	if len(delimiter) != 1 {
		return nil, errors.New("expected a delimiter of one character")
	}
	keyColumn, column := o.integer("keycol", 0), o.integer("col", 1)
	for row := range rows(text, delimiter[0]) {
		if found, _ := cell(row, keyColumn); found == key {
			text, err := cell(row, column)
			return []any{taken(text)}, err
		}
	}
	if fallback := o.given["default"]; fallback != nil {
		return listed(fallback), unusable(fallback)
	}
	return nil, nil
}

// rows yields the rows of a table. As in Python, text may follow a closing quote; encoding/csv
// would read on to the next quote, across rows.
func rows(text string, delimiter rune) iter.Seq[[]string] {
	field := regexp.MustCompile(fmt.Sprintf(`\A(?:"((?:[^"]|"")*)"?)?([^\x{%x}\r\n]*)(\x{%[1]x})?`, delimiter))
	return func(yield func([]string) bool) {
		for text != "" {
			var row []string
			for more := true; more; {
				m := field.FindStringSubmatch(text)
				row, text, more = append(row, strings.ReplaceAll(m[1], `""`, `"`)+m[2]), text[len(m[0]):], m[3] != ""
			}
			text = strings.TrimLeft(text, "\r\n")
			if !yield(row) {
				return
			}
		}
	}
}

func cell(row []string, column int64) (string, error) {
	if n := int64(len(row)); column >= -n && column < n {
		return row[(column+n)%n], nil
	}
	return "", fmt.Errorf("the row has no column %d; the first is 0", column)
}

func ini(c Context, term string, o *options) (found []any, err error) {
	key, err := o.key(term, "type section file re encoding default case_sensitive allow_no_value allow_none interpolation")
	if err != nil {
		return nil, err
	}
	text, taken, err := readTable(c, o, "ansible.ini")
	if err != nil {
		return nil, err
	}
	s := section{exact: o.flag("case_sensitive", false), literal: !o.flag("interpolation", true), values: &jinja.Dict{}}
	name, bare := o.text("section", "global"), o.flag("allow_no_value", o.flag("allow_none", false))
	if o.text("type", "ini") == "properties" {
		text, name = "[properties]\n"+text, "properties"
	}
	if err := s.read(text, name, bare); err != nil {
		return nil, fmt.Errorf("%s: %w", o.text("file", "ansible.ini"), err)
	}
	pattern := pyregexp.Escape(s.fold(key)) + `\Z`
	if o.flag("re", false) {
		pattern = key
	}
	re, err := pyregexp.Compile(pattern, 0)
	if err != nil {
		return nil, err
	}
	matched := o.flag("re", false)
	for key, v := range s.values.All {
		m, err := re.Match(key.(string))
		matched = matched || m != nil
		if m != nil && v != nil {
			v, err = s.expand(v.(string), 0)
			found = append(found, taken(v.(string)))
		}
		if err != nil {
			return nil, err
		}
	}
	if !matched {
		return []any{o.text("default", "")}, nil
	}
	return found, nil
}

// section is one section of a file as Python's configparser reads it.
type section struct {
	values         *jinja.Dict // text, or nil for a key without a value
	exact, literal bool
}

func (s section) fold(key string) string {
	if s.exact {
		return key
	}
	return strings.ToLower(key)
}

// read fills the values from the sections DEFAULT and name.
func (s section) read(text, name string, allowBare bool) error {
	sections := map[string]*jinja.Dict{}
	var current *jinja.Dict
	key, depth, gap := "", 0, "\n"
	for i, line := range strings.Split(text, "\n") {
		trimmed := strings.TrimSpace(line)
		indent, separator := strings.Index(line, trimmed), strings.IndexAny(trimmed, "=:")
		previous, _ := current.Lookup(key)
		switch end := strings.LastIndexByte(trimmed, ']'); {
		case trimmed == "":
			gap += "\n"
			continue
		case trimmed[0] == '#' || trimmed[0] == ';':
			continue
		case previous != nil && indent > depth:
			current.Set(key, previous.(string)+gap+trimmed)
			indent = depth
		case trimmed[0] == '[' && end > 1:
			if sections[trimmed[1:end]] != nil {
				return fmt.Errorf("line %d repeats a section", i+1)
			}
			current, key = &jinja.Dict{}, ""
			sections[trimmed[1:end]] = current
		case current == nil || separator == 0 || separator < 0 && !allowBare:
			return fmt.Errorf("line %d is not a key and its value in a section", i+1)
		default:
			var v any
			key = s.fold(trimmed)
			if separator > 0 {
				key, v = s.fold(strings.TrimSpace(trimmed[:separator])), strings.TrimSpace(trimmed[separator+1:])
			}
			if _, twice := current.Lookup(key); twice {
				return fmt.Errorf("line %d: Duplicate option in its section", i+1)
			}
			current.Set(key, v)
		}
		depth, gap = indent, "\n"
	}
	if sections[name] == nil {
		return missingSection(name)
	}
	sections["DEFAULT"].All(s.add)
	sections[name].All(s.add)
	return nil
}

type missingSection string

func (name missingSection) Error() string { return fmt.Sprintf("No section is named %q", string(name)) }

func (s section) add(key, v any) bool {
	s.values.Set(key, v)
	return true
}

var reference = lazyregexp.New(`%(%|\([^)]+\)s)?`)

// maxExpansion limits a value in bytes, since each level of references can multiply it.
const maxExpansion = 1 << 20

// expand replaces %(key)s and %%.
func (s section) expand(text string, depth int) (_ string, err error) {
	if s.literal {
		return text, nil
	}
	size := 0
	text = reference().ReplaceAllStringFunc(text, func(ref string) (part string) {
		v, _ := s.values.Lookup(s.fold(strings.TrimSuffix(strings.TrimPrefix(ref, "%("), ")s")))
		switch {
		case ref == "%%" || err != nil:
			return "%"
		case v == nil || depth == 10:
			err = errors.New("a % in a value does not refer to another key; double it, or set interpolation=false")
		default:
			part, err = s.expand(v.(string), depth+1)
		}
		size += 1 + len(part)
		if size > maxExpansion {
			err = errors.New("the references in a value make it too long")
		}
		return part
	})
	return text, err
}
