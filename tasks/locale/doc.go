// Package locale manages the available locales ([Generated]) and the default
// locale ([System]) on glibc systems.
package locale

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// form is language, territory, codeset and modifier as in setlocale(3).
var form = lazyregexp.New(`^[A-Za-z]{1,8}(_[A-Za-z0-9]{1,8})?(\.[A-Za-z0-9-]+)?(@[A-Za-z0-9]+)?$`)

func checkName(name string) error {
	if !form().MatchString(name) {
		return fmt.Errorf("%q is not a valid locale name, such as de_DE.UTF-8", name)
	}
	return nil
}

// compiled sets $l to the available locales, one per line, or to "none" if
// locale(1) is missing.
const compiled sh.Script = `if ! command -v locale >/dev/null; then l=none; else l=$(locale -a) || exit; fi`

// has tests whether $l contains a locale. Like the C library, it also tries the
// name verbatim: before Debian 12, the list has C.UTF-8 instead of C.utf8.
func has(name string) sh.Script {
	return "printf '%s\\n' \"$l\" | grep -qxF -e " + sh.Word(normal(name)) + " -e " + sh.Word(name)
}

// normal returns the name as locale -a prints it: the codeset has only
// lower-case letters and digits, with an "iso" prefix if it is numeric.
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

// system returns a script that prints ID and ID_LIKE from os-release(5), with a
// space before each word.
func system(root string) sh.Script {
	return "sed -n 's/^ID\\(_LIKE\\)*=/ /p' " + sh.Word(root+"/etc/os-release") + ` 2>/dev/null | tr -d "\n\"'"`
}

// bringing returns the packages that provide the locales, or "" if the
// distribution does not ship them precompiled.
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
