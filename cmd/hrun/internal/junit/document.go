package junit

import (
	"encoding/xml"
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/runner/report/human"
)

type document struct {
	XMLName  xml.Name `xml:"testsuites"`
	Name     text     `xml:"name,attr"`
	Tests    int      `xml:"tests,attr"`
	Failures int      `xml:"failures,attr"`
	Errors   int      `xml:"errors,attr"`
	Time     seconds  `xml:"time,attr"`
	Suites   []suite  `xml:"testsuite"`
}

type suite struct {
	Name      text       `xml:"name,attr"`
	Tests     int        `xml:"tests,attr"`
	Failures  int        `xml:"failures,attr"`
	Errors    int        `xml:"errors,attr"`
	Skipped   int        `xml:"skipped,attr"`
	Time      seconds    `xml:"time,attr"`
	Timestamp string     `xml:"timestamp,attr"`
	Cases     []testCase `xml:"testcase"`
}

type testCase struct {
	Name    text     `xml:"name,attr"`
	Class   text     `xml:"classname,attr"`
	Time    seconds  `xml:"time,attr"`
	Skipped *outcome `xml:"skipped"`
	Failure *outcome `xml:"failure"`
	Error   *outcome `xml:"error"`
	Stdout  text     `xml:"system-out,omitempty"`
	Stderr  text     `xml:"system-err,omitempty"`

	pending *outcome // the failure, if pending changes fail the run
}

type outcome struct {
	Type    string `xml:"type,attr"`
	Message text   `xml:"message,attr,omitempty"`
	Text    text   `xml:",chardata"`
}

// add adds a suite. It numbers repeated names, of which some CI systems would keep only one.
func (d *document) add(name string, started time.Time, cases []testCase) {
	s := suite{Name: text(name), Tests: len(cases), Timestamp: started.UTC().Format("2006-01-02T15:04:05"), Cases: cases}
	seen := map[[2]text]int{}
	for i, c := range cases {
		key := [2]text{c.Class, c.Name}
		seen[key]++
		if seen[key] > 1 {
			cases[i].Name += text(fmt.Sprintf(" (%d)", seen[key]))
		}
		s.Time += c.Time
		switch {
		case c.Failure != nil:
			s.Failures++
		case c.Error != nil:
			s.Errors++
		case c.Skipped != nil:
			s.Skipped++
		}
	}
	d.Suites, d.Tests, d.Failures, d.Errors = append(d.Suites, s), d.Tests+s.Tests, d.Failures+s.Failures, d.Errors+s.Errors
}

// text is written without colors, and with other control characters spelled out: XML cannot hold
// them, even as references.
type text string

var colors = lazyregexp.New(`\x1b\[[0-9;:]*[mK]`)

func (t text) MarshalText() ([]byte, error) {
	return []byte(human.Clean(colors().ReplaceAllString(string(t), ""))), nil
}

// lines joins the parts that are not empty.
func lines(parts ...string) text {
	var b strings.Builder
	for _, part := range parts {
		if part != "" {
			b.WriteString(strings.TrimSuffix(part, "\n") + "\n")
		}
	}
	return text(b.String())
}

type seconds time.Duration

func (s seconds) MarshalText() ([]byte, error) {
	return fmt.Appendf(nil, "%.3f", time.Duration(s).Seconds()), nil
}
