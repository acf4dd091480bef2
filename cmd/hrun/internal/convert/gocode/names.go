package gocode

import (
	"go/token"
	"go/types"
	"strconv"
	"strings"
	"unicode"
)

// words splits a name at everything but ASCII letters and digits.
func words(name string) []string {
	return strings.FieldsFunc(name, func(r rune) bool { return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// Exported returns a name as an exported identifier: "tls_cert" becomes TLSCert.
func Exported(name string) string {
	const initialisms = " acl api ca cpu db dns gid gpg http https id ip json ldap ntp os pam pid ppa smtp sql ssh sshd ssl tcp tls ttl udp uid uri url uuid xml "
	var out string
	for _, w := range words(name) {
		if strings.HasPrefix(w, "ipv") {
			out += "IP" + w[2:]
		} else if strings.Contains(initialisms, " "+strings.ToLower(w)+" ") {
			out += strings.ToUpper(w)
		} else {
			out += strings.ToUpper(w[:1]) + w[1:]
		}
	}
	if out == "" || unicode.IsDigit(rune(out[0])) {
		return "X" + out
	}
	return out
}

// Unexported returns a name as an unexported identifier, which may be a keyword.
func Unexported(name string) string {
	all := words(name)
	if len(all) == 0 || unicode.IsDigit(rune(all[0][0])) {
		all = append([]string{"x"}, all...)
	}
	return strings.ToLower(all[0]) + Exported("x " + strings.Join(all[1:], " "))[1:]
}

// PackageName returns a name for a package: "geerlingguy.nginx" becomes nginx.
func PackageName(name string) string {
	name = name[strings.LastIndex(strings.TrimRight(name, "."), ".")+1:]
	name = strings.TrimPrefix(strings.TrimPrefix(strings.ToLower(name), "ansible-"), "role-")
	name = strings.Join(words(name), "")
	if name == "" || unicode.IsDigit(rune(name[0])) || token.IsKeyword(name) || name == "main" || name == "init" {
		return "role" + name
	}
	return name
}

// Names hands out the identifiers of one scope. The zero value has none taken.
type Names struct{ taken map[string]bool }

// Reserve takes identifiers as they are.
func (n *Names) Reserve(names ...string) {
	if n.taken == nil {
		n.taken = map[string]bool{}
	}
	for _, name := range names {
		n.taken[name] = true
	}
}

// Take returns the first of some identifiers that is free, or else the last with a number. It avoids
// keywords and, for a local one, the names of packages and of what Go predeclares.
func (n *Names) Take(local bool, names ...string) string {
	free := func(name string) bool {
		return !n.taken[name] && !token.IsKeyword(name) && (!local || importPath(name) == "" && types.Universe.Lookup(name) == nil)
	}
	for i := 0; ; i++ {
		name := names[min(i, len(names)-1)]
		if i >= len(names) {
			name += strconv.Itoa(i - len(names) + 2)
		}
		if free(name) {
			n.Reserve(name)
			return name
		}
	}
}

// Comment returns text as lines of a comment, each with its newline, or "" if it is blank.
func Comment(text string) string {
	text = strings.Map(func(r rune) rune {
		if r == '\n' || unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, strings.ToValidUTF8(text, "?"))
	if strings.TrimSpace(text) == "" {
		return ""
	}
	var out string
	for line := range strings.SplitSeq(strings.Trim(text, "\n"), "\n") {
		for _, directive := range []string{"+build", "go:", "lint:", "Code generated"} { // tools would act on these
			if strings.HasPrefix(strings.TrimSpace(line), directive) {
				line = "> " + line
			}
		}
		out += strings.TrimRight("// "+strings.ReplaceAll(line, "//go:", "// go:"), " ") + "\n"
	}
	return out
}
