package plugins

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var fragmentName = lazyregexp.New(`[\w.]+`)

// Documents reports whether Ansible's own version of a module seems to have a parameter.
func (x *Index) Documents(module string, collections []string, parameter string) bool {
	return x.documents(x.Recipient(module, parameter), collections, parameter)
}

// Recipient returns the module that would take an argument of another. That is the module itself, except
// that package passes its arguments on. If no installed manager has the argument, one that is missing may.
func (x *Index) Recipient(module, parameter string) string {
	if project.ShortName(module) != "package" {
		return module
	}
	const general = "community.general"
	managers := []string{"apt", "dnf", "dnf5", "yum"}
	for name := range strings.FieldsSeq("zypper apk pacman portage opkg xbps apt_rpm urpmi swupd homebrew") {
		managers = append(managers, general+"."+name)
	}
	for _, manager := range managers {
		if x.documents(manager, nil, parameter) {
			return manager
		}
	}
	if x.Home(general) == "" {
		return general + ".zypper"
	}
	return module
}

func (x *Index) documents(module string, collections []string, parameter string) bool {
	file, may, _ := x.Locate(Module, module, collections)
	if !may || file == "" {
		return may
	}
	texts := []string{x.text(file)}
	_, fragments, _ := strings.Cut(texts[0], "extends_documentation_fragment:")
	if end := regexp.MustCompile(`\n[^\s-]`).FindStringIndex(fragments); end != nil {
		fragments = fragments[:end[0]]
	}
	for _, name := range fragmentName().FindAllString(fragments, -1) {
		collection, rest := split(name)
		if collection == "" {
			collection = builtin
		}
		if dir, _ := x.layout("doc_fragments", collection); dir != "" {
			rest, _, _ = strings.Cut(rest, ".")
			texts = append(texts, x.text(filepath.Join(dir, rest+".py")))
		}
	}
	word := regexp.QuoteMeta(parameter)
	return slices.ContainsFunc(texts, regexp.MustCompile(`(?m)^ {1,8}`+word+`:\s*$|aliases(:|=).*\b`+word+`\b|^\s+- `+word+`$`).MatchString)
}
