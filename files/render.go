// Package files provides the files that roles install on hosts: templates,
// which [Render] renders, and programs, which [Text] returns unchanged. Use
// [RenderFS] and [RenderFile] for your own templates.
//
// Templates use [text/template], and can access the fields and methods of their
// data. A missing field is a [TemplateError] with file, line and column,
// reported while the recipe is built and before any host is contacted. So is
// printing a secret without calling its Reveal method. Values are not escaped:
// the caller must validate them for the file's format.
//
// Besides the functions of text/template, templates have:
//
//	default X    X if the value is zero or empty; for a map, use (index .Map "key")
//	indent N     N spaces before each line; nindent also starts a new line
//	join SEP     the items of any list
//	quote        the value in double quotes, with Go's escapes
//	replace A B  the text with B for every A
//	lower, upper, trim
//	toJson, toYaml
//
// They take the value last: {{.Names | join ", "}}.
//
// A pointer is an optional value, and functions use what it points to. It is an
// error to print nil, which text/template would write as "<nil>" or "<no value>".
// Guard such a value with if, with or default. The same goes for nil in a list,
// a map or a struct that is printed as a whole. It is also an error to print an
// address, as for a list of pointers, or the result of a printf whose format
// does not fit its values.
package files

import (
	"embed"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"text/template"
)

//go:embed *.tmpl ocf/*
var embedded embed.FS

// Render renders a built-in template, such as "haproxy.cfg". data is a struct
// or a map.
func Render(name string, data any) (string, error) {
	name += ".tmpl"
	parsed, ok := builtIn()[name]
	if !ok {
		return RenderFS(embedded, name, data) // for its error
	}
	t, err := parsed()
	if err != nil {
		return "", err
	}
	return execute(template.Must(t.Clone()), data)
}

// builtIn has the built-in templates, each parsed on first use. A play renders some many times.
var builtIn = sync.OnceValue(func() map[string]func() (*template.Template, error) {
	all := map[string]func() (*template.Template, error){}
	names, _ := fs.Glob(embedded, "*.tmpl") // the pattern is valid
	for _, name := range names {
		all[name] = sync.OnceValues(func() (*template.Template, error) { return parseFiles(embedded.ReadFile, name, nil) })
	}
	return all
})

// RenderFS renders the named template from a file system, such as an
// [embed.FS]. data is a struct or a map. The template can include the other
// files listed in parts by name:
//
//	{{template "parts/header.tmpl" .}}
//
// The error is an [*io/fs.PathError] for a file that cannot be read, or else a
// [*TemplateError].
func RenderFS(fsys fs.FS, name string, data any, parts ...string) (string, error) {
	return render(func(name string) ([]byte, error) { return fs.ReadFile(fsys, name) }, name, data, parts)
}

// RenderFile is like [RenderFS] for files on the control node. Relative paths
// are resolved against the working directory.
func RenderFile(path string, data any, parts ...string) (string, error) {
	return render(os.ReadFile, filepath.ToSlash(path), data, parts)
}

// Text returns a built-in file, such as "ocf/haproxy".
func Text(name string) (string, error) {
	body, err := embedded.ReadFile(name)
	if err != nil {
		return "", fmt.Errorf("hrun has no built-in file %s", name)
	}
	return string(body), nil
}

func parseFiles(read func(string) ([]byte, error), name string, parts []string) (*template.Template, error) {
	t := template.New(name).Option("missingkey=error").Funcs(new(watch).functions())
	for i, file := range append([]string{name}, parts...) {
		source, err := read(file)
		if err != nil {
			return nil, fmt.Errorf("template: %w", err)
		}
		part := t
		if i > 0 {
			part = t.New(file)
		}
		if _, err := part.Parse(string(source)); err != nil {
			return nil, templateError(file, err)
		}
	}
	for _, part := range t.Templates() {
		if part.Tree != nil {
			addTests(part.Tree, part.Root)
		}
	}
	return t, nil
}

func render(read func(string) ([]byte, error), name string, data any, parts []string) (string, error) {
	t, err := parseFiles(read, name, parts)
	if err != nil {
		return "", err
	}
	return execute(t, data)
}
