package typed

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/internal/hosttask/rpmconf"
)

func aptKeyRule(c *Call) Work {
	needCertificates(c)
	from := c.Text("url")
	if !c.Has("url") {
		from = c.Text("file")
	}
	w := oneTask("apt.TrustedKey",
		gocode.F("ID", c.Text("id")), gocode.F("Data", c.Text("data")), gocode.F("From", from), gocode.F("Server", c.Text("keyserver")),
		gocode.F("Keyring", optionalPath(c, "keyring")), gocode.F("Absent", isAbsent(c)))
	w.Differs = requestsEarly
	return w
}

func rpmKeyRule(c *Call) Work {
	needCertificates(c)
	if anyExample(c, "fingerprint", func(text string) bool { return strings.Contains(text, ",") }) {
		return c.Refuse("it has several fingerprints")
	}
	w := oneTask("repository.RPMKey", gocode.F("From", c.Text("key")), gocode.F("Fingerprint", c.Text("fingerprint")), gocode.F("Absent", isAbsent(c)))
	w.Differs = requestsEarly
	return w
}

func yumRepositoryRule(c *Call) Work {
	absent, id, name := isAbsent(c), c.Text("name"), c.Text("file")
	var options []gocode.Expr
	for _, argument := range c.Given {
		among := func(names string) bool { return slices.Contains(strings.Fields(names), argument) }
		var value gocode.Expr
		switch {
		case among(rpmconf.Switches):
			value = c.Get(argument, Bool, gocode.Expr{})
			if on, constant := value.Const.(bool); constant {
				value = gocode.String(strconv.FormatBool(on))
			} else {
				value = gocode.Call("strconv.FormatBool", value)
			}
		case among(rpmconf.LineLists), among(rpmconf.WordLists):
			value = commaText(c, argument)
		case among(rpmconf.Texts):
			value = c.Get(argument, Text, gocode.Expr{})
		case argument == "description":
			value, argument = c.Get(argument, Text, gocode.Expr{}), "name"
		default:
			continue
		}
		options = append(options, gocode.Code("%s: %s", gocode.String(argument), value))
	}
	var all gocode.Expr
	if absent.Const != true {
		all = gocode.Code("map[string]string%s", strings.TrimPrefix(gocode.List("", options...).Code, "[]"))
	}
	return oneTask("repository.Entry", gocode.F("ID", id), gocode.F("File", name), gocode.F("Options", all), gocode.F("Absent", absent))
}

// commaText returns a list argument as one text, with commas between the items.
func commaText(c *Call, name string) gocode.Expr {
	list := c.Get(name, Texts, gocode.Expr{})
	items, literal := list.Items()
	if !literal {
		return gocode.Call("strings.Join", list, gocode.String(","))
	}
	parts := []gocode.Expr{gocode.String("")}
	for i, item := range items {
		if i > 0 {
			parts = append(parts, gocode.String(","))
		}
		parts = append(parts, item)
	}
	return gocode.Concat(parts...)
}

func authorizedKeyRule(c *Call) Work {
	needCertificates(c)
	if c.Flag("follow", false) {
		return c.Refuse("no task writes keys through a link")
	}
	return oneTask("openssh.Authorization",
		gocode.F("User", c.Text("user")), gocode.F("Keys", c.Get("key", Text, gocode.Expr{})), gocode.F("Path", c.Text("path")),
		gocode.F("Options", unlessEmpty(c, "key_options")), gocode.F("Comment", unlessEmpty(c, "comment")),
		gocode.F("Exclusive", c.Bool("exclusive", false)), gocode.F("Absent", isAbsent(c)), gocode.F("KeepDirectory", gocode.Not(c.Bool("manage_dir", true))))
}
