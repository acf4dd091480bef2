// Package facts has the modules that only describe a host: setup, getent, package_facts,
// service_facts and ping.
package facts

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// object is a mapping in a result.
type object = map[string]any

// reading is a task that only reads.
type reading struct {
	Title     string
	Script    sh.Script
	Tentative string // see [tasks.Change]
	Reads     []effect.Resource
	Sources   []effect.Resource `definition:"-"` // see [effect.Consulting]
	Local     string            // the directory of the local facts, if it prints them
}

func (r reading) String() string               { return r.Title }
func (r reading) Probe() sh.Script             { return r.Script }
func (reading) Sample() (before, after string) { return "", "" }
func (r reading) Plan(string) (tasks.Change, error) {
	return tasks.Change{Tentative: r.Tentative}, nil
}

func ping(c *module.Call) (module.Result, error) {
	if _, err := c.Do(reading{Title: "ping", Script: "echo pong"}); err != nil {
		return nil, err
	}
	if c.String("data") == "crash" {
		return nil, errors.New("boom")
	}
	return module.Result{"ping": cmp.Or(c.String("data"), "pong")}, nil
}

// sectioned starts a script whose output is a [report].
const sectioned = `section() { printf '\n\036%s\n' "$1"; }
has() { command -v "$1" >/dev/null 2>&1; }
`

// report holds the output of commands by the name of their section, and files by their path.
type report struct {
	text  map[string]string
	order []string          // of the sections and files
	paths map[string]bool   // that exist, of those that the script asks about
	links map[string]string // the targets of symbolic links
}

// parseReport splits output into sections. The section "files" has lines of the form PATH:LINE,
// "paths" has names, and "links" has the output of ls -l.
func parseReport(output string) *report {
	r := &report{text: map[string]string{}, paths: map[string]bool{}, links: map[string]string{}}
	files := map[string][]string{}
	for _, section := range strings.Split(output, "\n\x1e")[1:] {
		name, body, _ := strings.Cut(section, "\n")
		if name != "files" && name != "paths" && name != "links" {
			r.text[name], r.order = body, append(r.order, name)
			continue
		}
		for _, line := range lines(body) {
			switch name {
			case "files":
				path, text, _ := strings.Cut(line, ":")
				if files[path] == nil {
					r.order = append(r.order, path)
				}
				files[path] = append(files[path], text)
			case "paths":
				r.paths[line] = true
			case "links":
				_, rest, _ := strings.Cut(line, " /")
				if path, target, ok := strings.Cut(rest, " -> "); ok {
					r.links["/"+path] = target
				}
			}
		}
	}
	for path, all := range files {
		r.text[path], r.paths[path] = strings.Join(all, "\n"), true
	}
	return r
}

// get returns a section or a file, without surrounding white space.
func (r *report) get(name string) string { return strings.TrimSpace(r.text[name]) }

// has reports whether the host has one of the programs that the script asks about.
func (r *report) has(program string) bool { return slices.Contains(lines(r.get("programs")), program) }

// lines returns the lines that are not empty.
func lines(text string) []string {
	return strings.FieldsFunc(text, func(c rune) bool { return c == '\n' })
}

// settings reads lines of the form KEY=VALUE, with any separator. The first value counts.
func settings(text, separator string) map[string]string {
	all := map[string]string{}
	for _, line := range lines(text) {
		key, v, ok := strings.Cut(line, separator)
		if _, twice := all[strings.TrimSpace(key)]; ok && !twice {
			all[strings.TrimSpace(key)] = strings.Trim(strings.TrimSpace(v), `"'`)
		}
	}
	return all
}

// field returns a word of a text, or "".
func field(text string, i int) string {
	if words := strings.Fields(text); i < len(words) {
		return words[i]
	}
	return ""
}

// number returns the integer that a text starts with, or 0.
func number(text string) int64 {
	n, _ := strconv.ParseInt(field(text, 0), 10, 64)
	return n
}
