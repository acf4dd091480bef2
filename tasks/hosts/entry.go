// Package hosts manages entries in hosts(5).
package hosts

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/text"
	"github.com/hrun-dev/hrun/tasks/internal/writable"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Entry ensures that /etc/hosts has one line for an address, with exactly these
// names. It updates the first line for the address and removes the rest, or
// appends a line if there is none. Comments and other addresses are kept.
//
// With manage_etc_hosts, cloud-init rewrites the file at every boot from
// /etc/cloud/templates/hosts.*.tmpl: disable that, or add a second Entry for
// the template. If a container engine mounts the file, it is written in place.
type Entry struct {
	Address netip.Addr
	Names   []string // the first is the canonical one, the others are aliases

	// Exclusive also removes the names from other addresses of the same family,
	// ignoring case. For example, Debian maps the host name to 127.0.1.1, which
	// peers cannot use.
	Exclusive bool

	// KeepFQDN keeps the fully qualified forms of the first name, such as
	// web.example.org for web, that are already listed with it or with the address.
	// They come first, so that hostname -f still prints them.
	KeepFQDN bool

	// Absent removes all lines for the address; Names must be empty.
	Absent bool

	Path string // empty means /etc/hosts
}

var (
	_ tasks.Task    = Entry{}
	_ tasks.Sampler = Entry{}
)

// label matches RFC 1123 host names, plus underscores, which occur in practice.
var label = lazyregexp.New(`^[A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_])?$`)

// Validate checks the address, names and path.
func (e Entry) Validate() error {
	var errs []error
	if !e.Address.IsValid() {
		errs = append(errs, errors.New("the address is missing"))
	}
	switch {
	case e.Absent && (e.Exclusive || len(e.Names) > 0):
		errs = append(errs, errors.New("an absent entry cannot have Names or Exclusive"))
	case !e.Absent && len(e.Names) == 0:
		errs = append(errs, errors.New("there are no names"))
	}
	for _, n := range e.Names {
		if len(n) > 253 || !label().MatchString(n) {
			errs = append(errs, fmt.Errorf("%q is not a valid host name", n))
		}
	}
	return errors.Join(append(errs, e.text().Validate())...)
}

func (e Entry) text() file.Text {
	if e.Path == "" {
		e.Path = "/etc/hosts"
	}
	return file.Text{Path: e.Path, Create: true}
}

func (e Entry) String() string {
	if e.Path != "" {
		return fmt.Sprintf("hosts entry %s in %s", e.Address, e.Path)
	}
	return fmt.Sprintf("hosts entry %s", e.Address)
}

// Probe prints type, mode and owner, and the whole text.
func (e Entry) Probe() sh.Script { return e.text().Probe() }

// Question implements [tasks.Questioner].
func (e Entry) Question() tasks.Question { return e.text().Question() }

// Plan compares the current content with the edited content.
func (e Entry) Plan(got string) (tasks.Change, error) {
	if err := e.Validate(); err != nil {
		return tasks.Change{}, err
	}
	c, err := e.text().Plan(got, e.edit)
	writable.Need(&c, e.text().Path)
	return c, err
}

// Effects implements [tasks.Declarer].
func (e Entry) Effects(string) tasks.Effects { return e.text().Effects(e.edit) }

func (e Entry) edit(old string) (string, error) { return text.DropBOM(old, e.rewrite), nil }

// Sample shows an empty table, and one with the entry.
func (e Entry) Sample() (before, after string) {
	const table = "file 644 0:0 root:root\ntext\n"
	if e.Absent {
		return table, table
	}
	return table, table + e.line() + "\n"
}

func (e Entry) rewrite(old string) string {
	if e.KeepFQDN && !e.Absent {
		e.Names = append(e.qualified(old), e.Names...)
	}
	var b strings.Builder
	found := e.Absent
	for line := range strings.Lines(old) {
		addr, names, ok := split(line)
		switch {
		case ok && addr == e.Address && found:
		case ok && addr == e.Address:
			found = true
			if slices.Equal(names, e.Names) {
				b.WriteString(line)
			} else {
				b.WriteString(text.Like(line, e.line()+remark(line)))
			}
		case ok && e.Exclusive && addr.Is4() == e.Address.Is4():
			b.WriteString(e.without(line, addr, names))
		default:
			b.WriteString(line)
		}
	}
	if !found {
		return text.Append(b.String(), e.line())
	}
	return text.Finish(old, b.String())
}

// lists reports whether name is one of names. Host names are case-insensitive.
func lists(names []string, name string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) })
}

// qualified returns the names in a table that KeepFQDN keeps.
func (e Entry) qualified(table string) (kept []string) {
	for line := range strings.Lines(table) {
		addr, names, ok := split(line)
		if !ok || addr != e.Address && !lists(names, e.Names[0]) {
			continue
		}
		for _, n := range names {
			if strings.HasPrefix(strings.ToLower(n), strings.ToLower(e.Names[0])+".") && !lists(kept, n) && !lists(e.Names, n) {
				kept = append(kept, n)
			}
		}
	}
	return kept
}

func (e Entry) line() string { return e.Address.String() + " " + strings.Join(e.Names, " ") }

// remark returns a line's trailing comment, including any blanks before it.
func remark(line string) string {
	before, comment, ok := strings.Cut(strings.TrimRight(line, " \t\r\n"), "#")
	if !ok {
		return ""
	}
	return before[len(strings.TrimRight(before, " \t")):] + "#" + comment
}

// without removes e's names from another address's line, and drops the line if
// none remain.
func (e Entry) without(line string, addr netip.Addr, names []string) string {
	rest := slices.DeleteFunc(slices.Clone(names), func(n string) bool { return lists(e.Names, n) })
	switch len(rest) {
	case len(names):
		return line
	case 0:
		return ""
	}
	return text.Like(line, addr.String()+" "+strings.Join(rest, " ")+remark(line))
}

// split reads a line of hosts(5); ok is false if it names no address.
func split(line string) (addr netip.Addr, names []string, ok bool) {
	line, _, _ = strings.Cut(line, "#")
	fields := strings.Fields(line)
	if len(fields) < 2 {
		return addr, nil, false
	}
	addr, err := netip.ParseAddr(fields[0])
	return addr, fields[1:], err == nil
}
