package inventory

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/internal/value"
)

// methodVariables apply to one become method. They are not checked for typos.
var methodVariables = []string{
	"ansible_sudo_flags",
	"ansible_su_user", "ansible_su_pass", "ansible_su_exe", "ansible_su_flags",
	"ansible_doas_user", "ansible_doas_pass", "ansible_doas_exe", "ansible_doas_flags",
}

// names returns the variables of a setting, which is user, pass, exe or flags. The method's
// own comes last, since it wins.
func (b Become) names(setting string) []string {
	names := []string{"ansible_become_" + setting, "ansible_" + cmp.Or(b.Method, "sudo") + "_" + setting}
	if setting == "pass" {
		return append([]string{"ansible_become_password"}, names...)
	}
	return names
}

func knownMethod(name string) bool {
	return name == "" || name == "sudo" || name == "su" || name == "doas"
}

// shortName returns the name of a plugin without its collection.
func shortName(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }

func (r *variableReader) become(into *Become) {
	r.boolean(&into.Enabled, becomeEnabled...)
	if v, ok := r.find("ansible_become_method"); ok {
		var method string
		r.text(&method, v.name)
		switch shortName(method) {
		case "sudo":
			into.Method = ""
		case "su", "doas":
			into.Method = shortName(method)
		default:
			r.check(v, value.Unsupported(fmt.Errorf("method %q is not supported; use sudo, su or doas", method)))
		}
	}
	r.text(&into.User, into.names("user")...)
	r.conceal("ansible_sudo_pass", "ansible_su_pass", "ansible_doas_pass")
	r.password(&into.Password, into.names("pass")...)
	r.words(&into.Exe, into.names("exe")...)
	r.words(&into.Flags, into.names("flags")...)
}

// words is like text, for a part of a command line. It also returns the words.
func (r *variableReader) words(into *string, names ...string) []string {
	v, ok := r.find(names...)
	if !ok {
		return nil
	}
	r.text(into, v.name)
	words, err := shellwords.Split(*into, false)
	if err != nil {
		r.check(v, value.Unsupported(err))
	}
	return words
}
