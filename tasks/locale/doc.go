// Package locale holds tasks about the languages that programs of a host speak:
// which locales are there ([Generated]), and which one the system uses
// ([System]). They are for systems with the GNU C library.
package locale

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// form is language, territory, codeset and modifier as in setlocale(3).
var form = regexp.MustCompile(`^[A-Za-z]{1,8}(_[A-Za-z0-9]{1,8})?(\.[A-Za-z0-9-]+)?(@[A-Za-z0-9]+)?$`)

func checkName(name string) error {
	if !form.MatchString(name) {
		return fmt.Errorf("%q is not a valid locale name, such as de_DE.UTF-8", name)
	}
	return nil
}

// compiled is the script that puts the locales that programs can use into $l,
// each on a line of its own, or "none" where there is no locale(1).
const compiled sh.Script = `if ! command -v locale >/dev/null; then l=none; else l=$(locale -a) || exit; fi`

// has is the condition that $l has a locale. The C library looks for the name as
// it is given, too: before Debian 12, the list has C.UTF-8 and not C.utf8.
func has(name string) sh.Script {
	return "printf '%s\\n' \"$l\" | grep -qxF -e " + sh.Word(normal(name)) + " -e " + sh.Word(name)
}

// normal returns the name as locale -a prints it: with a codeset of lower-case
// letters and digits, before which goes "iso" if it has only digits.
func normal(name string) string {
	name, modifier, modified := strings.Cut(name, "@")
	base, codeset, ok := strings.Cut(name, ".")
	if ok {
		codeset = strings.ReplaceAll(strings.ToLower(codeset), "-", "")
		if strings.Trim(codeset, "0123456789") == "" {
			codeset = "iso" + codeset
		}
		base += "." + codeset
	}
	if modified {
		base += "@" + modifier
	}
	return base
}

// system returns the script that prints what the host is and is like, by
// os-release(5), each word after a space.
func system(root string) sh.Script {
	return "sed -n 's/^ID\\(_LIKE\\)*=/ /p' " + sh.Word(root+"/etc/os-release") + ` 2>/dev/null | tr -d "\n\"'"`
}

// bringing returns the packages that have the locales, on a system that has them ready
// made, and nothing for others.
func bringing(system string, locales ...string) string {
	ids := strings.Fields(system)
	switch {
	case slices.Contains(ids, "fedora") || slices.Contains(ids, "rhel"):
		var packs []string
		for _, name := range locales {
			language := name[:strings.IndexAny(name+"_", "_.@")]
			packs = append(packs, "glibc-langpack-"+language)
		}
		slices.Sort(packs)
		return strings.Join(slices.Compact(packs), " ")
	case slices.Contains(ids, "suse"):
		return "glibc-locale"
	}
	return ""
}
