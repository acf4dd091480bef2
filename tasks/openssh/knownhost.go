package openssh

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/marked"
	"github.com/hrun-dev/hrun/tasks/internal/text"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// systemFile is what ssh reads for every user, ssh_config(5).
const systemFile = "/etc/ssh/ssh_known_hosts"

// KnownHost ensures that ssh knows exactly these keys for these host names.
// Entries with other keys, for example from before a key rotation, are removed.
// A line that also lists other names keeps those.
//
// Hashed names are recognized, but new lines are not hashed. Patterns and
// revoked keys are kept. Keys for the names are also removed from the second
// file that ssh reads, such as ~/.ssh/known_hosts2.
type KnownHost struct {
	// Names lists host names or addresses as passed to ssh, with "[NAME]:PORT"
	// for other ports; "[NAME]:22" means NAME. With Authority they are patterns,
	// such as "*.example.org".
	Names []string

	// Keys holds lines in *.pub format; comments are dropped. At least one is
	// required unless Absent is set.
	Keys []string

	// Authority trusts the keys as an SSH CA for the names ("@cert-authority").
	// Other CAs for the same list of names are removed.
	Authority bool

	Absent bool // no keys for the names; also satisfied if User does not exist; Keys must be empty

	// User selects that user's ~/.ssh/known_hosts, and makes it private. Empty
	// means the system-wide /etc/ssh/ssh_known_hosts.
	User string

	home, system string // empty means the user's home and systemFile
}

var (
	_ tasks.Task    = KnownHost{}
	_ tasks.Sampler = KnownHost{}
)

// Validate checks the names, keys and user.
func (h KnownHost) Validate() error {
	var errs []error
	if len(h.Names) == 0 {
		errs = append(errs, errors.New("there are no names"))
	}
	for _, n := range h.Names {
		if n == "" || strings.ContainsAny(n, " \t\r\n\x00,|@#") || n[0] == '!' || !h.Authority && strings.ContainsAny(n, "*?") {
			errs = append(errs, fmt.Errorf("%q is not a valid host name", n))
		}
	}
	if (len(h.Keys) == 0) != h.Absent {
		errs = append(errs, errors.New("set either Keys or Absent"))
	}
	for _, line := range h.Keys {
		k, err := parseKey(line)
		if err == nil && k.options != "" {
			err = fmt.Errorf("%q has extra text before the key", shortened(line))
		}
		errs = append(errs, err)
	}
	if h.User != "" {
		errs = append(errs, h.file().validate())
	}
	return errors.Join(errs...)
}

func (h KnownHost) file() dotFile { return dotFile{user: h.User, name: "known_hosts", home: h.home} }

func (h KnownHost) text() file.Text {
	if h.system == "" {
		h.system = systemFile
	}
	return file.Text{Path: h.system, Create: true}
}

// String returns "known host NAMES", followed by the user if set.
func (h KnownHost) String() string {
	name := "known host " + strings.Join(h.Names, ",")
	if h.Authority {
		name = "known authority of hosts " + strings.Join(h.Names, ",")
	}
	if h.User != "" {
		name += " of " + h.User
	}
	return name
}

// Probe prints the same as [AuthorizedKeys.Probe] if User is set, and
// [file.Text.Probe] otherwise.
func (h KnownHost) Probe() sh.Script {
	if h.User != "" {
		return h.file().probe()
	}
	return printSecond(sh.Word(h.text().Path+"2")) + `if [ -L "$q" ]; then l=$(readlink "$q") && printf '` + linked + `%s\n' "$l" || exit; fi
` + h.text().Probe()
}

// Plan compares the current content with the edited content.
func (h KnownHost) Plan(got string) (tasks.Change, error) {
	if err := h.Validate(); err != nil {
		return tasks.Change{}, err
	}
	none := KnownHost{Names: h.Names, Authority: h.Authority, Absent: true}
	if h.User != "" {
		return h.file().plan(got, h.rewrite, none.rewrite)
	}
	old, got := marked.Cut(got, second)
	other := file.Text{Path: h.text().Path + "2"}
	is := other.Prints(old)
	if target, rest, _ := strings.Cut(got, "\n"); strings.HasPrefix(target, linked) {
		is, got = "link "+strings.TrimPrefix(target, linked)+"\n", rest
	}
	c, err := h.text().Plan(got, func(old string) (string, error) { return h.rewrite(old), nil })
	if missing := (*file.MissingError)(nil); h.Absent && errors.As(err, &missing) {
		return tasks.Change{Tentative: err.Error()}, nil
	}
	if err != nil || none.rewrite(old) == old {
		return c, err
	}
	more, err := other.Plan(is, func(old string) (string, error) { return none.rewrite(old), nil })
	for _, s := range more.Steps {
		s.Field += " of " + other.Path
		c.Steps = append(c.Steps, s)
	}
	return c, err
}

// lines returns the wanted lines.
func (h KnownHost) lines() []entry {
	var es []entry
	for _, line := range h.Keys {
		k, _ := parseKey(line) // already validated
		if slices.ContainsFunc(es, func(e entry) bool { return e.key.same(k) }) {
			continue // ssh-keyscan(1) of several names prints a key for each
		}
		e := entry{names: strings.Join(h.Names, ","), key: key{kind: k.kind, blob: k.blob}}
		if h.Authority {
			e.marker = authority
		}
		es = append(es, e)
	}
	return es
}

// rewrite keeps correct entries in place, removes conflicting ones, and appends
// missing ones. Several hashed lines, with one name each, are equivalent to one
// line with all names.
func (h KnownHost) rewrite(old string) string {
	h.Names = looked(h.Names)
	return text.DropBOM(old, h.edit)
}

// looked returns the names as ssh looks them up: without the default port.
func looked(names []string) (all []string) {
	for _, n := range names {
		if host, ok := strings.CutSuffix(n, "]:22"); ok && strings.HasPrefix(host, "[") && len(host) > 1 {
			n = host[1:]
		}
		if !slices.Contains(all, n) {
			all = append(all, n)
		}
	}
	return all
}

func (h KnownHost) edit(old string) string {
	wanted := h.lines()
	var b strings.Builder
	known := make(map[string][]string) // names by key
	for line := range strings.Lines(old) {
		e, ok := parseEntry(line)
		matched := h.matched(e)
		switch {
		case !ok || len(matched) == 0:
			b.WriteString(line)
		case h.wants(wanted, e) && !slices.ContainsFunc(matched, func(n string) bool { return slices.Contains(known[e.key.blob], n) }):
			known[e.key.blob] = append(known[e.key.blob], matched...)
			b.WriteString(line)
		case e.without(matched) != "":
			b.WriteString(text.Like(line, e.without(matched)))
		}
	}
	edited := b.String()
	for _, w := range wanted {
		var missing []string
		for _, n := range h.Names {
			if !slices.Contains(known[w.key.blob], n) {
				missing = append(missing, n)
			}
		}
		if len(missing) > 0 {
			w.names = strings.Join(missing, ",")
			edited = text.Append(edited, w.String())
		}
	}
	return text.Finish(old, edited)
}

// wants reports whether the entry has one of the wanted keys.
func (h KnownHost) wants(wanted []entry, e entry) bool {
	return slices.ContainsFunc(wanted, func(w entry) bool { return w.key.same(e.key) })
}

// matched returns the names that e covers, if it is of the right kind. A CA
// entry matches only if its whole pattern list does.
func (h KnownHost) matched(e entry) []string {
	switch {
	case h.Authority:
		if e.marker == authority && strings.EqualFold(e.names, strings.Join(h.Names, ",")) {
			return h.Names
		}
		return nil
	case e.marker != "":
		return nil
	}
	var names []string
	for _, n := range h.Names {
		if e.has(n) {
			names = append(names, n)
		}
	}
	return names
}

// Sample simulates a missing known hosts file.
func (h KnownHost) Sample() (before, after string) {
	text := h.rewrite("")
	switch {
	case h.User != "":
		return h.file().sample(text)
	case text == "":
		return "absent\n", "absent\n"
	}
	return "absent\n", "file 644 0:0 root:root\ntext\n" + text
}
