package convertcmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/scaffold"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// summary is the report of a conversion.
type summary struct {
	source   source
	dir      string
	port     *convert.Package
	module   scaffold.Module
	compares bool // a comparison follows
}

// conversionObject is the JSON object of kind "conversion".
type conversionObject struct {
	V       int          `json:"v"`
	Time    time.Time    `json:"time"`
	Kind    string       `json:"kind"`
	Source  string       `json:"source"`
	Dir     string       `json:"dir"`
	Package string       `json:"package"`
	Files   []string     `json:"files"`
	Tasks   int          `json:"tasks"`
	Typed   int          `json:"typed"`
	YAML    int          `json:"yaml"`
	Notes   []noteObject `json:"notes"`
}

type noteObject struct {
	Type   string `json:"type"`
	Source string `json:"source,omitempty"`
	Text   string `json:"text"`
}

// noteKind is how the notes of a kind are labeled.
type noteKind struct {
	kind          convert.NoteKind
	name, heading string
}

func noteKinds() []noteKind {
	return []noteKind{
		{convert.StaysYAML, "yaml", "Tasks that stay YAML"},
		{convert.StaysJinja, "jinja", "Expressions that stay Jinja"},
		{convert.Differs, "differs", "Where the Go code behaves differently"},
	}
}

func (s summary) notes(k noteKind) (all []noteObject) {
	for _, n := range s.port.Notes {
		if n.Kind == k.kind {
			all = append(all, noteObject{k.name, s.source.loader.Shown(n.Place.String()), n.Text})
		}
	}
	return all
}

// joined makes one note of those that have the same text.
func joined(notes []noteObject) (all []noteObject) {
	for _, n := range notes {
		i := slices.IndexFunc(all, func(earlier noteObject) bool { return earlier.Text == n.Text })
		if i < 0 {
			all = append(all, n)
			continue
		}
		file, line, _ := strings.Cut(n.Source, ":")
		if strings.HasPrefix(all[i].Source[strings.LastIndex(all[i].Source, " ")+1:], file+":") {
			all[i].Source += "," + line
		} else {
			all[i].Source += " " + n.Source
		}
	}
	return all
}

func (s summary) print(in *invocation.Invocation, asJSON bool) error {
	if !asJSON {
		return printText(in, s.text(in.Name))
	}
	o := conversionObject{
		V: report.JSONVersion, Time: time.Now(), Kind: "conversion", Source: s.source.shown(), Dir: s.dir, Package: s.port.Name,
		Tasks: s.port.Tasks, Typed: s.port.Typed, YAML: s.port.YAML, Notes: []noteObject{},
	}
	for _, f := range s.port.Files {
		o.Files = append(o.Files, f.Name)
	}
	if s.module.Created {
		o.Files = append(o.Files, "go.mod", "go.sum")
	}
	for _, k := range noteKinds() {
		o.Notes = append(o.Notes, s.notes(k)...)
	}
	return printJSON(in, o)
}

func (s summary) text(program string) string {
	var b strings.Builder
	line := func(format string, args ...any) { b.WriteString(reporttext.Line(fmt.Sprintf(format, args...)) + "\n") }
	line("Converted %s to the package %s in %s. Typed Go: %d of %s.",
		s.source.shown(), s.port.Name, s.dir, s.port.Typed, reporttext.Plural(s.port.Tasks, "task"))
	for _, k := range noteKinds() {
		notes := s.notes(k)
		if k.kind == convert.Differs {
			notes = joined(notes)
		}
		for i, n := range notes {
			if i == 0 {
				b.WriteString("\n" + k.heading + ":\n")
			}
			line("  %s", strings.TrimPrefix(n.Source+": "+n.Text, ": "))
		}
	}
	if 2*s.port.YAML > s.port.Tasks {
		b.WriteString("\n")
		line("This %s is better left as it is: %d of its %s would be YAML in Go strings, which no linter or editor checks.",
			s.source.kind(), s.port.YAML, reporttext.Plural(s.port.Tasks, "task"))
		b.WriteString("\nTo use the Go code all the same:\n")
	} else {
		b.WriteString("\nNext:\n")
	}
	test := []string{"-C", s.dir, "test"}
	if gotool.Around(s.dir).HasOtherVendor() {
		test = append(test, "-mod=readonly")
	}
	line("  %s", sh.Cmd("go", test...))
	if !s.compares {
		name := s.source.name
		if filepath.IsAbs(name) {
			name = asPath(s.source.shown())
		}
		args := []string{name, "-o", s.dir, "--compare"}
		if s.source.dir != "" {
			args = append(args, "--playbook", cmp.Or(s.source.site, "PLAYBOOK"))
		}
		line("  %s %s -i INVENTORY", program, sh.Cmd("convert", args...))
	}
	if s.source.dir == "" {
		line("  %s %s -i INVENTORY --check", program, sh.Cmd("apply", asPath(s.dir)))
	} else {
		line("Then put %s in the place of %s; playbooks need no change.", s.dir, s.source.shown())
	}
	if s.compares {
		b.WriteString("\n")
	}
	return b.String()
}

// asPath returns a directory in a form that is not taken for a name.
func asPath(dir string) string {
	if catalog.IsPath(dir) {
		return dir
	}
	return "./" + dir
}

func printText(in *invocation.Invocation, text string) error {
	if _, err := io.WriteString(in.Stdout, text); err != nil {
		return &cmderr.ReportError{Err: err}
	}
	return nil
}

func printJSON(in *invocation.Invocation, object any) error {
	encoder := json.NewEncoder(in.Stdout)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(object); err != nil {
		return &cmderr.ReportError{Err: err}
	}
	return nil
}
