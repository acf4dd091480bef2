package nftables

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Table ensures that an nftables table has exactly these rules, or is absent.
// Rules are replaced in one atomic transaction, and other tables are left
// alone.
//
// Rules are compared semantically: the probe loads them into a temporary
// network namespace, and compares the nft(8) listing with the host's. It
// ignores counters and the elements of dynamic or timeout sets, although
// replacing the table resets them. Probing loads any kernel modules that the
// rules need.
//
// Another table can still drop a packet that this one accepts. The task warns
// if firewalld has a table.
//
// On apply, the task records the text's digest and the resulting listing in
// hrun's state directory. While both match, the probe skips the namespace,
// which is its slowest part. It relies on the record alone if the host cannot
// create namespaces, or the rules refer to interfaces by index (iif, oif,
// flowtables, the netdev family).
type Table struct {
	Family string // ip, ip6, inet, arp, bridge or netdev; empty means inet
	Name   string // e.g. filter
	Rules  string // the table's body, without the braces: chains, sets and so on
	Absent bool   // remove the table; Rules must be empty

	// Persistent also loads the table at boot, which needs systemd; see the package documentation.
	// With Absent, it removes the files that do so.
	Persistent bool

	state   string // overrides $hrun_state if set
	isSaved bool   `definition:"-"` // it is part of a Persistent table
}

var (
	_ tasks.Task    = Table{}
	_ tasks.Sampler = Table{}
)

// RefusedError reports that nft(8) rejects the rules.
type RefusedError struct {
	Table   string
	Message string // nft's error output
}

func (e *RefusedError) Error() string {
	return fmt.Sprintf("nft rejects the rules of table %s: %s", e.Table, e.Message)
}

var (
	families = []string{"ip", "ip6", "inet", "arp", "bridge", "netdev"}
	nameForm = lazyregexp.New(`^[A-Za-z_][A-Za-z0-9_.-]*$`)
)

// Validate checks the family and name, and that the rules cannot escape their
// table.
func (t Table) Validate() error {
	var errs []error
	if t.Family != "" && !slices.Contains(families, t.Family) {
		errs = append(errs, fmt.Errorf("family %q is not one of %s", t.Family, strings.Join(families, " ")))
	}
	if len(t.Name) > 255 || !nameForm().MatchString(t.Name) {
		errs = append(errs, fmt.Errorf("%q is not a valid table name", t.Name))
	}
	if t.Absent && t.Rules != "" {
		errs = append(errs, errors.New("an absent table cannot have Rules"))
	}
	if !closed(t.Rules) {
		errs = append(errs, errors.New("the rules contain unbalanced braces or quotes, or a NUL byte"))
	}
	return errors.Join(errs...)
}

func (t Table) String() string { return "nftables " + t.table() }

// table names the table as nft(8) does.
func (t Table) table() string {
	if t.Family == "" {
		t.Family = "inet"
	}
	return "table " + t.Family + " " + t.Name
}

// Text returns an nft -f script that creates or replaces the table.
func (t Table) Text() string {
	if t.Absent {
		return t.table() + "\ndelete " + t.table() + "\n"
	}
	return t.table() + "\ndelete " + t.table() + "\n" + t.body()
}

func (t Table) body() string {
	rules := t.Rules
	if rules != "" && !strings.HasSuffix(rules, "\n") {
		rules += "\n"
	}
	return t.table() + " {\n" + rules + "}\n"
}

// closed reports whether the braces and quotes in text are balanced.
func closed(text string) bool {
	depth, quoted, comment := 0, false, false
	for _, c := range text {
		switch {
		case c == 0:
			return false
		case comment:
			comment = c != '\n'
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '#':
			comment = true
		case c == '{':
			depth++
		case c == '}':
			depth--
		}
		if depth < 0 {
			return false
		}
	}
	return depth == 0 && !quoted
}

// Plan compares the rules. It returns a [RefusedError] if nft rejects them.
func (t Table) Plan(got string) (c tasks.Change, err error) {
	if err := t.Validate(); err != nil {
		return c, err
	}
	if t.Persistent {
		return t.persistence().Change(got)
	}
	s, err := t.parse(got)
	if err != nil {
		return c, err
	}
	if s.firewalld && !t.Absent {
		c.Warning = warning.FirewalldConflict.Label("firewalld has rules on this host, too: it may still reject what " + t.table() + " accepts; allow that traffic with firewall-cmd, or stop firewalld")
	}
	if s.otherAtBoot {
		c.Warning = warning.Join(c.Warning, warning.RulesAtBoot.Labelf("the next boot loads other rules for %s from %s; to change or remove those, set Persistent", t.table(), t.savedPath()))
	}
	const absent = "absent"
	was := absent
	if s.live != "" {
		was = s.live
	}
	switch {
	case s.verdict == "same" && !t.Absent:
		return c, nil
	case s.verdict == "none" && t.Absent:
		c.Tentative = "cannot list tables: nft is not installed"
		return c, nil
	case s.verdict == "none":
		return c, errors.New("there is no nft(8); install the package nftables first")
	case s.verdict == "refused":
		return c, &RefusedError{Table: strings.TrimPrefix(t.table(), "table "), Message: strings.TrimSpace(s.wanted)}
	case t.Absent:
		c.Differ("table", was, absent, sh.Lines(sh.Cmd("nft", "delete "+t.table()), t.forget()))
		return c, nil
	}
	set := sh.Lines(sh.Feed([]byte(t.Text()), "nft -f -"), t.note())
	if s.verdict == "normal" {
		c.Differ("rules", was, s.wanted, set)
		return c, nil
	}
	if s.wanted != t.digest()+"\n"+s.live {
		want := t.body()
		if want == was {
			want += "# not noted yet\n"
		}
		c.Differ("rules", was, want, set)
	}
	return c, nil
}

// Sample shows a host with nft and without the table, and one with it.
func (t Table) Sample() (before, after string) {
	if t.Persistent {
		return t.persistence().Sample()
	}
	if t.Absent {
		return "ready\n", "ready\n"
	}
	var wanted, live strings.Builder
	for line := range strings.Lines(t.body()) {
		wanted.WriteString("+" + line)
		live.WriteString("=" + line)
	}
	before = "normal\n" + wanted.String()
	return before, before + live.String()
}
