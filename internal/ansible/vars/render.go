package vars

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/fileowner"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/value"
)

// Render returns the text of a template file. The options are those of the template module
// that concern the syntax. In addition, "src" and "dest" become template_path and
// template_destpath, and "template_vars" is a mapping of more variables.
func (v *View) Render(path string, options map[string]any) (string, error) {
	got, err := v.templateFile(path, options, func(env jinja.Environment, t *jinja.Template) (any, error) { return env.Render(t) })
	text, _ := got.(string)
	return text, err
}

// evaluateFile is like [View.Render], but returns the template's final value, as its lookup does.
func (v *View) evaluateFile(path string, options map[string]any) (any, error) {
	if convert, given := options["convert_data"]; given && v.legacy {
		if on, _ := value.ParseBool(fmt.Sprint(convert)); !on {
			return v.Render(path, options)
		}
	}
	got, err := v.templateFile(path, options, jinja.Environment.Value)
	if err != nil {
		return nil, err
	}
	return v.finish(got, finishing{})
}

func (v *View) parseFile(path string, options map[string]any) (*jinja.Template, error) {
	syntax, err := syntaxOf(path, options)
	if err != nil {
		return nil, err
	}
	content, _, err := v.readTemplate(path)
	if err != nil {
		return nil, err
	}
	return v.run.parse(templateKey{source: string(content), syntax: syntax})
}

func (v *View) templateFile(path string, options map[string]any, run func(jinja.Environment, *jinja.Template) (any, error)) (any, error) {
	t, err := v.parseFile(path, options)
	if err != nil {
		return nil, err
	}
	if v.depth >= value.MaxDepth {
		return nil, fmt.Errorf("%s: templates render each other more than %d levels deep", path, value.MaxDepth)
	}
	inner := v.fresh()
	inner.depth++
	v.read.data = true
	inner.scope.Magic = templateVariables{outer: v, inner: inner, path: path, options: options}
	if more, ok := options["template_vars"].(*jinja.Dict); ok {
		inner.scope.Locals = &jinja.Dict{}
		for _, d := range []*jinja.Dict{v.scope.Locals, more} {
			for key, item := range d.All {
				inner.scope.Locals.Set(key, item)
			}
		}
	}
	return inner.execute(value.Place{File: path}, func(env jinja.Environment) (any, error) {
		env.Load = inner.loader(filepath.Dir(path))
		return run(env, t)
	})
}

func syntaxOf(path string, options map[string]any) (jinja.Syntax, error) {
	s := jinja.Syntax{File: path, IsFile: true}
	trim := true
	for name, into := range map[string]*bool{"trim_blocks": &trim, "lstrip_blocks": &s.LstripBlocks} {
		if given := options[name]; given != nil {
			var ok bool
			*into, ok = value.ParseBool(fmt.Sprint(given))
			if !ok {
				return s, fmt.Errorf("%s must be true or false", name)
			}
		}
	}
	for name, into := range map[string]*string{
		"newline_sequence": &s.Newline, "block_start_string": &s.BlockStart, "block_end_string": &s.BlockEnd,
		"variable_start_string": &s.VariableStart, "variable_end_string": &s.VariableEnd,
		"comment_start_string": &s.CommentStart, "comment_end_string": &s.CommentEnd,
	} {
		*into, _ = asText(options[name])
	}
	s.KeepBlockNewlines, s.Newline = !trim, strings.NewReplacer(`\n`, "\n", `\r`, "\r").Replace(s.Newline)
	if !slices.Contains([]string{"", "\n", "\r", "\r\n"}, s.Newline) {
		return s, fmt.Errorf(`newline_sequence must be \n, \r or \r\n, not %q`, s.Newline)
	}
	return s, nil
}

// loader returns the function that finds included templates: where the task's files are, and
// then next to the template that is being rendered, whose directory may be empty.
func (v *View) loader(dir string) func(string) (source, file string, err error) {
	return func(name string) (string, string, error) {
		finder := View{evaluation: v.evaluation, scope: Scope{Search: v.search()}}
		if dir != "" {
			finder.scope.Search = append(slices.Clip(finder.scope.Search), dir)
		}
		path, err := finder.Find("templates", name)
		if err != nil {
			return "", "", err
		}
		v.read.data = true
		content, _, err := v.readTemplate(path)
		return string(content), path, err
	}
}

// templateVariables adds the variables of a template file to the interpreter's.
type templateVariables struct {
	outer, inner *View // of the task, and of the template
	path         string
	options      map[string]any
	fsys         fs.FS // nil means that of the control node
}

func (t templateVariables) stat() (fs.FileInfo, error) {
	if t.fsys != nil {
		return fs.Stat(t.fsys, t.path)
	}
	return os.Stat(t.path)
}

// owner returns the user who owns the template. An embedded one belongs to whoever runs it.
func (t templateVariables) owner() int {
	if t.fsys == nil {
		return fileowner.Of(t.path)
	}
	if info, err := t.stat(); err == nil && fileowner.In(info) >= 0 {
		return fileowner.In(info)
	}
	return os.Geteuid()
}

func (t templateVariables) Keys() ([]any, error) {
	if t.outer.scope.Magic == nil {
		return nil, nil
	}
	return t.outer.scope.Magic.Keys()
}

func (t templateVariables) Get(key any) (any, error) {
	switch key {
	case "ansible_managed":
		if _, declared := t.outer.declared("ansible_managed"); !declared {
			return t.managed()
		}
	case "template_path":
		if src, ok := asText(t.options["src"]); ok {
			return src, nil
		}
		return t.path, nil
	case "template_fullpath":
		return filepath.Abs(t.path)
	case "template_destpath":
		return t.options["dest"], nil
	case "template_host":
		return t.asPlanned("template_host", func() (any, error) { return os.Hostname() })
	case "template_uid":
		return t.asPlanned("template_uid", func() (any, error) { return fileowner.Name(t.owner()), nil })
	case "template_run_date":
		t.outer.volatile()
		now := func() (any, error) { return time.Now().Format(timestamp), nil }
		if repeat := t.outer.repeater(value.Place{File: t.path}); repeat != nil {
			return repeat("clock as text", now)
		}
		return now()
	case "template_mtime":
		return t.modified("template_mtime", func(at time.Time) any { return at.Format(timestamp) })
	}
	if t.outer.scope.Magic == nil {
		return jinja.Undefined{}, nil
	}
	return t.outer.scope.Magic.Get(key)
}

// modified returns the time of the template's last change in some form.
func (t templateVariables) modified(name string, form func(time.Time) any) (any, error) {
	return t.asPlanned(name, func() (any, error) {
		info, err := t.stat()
		if err != nil {
			return nil, err
		}
		return form(info.ModTime()), nil
	})
}

// asPlanned gives the run of a saved plan a value that differs between checkouts, as the plan has it.
func (t templateVariables) asPlanned(name string, compute func() (any, error)) (any, error) {
	if repeat := t.outer.root.scope.Repeat; repeat != nil {
		return repeat(planinput.Clock+" or origin, "+name, value.Place{File: t.path}, compute)
	}
	return compute()
}

// timestamp is how Python prints a time.
const timestamp = "2006-01-02 15:04:05.000000"
