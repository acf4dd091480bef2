package locale

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/text"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Generated adds locales to /etc/locale.gen and generates them in one run of
// locale-gen(8), which takes a few seconds per locale. Other locales are kept.
//
// It requires Debian's locales package; with locales-all there is nothing to
// do. RHEL and openSUSE ship precompiled locales, so there the task fails and
// names any missing packages.
type Generated struct {
	Names []string // as in /usr/share/i18n/SUPPORTED, e.g. de_DE.UTF-8 or de_DE@euro

	// IfMissing leaves /etc/locale.gen alone if programs can use all the locales, as Ansible does.
	IfMissing bool

	root string // path prefix; empty means /
}

var (
	_ tasks.Task    = Generated{}
	_ tasks.Sampler = Generated{}
)

// Validate rejects an empty list, and invalid or duplicate names.
func (g Generated) Validate() error {
	if len(g.Names) == 0 {
		return errors.New("there are no locales to generate")
	}
	var errs []error
	spelled := g.spelled().Names
	for i, name := range g.Names {
		errs = append(errs, checkName(name))
		if slices.Contains(spelled[:i], spelled[i]) {
			errs = append(errs, fmt.Errorf("locale %s is listed twice", name))
		}
	}
	return errors.Join(errs...)
}

func (g Generated) String() string { return "locales " + strings.Join(g.Names, " ") }

// spelled returns the names as in /usr/share/i18n/SUPPORTED, which has UTF-8 and not utf8.
func (g Generated) spelled() Generated {
	names := make([]string, len(g.Names))
	for i, name := range g.Names {
		names[i] = charsetUTF8().ReplaceAllString(name, ".UTF-8$1")
	}
	g.Names = names
	return g
}

var charsetUTF8 = lazyregexp.New(`(?i)\.utf-?8(@.*)?$`)

func (g Generated) text() file.Text { return file.Text{Path: g.root + "/etc/locale.gen", Create: true} }

// Probe prints one line per locale: its name, "there" or "lacking", and its
// character set if it is supported. The next line is "tool" if locale-gen
// exists, "no tool" if not (with the distribution if a locale is missing), or
// "foreign" if locale(1) is missing too. The output of [file.Text.Probe]
// follows.
func (g Generated) Probe() sh.Script {
	probe := compiled + "\nlacks= s=" + sh.Word(g.root+"/usr/share/i18n/SUPPORTED") + "\n" +
		`charset() { if [ -f "$s" ]; then awk -v n="$1" '$1 == n { print $2; exit }' "$s"; fi; }` + "\n"
	for _, name := range g.spelled().Names {
		probe += "c=$(charset " + sh.Word(name) + ") || exit\n" +
			"if " + has(name) + "; then t=there; else t=lacking lacks=yes; fi\n" +
			"printf '%s %s %s\\n' " + sh.Word(name) + ` "$t" "$c"` + "\n"
	}
	return probe + `if [ "$l" = none ]; then echo foreign; elif command -v locale-gen >/dev/null; then echo tool; else echo "no tool${lacks:+$(` + system(g.root) + `)}"; fi` +
		"\n" + g.text().Probe()
}

// Plan compares the file and the available locales.
func (g Generated) Plan(got string) (c tasks.Change, err error) {
	if err := g.Validate(); err != nil {
		return c, err
	}
	g = g.spelled()
	charsets := make([]string, len(g.Names))
	var lacking []string
	for i, name := range g.Names {
		var line string
		line, got, _ = strings.Cut(got, "\n")
		f := strings.Fields(line)
		switch {
		case len(f) < 2 || f[0] != name:
			return c, fmt.Errorf("probe of the locale %s printed %q", name, line)
		case f[1] == "lacking":
			lacking = append(lacking, name)
		}
		if len(f) == 3 {
			charsets[i] = f[2]
		}
	}
	tool, got, _ := strings.Cut(got, "\n")
	switch {
	case g.IfMissing && len(lacking) == 0:
		return c, nil
	case tool == "foreign":
		return c, errors.New("locale(1) is not installed: this system does not use glibc locales")
	case tool != "tool" && len(lacking) == 0:
		return c, nil
	case tool != "tool":
		if packages := bringing(tool, lacking...); packages != "" {
			return c, fmt.Errorf("the host lacks the locale %s: install %s first", strings.Join(lacking, " "), packages)
		}
		return c, fmt.Errorf("cannot generate %s without locale-gen; install the package locales first", strings.Join(lacking, " "))
	}
	if i := slices.Index(charsets, ""); i >= 0 {
		return c, fmt.Errorf("locale %s is not in /usr/share/i18n/SUPPORTED; its name may lack a codeset such as .UTF-8", g.Names[i])
	}
	c, err = g.text().Plan(got, func(old string) (string, error) {
		return text.DropBOM(old, func(old string) string { return g.rewrite(old, charsets) }), nil
	})
	if err != nil {
		return tasks.Change{}, err
	}
	if len(lacking) > 0 {
		names := strings.Join(lacking, " ")
		c.Add(tasks.Step{Op: tasks.Create, Field: "locales", Was: "without " + names, Want: "with " + names, Do: sh.Cmd("locale-gen", "--keep-existing")})
	}
	return c, nil
}

// rewrite uncomments or adds the line for each locale.
func (g Generated) rewrite(old string, charsets []string) string {
	lines := strings.SplitAfter(old, "\n")
	for i, name := range g.Names {
		want := []string{name, charsets[i]}
		if slices.ContainsFunc(lines, func(l string) bool { return slices.Equal(strings.Fields(l), want) }) {
			continue
		}
		at := slices.IndexFunc(lines, func(l string) bool {
			return slices.Equal(strings.Fields(strings.TrimLeft(l, "# \t")), want)
		})
		line := name + " " + charsets[i] + "\n"
		if at >= 0 {
			lines[at] = line
			continue
		}
		if last := len(lines) - 1; lines[last] != "" {
			lines[last] += "\n"
			lines = append(lines, "")
		}
		lines = slices.Insert(lines, len(lines)-1, line)
	}
	return strings.Join(lines, "")
}

// Sample shows a host with the package locales, before and after.
func (g Generated) Sample() (before, after string) {
	const table = "tool\nfile 644 0:0 root:root\ntext\n"
	g = g.spelled()
	charsets := make([]string, len(g.Names))
	var lacking, there strings.Builder
	for i, name := range g.Names {
		charsets[i] = "UTF-8"
		fmt.Fprintf(&lacking, "%s lacking UTF-8\n", name)
		fmt.Fprintf(&there, "%s there UTF-8\n", name)
	}
	return lacking.String() + table, there.String() + table + g.rewrite("", charsets)
}
