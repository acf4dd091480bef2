package locale

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/text"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// System sets the default locale(7) for sessions and services. It edits
// /etc/default/locale on Debian, and /etc/locale.conf (locale.conf(5)) on other
// systems or if the former is a link, as in Debian 13 and later. Other lines
// are kept.
//
// Running sessions and services are not affected.
type System struct {
	Lang string // LANG, e.g. de_DE.UTF-8 or C.UTF-8; must be available, see [Generated]

	// Categories overrides Lang for individual categories, such as "LC_TIME".
	// nil sets none.
	Categories map[string]string

	root string // path prefix; empty means /
}

var (
	_ tasks.Task    = System{}
	_ tasks.Sampler = System{}
)

// UnknownError reports that a locale is not available.
type UnknownError struct {
	Locale  string
	Package string // provides the locale, as on RHEL; empty if locales are generated
}

func (e *UnknownError) Error() string {
	if e.Package != "" {
		return fmt.Sprintf("locale %s is not available: install %s first", e.Locale, e.Package)
	}
	return fmt.Sprintf("locale %s is not available; generate it with locale.Generated, or install the package locales-all", e.Locale)
}

var category = lazyregexp.New(`^LC_[A-Z]+$`)

// Validate checks the locale and category names. It rejects LC_ALL, which would
// override every user's choice.
func (s System) Validate() error {
	errs := []error{checkName(s.Lang)}
	for _, key := range slices.Sorted(maps.Keys(s.Categories)) {
		if !category().MatchString(key) || key == "LC_ALL" {
			errs = append(errs, fmt.Errorf("%q is not a locale category, such as LC_TIME", key))
		}
		errs = append(errs, checkName(s.Categories[key]))
	}
	return errors.Join(errs...)
}

func (s System) String() string { return "locale " + s.Lang }

// locales returns the requested locales, sorted and deduplicated.
func (s System) locales() []string {
	all := append(slices.Collect(maps.Values(s.Categories)), s.Lang)
	slices.Sort(all)
	return slices.Compact(all)
}

func (s System) text(name string) file.Text { return file.Text{Path: s.root + name, Create: true} }

const (
	debian = "/etc/default/locale"
	conf   = "/etc/locale.conf"
)

// Probe prints "lacking NAME SYSTEM" for each missing locale, the file's path,
// and the output of [file.Text.Probe].
func (s System) Probe() sh.Script {
	probe := compiled + "\n"
	for _, name := range s.locales() {
		probe += "if ! " + has(name) + "; then echo " + sh.Word("lacking "+name) + `"$(` + system(s.root) + `)"; fi` + "\n"
	}
	d := sh.Word(s.root + debian)
	return probe + "if [ -L " + d + " ] || { [ ! -e " + d + " ] && [ ! -e " + sh.Word(s.root+"/etc/debian_version") + " ]; }; then\n" +
		"echo " + conf + "\n" + s.text(conf).Probe() + "\nelse\n" +
		"echo " + debian + "\n" + s.text(debian).Probe() + "\nfi"
}

// Plan compares the variables. It returns an [UnknownError] for a missing
// locale, which would make programs print warnings at startup.
func (s System) Plan(got string) (tasks.Change, error) {
	if err := s.Validate(); err != nil {
		return tasks.Change{}, err
	}
	line, rest, _ := strings.Cut(got, "\n")
	if lacking, is := strings.CutPrefix(line, "lacking "); is {
		name, system, _ := strings.Cut(lacking, " ")
		return tasks.Change{}, &UnknownError{Locale: name, Package: bringing(system, name)}
	}
	if line != debian && line != conf {
		return tasks.Change{}, fmt.Errorf("probe of the system's locale printed %q, want the path of its file", line)
	}
	return s.text(line).Plan(rest, func(old string) (string, error) { return text.DropBOM(old, s.rewrite), nil })
}

// rewrite sets each variable exactly once. Its lines end in a bare newline,
// because a shell would take a carriage return for part of the value.
func (s System) rewrite(old string) string {
	want := map[string]string{"LANG": s.Lang}
	maps.Copy(want, s.Categories)
	done := map[string]bool{}
	var b strings.Builder
	for line := range strings.Lines(old) {
		code, comment := text.CutComment(line, "#")
		export, code := text.CutExport(code)
		key, value, _ := strings.Cut(strings.TrimSpace(code), "=")
		wanted, ours := want[key]
		switch {
		case !ours:
			b.WriteString(line)
		case done[key]:
		case strings.Trim(value, `"'`) == wanted:
			b.WriteString(line)
		default:
			b.WriteString(export + key + "=" + wanted + comment + "\n")
		}
		done[key] = done[key] || ours
	}
	for _, key := range slices.Sorted(maps.Keys(want)) {
		if !done[key] {
			if b.Len() > 0 && !strings.HasSuffix(b.String(), "\n") {
				b.WriteString("\n")
			}
			b.WriteString(key + "=" + want[key] + "\n")
		}
	}
	return b.String()
}

// Sample simulates a Debian 12 host that has the locales but no default.
func (s System) Sample() (before, after string) {
	const table = debian + "\nfile 644 0:0 root:root\ntext\n"
	return table, table + s.rewrite("")
}
