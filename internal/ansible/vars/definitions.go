package vars

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/jinja/syntax"
	"github.com/hrun-dev/hrun/internal/value"
)

// Definition is one value of a variable in an [Analysis].
type Definition struct {
	Setter             // its Doubts are those that the view's task does not settle
	Value  *value.Node // as it is written; nil if it is not, as for a fact
	Counts bool        // it may be the variable's value, or be merged into it
	Shared bool        // other views may return the same pointer
}

// ExtraVars is the level of the variables from -e.
const ExtraVars = "extra vars"

// Definitions returns those of a variable, the strongest first. The view must be of an [Analysis].
// The caller must not modify them.
func (v *View) Definitions(name string) []*Definition {
	v.run.analysis.noteRead(v, name)
	list := v.newDefinitionList(name)
	if _, local := v.scope.Locals.Lookup(name); local {
		list.addFinal(*cmp.Or(v.state.ledger().loops[name], &Setter{Level: "loop"}))
	} else if got, err := v.magic(name); err != nil || !isMissing(got) {
		list.addFinal(Setter{Level: "built in"})
	}
	for d := range v.declarations(name) {
		list.addDeclared(&d)
	}
	if len(list.all) > 0 {
		return list.all
	}
	if got, err := v.connectionVariable(name); err != nil || !isMissing(got) {
		list.addFinal(Setter{Level: "connection"})
	}
	return list.all
}

func (v *View) definition(name string, d declaration, counts bool) *Definition {
	def := &Definition{Setter: *cmp.Or(v.setterOf(d), &Setter{Level: "fact"}), Counts: counts, Shared: d.last != nil}
	def.Doubts = v.doubts(d)
	switch written, ok := def.Written[name]; {
	case ok:
		def.Place, def.Value = written.Place, &written.Value
	case d.entry != nil && d.node.Form == value.Pending:
		def.Place = d.entry.Place
	case d.entry != nil:
		def.Place, def.Value = d.entry.Place, &d.node
	case !d.isFinal:
		def.Place, def.Value = cmp.Or(d.node.Place, def.Place), &d.node
	}
	if d.listed {
		if i := slices.IndexFunc(d.node.Pairs, func(e value.Entry) bool { return e.Place.Extra }); i >= 0 { // a dotted key
			def.Place = d.node.Pairs[i].Place
		}
		if def.Place.Extra {
			def.Level = ExtraVars
		}
	}
	return def
}

func (d *Definition) isCacheable() bool {
	_, ok := d.Written["cacheable"]
	return ok
}

// repeats reports whether another definition adds nothing to this one.
func (d *Definition) repeats(o *Definition) bool {
	return d.Level == o.Level && d.Place == o.Place && (d.Value == nil) == (o.Value == nil) && (d.Value == nil || d.Value.Same(*o.Value)) &&
		(len(d.Doubts) == 0 || len(o.Doubts) > 0)
}

// Read is a variable that a template has read.
type Read struct {
	View *View // another one than the template's for a variable in hostvars
	Name string
}

// reads collects them.
type reads struct {
	depth int
	all   []Read
}

// Reads returns the variables that an evaluation reads itself, but not those behind them. The
// view must be of an [Analysis].
func (v *View) Reads(evaluate func()) []Read {
	s := v.run.analysis
	s.reads = &reads{depth: value.MaxDepth}
	defer func() { s.reads = nil }()
	evaluate()
	for i, r := range s.reads.all {
		if !r.View.foreign { // a template file has a copy of the view
			s.reads.all[i].View = v
		}
	}
	return s.reads.all
}

func (s *Analysis) noteRead(v *View, name string) {
	if s.watched != nil {
		s.watched.add(name)
	}
	if r := s.reads; r != nil && v.depth <= r.depth {
		if v.depth < r.depth {
			r.depth, r.all = v.depth, nil
		}
		if read := (Read{v, name}); !slices.Contains(r.all, read) {
			r.all = append(r.all, read)
		}
	}
}

// Foreign returns the host whose item of hostvars the view is, or "".
func (v *View) Foreign() string {
	if !v.foreign {
		return ""
	}
	return v.host.Name
}

// Conceal masks the texts in a value, and whatever filters make of them from now on.
func (v *View) Conceal(got any) {
	eachScalar(got, 0, func(text string, isText bool) {
		if mayBePassword(text, isText) {
			v.run.secrets.add(text)
		}
	})
}

// ParseFile returns the syntax of a template file, or nil if [View.Render] would fail to read it.
func (v *View) ParseFile(path string, options map[string]any) *syntax.Tree {
	t, err := v.parseFile(path, options)
	if err != nil {
		return nil
	}
	return t.Tree()
}

// IsEncrypted reports whether a file is encrypted with ansible-vault.
func (v *View) IsEncrypted(path string) bool {
	_, decrypted, _ := v.readTemplate(path) // [View.Render] reports the error
	return decrypted
}

// TemplateNames returns the names of the variables that only a template file has.
func (v *View) TemplateNames() []string {
	names := []string{"template_path", "template_fullpath", "template_destpath", "template_host", "template_uid", "template_run_date", "template_mtime"}
	if _, declared := v.declared("ansible_managed"); !declared {
		names = append(names, "ansible_managed")
	}
	return names
}
