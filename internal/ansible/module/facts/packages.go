package facts

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// database is a list of installed packages.
type database struct {
	names   []string // the source in the facts, and its aliases
	program string
	list    sh.Script
	parse   func(line string) object // nil for a line without a package
}

var apkVersion = lazyregexp.New(`^(.+)-([^-]+)-(r\d+)$`)

func databases() []database {
	return []database{{
		[]string{"apt"}, "dpkg-query",
		`dpkg-query -W -f '${db:Status-Status} ${Package} ${Version} ${Architecture} '"$(dpkg --print-architecture)"' ${Section}\n'`,
		func(line string) object {
			name, arch := field(line, 1), field(line, 3)
			if state := field(line, 0); state == "config-files" || state == "not-installed" {
				return nil
			}
			if arch != "all" && arch != field(line, 4) {
				name += ":" + arch
			}
			return object{"name": name, "version": field(line, 2), "arch": arch, "category": jinja.OrNone(field(line, 5)), "origin": ""}
		},
	}, {
		[]string{"rpm", "dnf", "dnf5", "yum", "zypper"}, "rpm",
		`rpm -qa --qf '%{NAME} %{VERSION} %{RELEASE} %{EPOCH} %{ARCH}\n'`,
		func(line string) object {
			epoch, arch := field(line, 3), field(line, 4)
			return object{"name": field(line, 0), "version": field(line, 1), "release": field(line, 2),
				"epoch": either[any](epoch == "(none)", nil, number(epoch)), "arch": either[any](arch == "(none)", nil, arch)}
		},
	}, {
		[]string{"apk"}, "apk", "apk info -v",
		func(line string) object {
			if m := apkVersion().FindStringSubmatch(line); m != nil {
				return object{"name": m[1], "version": m[2], "release": m[3]}
			}
			return nil
		},
	}, {
		[]string{"pacman"}, "pacman", "pacman -Q",
		func(line string) object { return object{"name": field(line, 0), "version": field(line, 1)} },
	}}
}

func packageFacts(c *module.Call) (module.Result, error) {
	var chosen []database
	managers := c.Strings("manager")
	for _, name := range either(len(managers) > 0, managers, []string{"auto"}) {
		name = strings.ToLower(strings.TrimSpace(name))
		named := slices.DeleteFunc(databases(), func(d database) bool { return name != "auto" && !slices.Contains(d.names, name) })
		if len(named) == 0 {
			return nil, module.Unsupportedf("the package manager %q is not supported; hrun has auto, apt, rpm, apk and pacman", name)
		}
		for _, d := range named {
			if !slices.ContainsFunc(chosen, func(other database) bool { return other.program == d.program }) {
				chosen = append(chosen, d)
			}
		}
	}
	stop := either[sh.Script](c.Choice("strategy", "first", "all") == "first", "exit", "found=1")
	script := sh.Script(sectioned + "found=\n")
	for _, d := range chosen {
		script += "if has " + sh.Word(d.program) + " && list=$(" + d.list + `) && [ -n "$list" ]; then section ` + sh.Word(d.names[0]) + `; printf '%s\n' "$list"; ` + stop + "; fi\n"
	}
	script += `[ -n "$found" ] || { echo 'no supported package manager lists any package' >&2; exit 1; }`
	o, err := c.Do(packageList{script})
	if err != nil {
		return nil, err
	}
	r, all := parseReport(o.After), map[string][]object{}
	for _, d := range chosen {
		for _, line := range lines(r.get(d.names[0])) {
			if p := d.parse(line); p != nil {
				name := p["name"].(string)
				p["source"], all[name] = d.names[0], append(all[name], p)
			}
		}
	}
	return module.Result{"ansible_facts": object{"packages": withoutUncertain(all, r.get(uncertain))}}, nil
}
