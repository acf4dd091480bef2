package htmlreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// maxVariants is how many different results of one task the page shows.
const maxVariants = 200

type section struct {
	Title string
	Cards []*card
}

// card is a task, on all hosts where it had one result.
type card struct {
	Stage, Title, Label string
	Tone                tone
	Variants            []*variant
	Hosts, More         int // More counts the hosts beyond maxVariants

	hosts map[string]bool
	byKey map[string]*variant
}

// variant is what some hosts have in common.
type variant struct {
	Words          string
	Notes          []string
	Diffs          [][]diffLine
	Fields         []reporttext.Field
	Stdout, Stderr string

	hosts []string
}

// Hosts abbreviates the names of the hosts.
func (v *variant) Hosts() string { return reporttext.Hosts(v.hosts) }

// sections returns the cards that a reader needs first, and those that follow the timelines.
func sections(run *record.Run) (first, last []section) {
	started := section{Title: "Started, without a result"}
	output := section{Title: "Output"}
	changes := section{Title: "Changes"}
	findings := section{Title: "Findings"}
	provisional := section{Title: "In sync now, but provisional"}
	skips := section{Title: "Skipped"}
	if run.Check {
		changes.Title = "Planned changes"
	}
	cards, keys := map[[3]string]*card{}, map[int]string{}
	for _, e := range slices.Concat(run.Unfinished, run.Entries) {
		var in *section
		switch t := toneOf(e); {
		case t == unknown:
			in = &started
		case e.Kind == record.Exec:
			in = &output
		case t == changed || t == planned:
			in = &changes
		case t == unchanged && (e.Found != "" || e.Leftover != nil || e.Command != nil):
			in = &findings
		case reporttext.IsProvisional(e.Event):
			in = &provisional
		case e.Kind == report.Skip:
			in = &skips
		default:
			continue
		}
		stage := reporttext.Heading(e.Event)
		id := [3]string{stage, e.Title(), label(e)}
		if cards[id] == nil {
			cards[id] = &card{Stage: stage, Title: e.Title(), Label: label(e), Tone: toneOf(e), hosts: map[string]bool{}, byKey: map[string]*variant{}}
			in.Cards = append(in.Cards, cards[id])
		}
		if keys[e.Shared] == "" {
			keys[e.Shared] = fmt.Sprintf("%q %v %v %v", []string{e.Found, e.YAML, e.Accepted, reporttext.Cause(e.Event), reporttext.Leftover(e.Event), reporttext.Edits(e.Edits), e.Stdout, e.Stderr}, e.Steps, e.Command, e.Condition)
		}
		cards[id].add(e, keys[e.Shared])
	}
	slices.SortStableFunc(output.Cards, func(a, b *card) int { return slices.Index(tones(), a.Tone) - slices.Index(tones(), b.Tone) })
	return withCards(started, output, changes, findings), withCards(provisional, skips)
}

func withCards(all ...section) []section {
	return slices.DeleteFunc(all, func(s section) bool { return s.Cards == nil })
}

func (c *card) add(e record.Entry, key string) {
	v := c.byKey[key]
	if v == nil && len(c.Variants) < maxVariants {
		v = newVariant(e)
		c.Variants, c.byKey[key] = append(c.Variants, v), v
	}
	if v != nil {
		v.hosts = append(v.hosts, e.Host)
	} else if !c.hosts[e.Host] {
		c.More++
	}
	c.hosts[e.Host] = true
	c.Hosts = len(c.hosts)
}

func newVariant(e record.Entry) *variant {
	v := &variant{Stdout: strings.TrimRight(e.Stdout, "\n"), Stderr: strings.TrimRight(e.Stderr, "\n")}
	if e.Kind == report.Skip {
		v.Words, v.Notes = reporttext.WhySkipped(e.Event)
		return v
	}
	v.Fields = reporttext.Printed(e.Event)
	if reporttext.IsFailure(e.Event) {
		v.Fields = reporttext.Evidence(e.Failure(), true)
	}
	if e.YAML != "" {
		v.Stdout, e.Found = strings.TrimRight(e.YAML, "\n"), ""
	}
	v.Notes = reporttext.Paths(e.Event)
	if e.Accepted != "" {
		v.Notes = append(v.Notes, "accepted: "+e.Accepted)
	}
	words := reporttext.Changes(e.Event)
	for _, s := range e.Steps {
		switch diff := s.Diff(); {
		case diff != "":
			v.Diffs = append(v.Diffs, diffLines(strings.Split(strings.TrimSuffix(diff, "\n"), "\n")))
		case !reporttext.IsComplete(e.Event, s) && s.Was != s.Want:
			v.Diffs = append(v.Diffs, []diffLine{{"del", "-" + s.Was}, {"add", "+" + s.Want}})
		}
		if s.Expect != "" {
			v.Notes = append(v.Notes, strings.Split(strings.TrimSpace(s.Expect), "\n")...)
		}
	}
	words = append(words, e.Found, reporttext.Cause(e.Event), reporttext.Leftover(e.Event), reporttext.Edits(e.Edits))
	v.Words = strings.Join(slices.DeleteFunc(words, func(s string) bool { return s == "" }), ", ")
	return v
}

// label names an entry's result.
func label(e record.Entry) string {
	if e.Kind == record.Exec && e.Err == nil {
		return fmt.Sprintf("exit %d", e.Status)
	}
	if reporttext.IsProvisional(e.Event) {
		return string(e.Result) + ", provisional"
	}
	return string(cmp.Or(e.Result, report.Result("started")))
}
