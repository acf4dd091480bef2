package convertcmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convertcmd/plans"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/runner/report"
)

// comparison is the report on two checks that have ended.
type comparison struct {
	sides [2]*side
	flags *convertFlags
	in    *invocation.Invocation
	split *secret.Set // the secrets of both, without quotes
}

func newComparison(sides [2]*side, flags *convertFlags, in *invocation.Invocation) comparison {
	c := comparison{sides: sides, flags: flags, in: in, split: new(secret.Set)}
	for _, s := range sides {
		for _, known := range s.job.Secrets() {
			for line := range strings.Lines(known.Reveal()) {
				c.split.Add(unquoted(line))
			}
		}
	}
	return c
}

// unquoted returns what is left of a text however a shell splits it into words and quotes those again.
func unquoted(text string) string {
	return strings.Join(strings.Fields(strings.NewReplacer(`'`, "", `"`, "", `\`, "").Replace(text)), " ")
}

// comparisonObject is the JSON object of kind "comparison". It is free of secrets.
type comparisonObject struct {
	V           int             `json:"v"`
	Time        time.Time       `json:"time"`
	Kind        string          `json:"kind"`
	Host        string          `json:"host"`
	Result      string          `json:"result"`
	Same        []findingObject `json:"same"`
	Differences []findingObject `json:"differences"`
	Unknown     []findingObject `json:"unknown"`
	Unmatched   int             `json:"unmatched"` // how many of those only one side is known to have
}

type findingObject struct {
	Type      string      `json:"type"`
	Name      string      `json:"name"`
	Attribute string      `json:"aspect,omitempty"`
	Original  *sideObject `json:"original,omitempty"`
	Port      *sideObject `json:"port,omitempty"`
	Diff      string      `json:"diff,omitempty"`
}

type sideObject struct {
	Value  string `json:"value,omitempty"`
	Task   string `json:"task"`
	Source string `json:"source,omitempty"`
	Why    string `json:"why,omitempty"`
}

// The results of a host.
const (
	same       = "same"
	different  = "different"
	incomplete = "incomplete"
	failed     = "failed"
)

// report prints the comparison, and returns the error that sets the exit code.
func (c comparison) report() (err error) {
	var objects []comparisonObject
	count := map[string]int{}
	for _, host := range hosts(c.sides) {
		o := c.compare(host)
		objects = append(objects, o)
		count[o.Result]++
		if c.flags.output.JSON() {
			err = cmp.Or(err, printJSON(c.in, o))
		}
	}
	if !c.flags.output.JSON() {
		err = printText(c.in, c.text(objects, count))
	}
	switch {
	case count[different] > 0:
		return &cmderr.StatusError{Status: 3, Err: err}
	case count[incomplete]+count[failed] > 0 && c.flags.detailed:
		return &cmderr.StatusError{Status: 6, Err: err}
	}
	return err
}

func (c comparison) compare(host string) comparisonObject {
	r := plans.Compare(&c.sides[0].check, &c.sides[1].check, host)
	o := comparisonObject{report.JSONVersion, time.Now(), "comparison", host, same, c.findings(r.Same), c.findings(r.Differences), c.findings(r.Unknown), r.Unmatched}
	switch {
	case r.Broken:
		o.Result = failed
	case len(r.Differences) > 0:
		o.Result = different
	case len(r.Unknown) > 0:
		o.Result = incomplete
	}
	return o
}

// masked hides what either side knows to be a secret, since the other may not.
func (c comparison) masked(text string) string {
	return c.sides[0].check.Masked(c.sides[1].check.Masked(c.in.Masked(text)))
}

// maskedCode is like masked for a text that may have a command, whose words have been quoted again.
func (c comparison) maskedCode(text string) string {
	text = c.masked(text)
	if words := unquoted(text); c.split.Text(words) != words {
		text = c.split.Text(words)
	}
	return redact.Code(text)
}

func (c comparison) findings(all []plans.Finding) []findingObject {
	objects := []findingObject{}
	for _, f := range all {
		side := func(s plans.Side) *sideObject {
			if s.Task == "" {
				return nil
			}
			return &sideObject{c.maskedCode(s.Value), redact.Message(c.masked(s.Task)), reporttext.Source(s.Place), s.Why}
		}
		o := findingObject{Type: f.Kind, Name: c.maskedCode(f.Name), Attribute: c.masked(f.Attribute), Original: side(f.Sides[0]), Port: side(f.Sides[1])}
		if a, b := f.Sides[0].Text, f.Sides[1].Text; c.flags.diff && a != nil && b != nil {
			original, port := redact.Sides(c.masked(*a), c.masked(*b))
			o.Diff = cmp.Or(udiff.Unified(c.sides[0].name, c.sides[1].name, original, port), "(only secrets differ)\n")
		}
		objects = append(objects, o)
	}
	return objects
}

// text has a section for the hosts that have the same findings, and a verdict.
func (c comparison) text(objects []comparisonObject, count map[string]int) string {
	var sections []string
	hosts := map[string][]string{}
	compared, unmatched := 0, false
	for _, o := range objects {
		text := c.section(o)
		hosts[text] = append(hosts[text], o.Host)
		if !slices.Contains(sections, text) {
			sections = append(sections, text)
		}
		compared, unmatched = compared+len(o.Same), unmatched || o.Unmatched > 0
	}
	var b strings.Builder
	for _, text := range sections {
		b.WriteString(reporttext.Line(reporttext.Hosts(hosts[text])) + ": " + text + "\n")
	}
	switch on := func(n int) string { return fmt.Sprintf("%d of %s", n, reporttext.Plural(len(objects), "host")) }; {
	case count[different] > 0:
		b.WriteString("The plans differ on " + on(count[different]) + ".\n")
	case count[failed] > 0:
		b.WriteString("The plans could not be compared on " + on(count[failed]) + ".\n")
	case unmatched:
		b.WriteString("The plans may differ: only one side is known to have some of the tasks that could not be compared.\n")
	case count[incomplete] > 0:
		b.WriteString("No difference was found, but not everything could be compared on " + on(count[incomplete]) + ".\n")
	case compared == 0:
		b.WriteString("Neither plans a change. A task that the Go code lacks would only show on a host that needs it.\n")
	default:
		b.WriteString("The " + c.sides[0].name + " and the Go code plan the same changes.\n")
	}
	if c.sides[0].play != nil && count[different] == 0 {
		b.WriteString("That was the role alone. To compare it within your playbook, add --playbook FILE.\n")
	}
	return b.String()
}

func (c comparison) section(o comparisonObject) string {
	if o.Result == failed {
		return "not compared, because a check has failed\n"
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%d the same, %d different, %d not compared\n", len(o.Same), len(o.Differences), len(o.Unknown))
	line := func(format string, args ...any) { b.WriteString(reporttext.Line(fmt.Sprintf(format, args...)) + "\n") }
	for _, f := range o.Same {
		if c.flags.output.Verbosity() > 0 {
			line("  same          %s: %s", f.title(), f.Original.Value)
		}
	}
	for _, f := range o.Differences {
		line("  different     %s", f.title())
		for i, s := range []*sideObject{f.Original, f.Port} {
			line("    %-*s  %s", len(c.sides[0].name)+1, c.sides[i].name+":", s.says())
		}
		for _, text := range reporttext.Lines(f.Diff) {
			b.WriteString("    | " + text + "\n")
		}
	}
	for _, f := range o.Unknown {
		line("  not compared  %s: %s", f.title(), c.why(f))
	}
	return b.String()
}

func (f findingObject) title() string {
	title := f.Type + " " + f.Name
	if f.Attribute != "" && f.Attribute != "change" {
		title += " (" + f.Attribute + ")"
	}
	return title
}

// says returns what a side of a difference would do, and where. It may be nil.
func (s *sideObject) says() string {
	if s == nil {
		return "no change"
	}
	return cmp.Or(s.Value, "no change") + " (" + cmp.Or(s.Source, s.Task) + ")"
}

// why says what keeps something from being compared.
func (c comparison) why(f findingObject) string {
	if f.Original != nil && f.Port != nil && f.Original.Why == f.Port.Why {
		return "in both, the task " + f.Port.Why
	}
	var parts []string
	for i, s := range []*sideObject{f.Original, f.Port} {
		switch name := c.sides[i].name; {
		case s == nil:
			parts = append(parts, "the "+name+" plans nothing for it")
		case s.Why != "":
			parts = append(parts, fmt.Sprintf("the %s's task (%s) %s", name, cmp.Or(s.Source, s.Task), s.Why))
		default:
			parts = append(parts, "the "+name+" has: "+cmp.Or(s.Value, "no change"))
		}
	}
	return strings.Join(parts, "; ")
}
