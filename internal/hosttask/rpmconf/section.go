// Package rpmconf has the tasks for the repositories and the keys of dnf and rpm.
package rpmconf

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Section is the task that sets or removes one section of a file of repositories.
type Section = repoSection

type repoSection struct {
	Path, ID string
	Options  map[string]string // nil means absent
}

func (r repoSection) String() string { return "repository " + r.ID }

func (r repoSection) text() textfile.Edit { return textfile.Edit{Path: r.Path, Editor: r, Prune: true} }

func (r repoSection) Probe() sh.Script { return r.text().Probe() }

func (r repoSection) Question() tasks.Question { return r.text().Question() }

func (r repoSection) Sample() (before, after string) { return r.text().Sample() }

// Edit implements [textfile.Editor].
func (r repoSection) Edit(old string) (string, error) {
	sections, err := parseSections(old)
	i := slices.IndexFunc(sections, func(s section) bool { return s.id == r.ID })
	switch {
	case err != nil, i < 0 && r.Options == nil, i >= 0 && r.Options != nil && maps.Equal(sections[i].options, r.Options):
		return old, err
	case i >= 0:
		sections = slices.Delete(sections, i, i+1)
	}
	if r.Options != nil {
		sections = append(sections, section{r.ID, r.Options})
	}
	return format(sections), nil
}

func (r repoSection) Plan(got string) (tasks.Change, error) { return r.text().Plan(got) }

type section struct {
	id      string
	options map[string]string
}

// parseSections reads an INI file, in which indented lines continue a value.
func parseSections(text string) (sections []section, err error) {
	key := ""
	for line := range strings.Lines(text) {
		trimmed := strings.TrimSpace(line)
		switch at := strings.IndexAny(trimmed, "=:"); {
		case trimmed == "" || trimmed[0] == '#' || trimmed[0] == ';':
		case key != "" && line[0] != trimmed[0]:
			sections[len(sections)-1].options[key] += "\n" + trimmed
		case trimmed[0] == '[' && strings.Contains(trimmed, "]"):
			sections, key = append(sections, section{trimmed[1:strings.LastIndexByte(trimmed, ']')], map[string]string{}}), ""
		case at > 0 && sections != nil:
			key = strings.ToLower(strings.TrimSpace(trimmed[:at]))
			sections[len(sections)-1].options[key] = strings.TrimSpace(trimmed[at+1:])
		default:
			return nil, errors.New("it has a line that is neither a section nor an option")
		}
	}
	return sections, nil
}

func format(sections []section) string {
	var text strings.Builder
	for _, s := range sections {
		text.WriteString("[" + s.id + "]\n")
		for _, key := range slices.Sorted(maps.Keys(s.options)) {
			text.WriteString(key + " = " + strings.ReplaceAll(s.options[key], "\n", "\n\t") + "\n")
		}
		text.WriteString("\n")
	}
	return text.String()
}

func (r repoSection) Effects(got string) effect.Effects {
	e := r.text().Effects(got)
	e.Alters = append(e.Alters, effect.PackageLists.All()...)
	return e
}

// The options that the module has parameters for, by their types.
const (
	Switches = "async countme enabled enablegroups gpgcheck keepalive module_hotfixes protect repo_gpgcheck s3_enabled " +
		"skip_if_unavailable ssl_check_cert_permissions sslverify"
	LineLists = "baseurl gpgkey"
	WordLists = "exclude includepkgs"
	Texts     = "bandwidth cost deltarpm_metadata_percentage deltarpm_percentage failovermethod gpgcakey http_caching include ip_resolve " +
		"keepcache metadata_expire metadata_expire_filter metalink mirrorlist mirrorlist_expire password priority proxy proxy_password " +
		"proxy_username retries sslcacert sslclientcert sslclientkey throttle timeout ui_repoid_vars username"
)
