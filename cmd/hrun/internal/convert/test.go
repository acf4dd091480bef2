package convert

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/ansible/project"
)

// sampleFacts starts those of the simulated host.
const sampleFacts = `{
	"os_family": "Debian", "distribution": "Debian", "distribution_release": "bookworm",
	"distribution_version": "12.5", "distribution_major_version": "12", "lsb": {"id": "Debian", "codename": "bookworm"},
	"system": "Linux", "kernel": "6.1.0", "architecture": "x86_64", "machine": "x86_64", "pkg_mgr": "apt", "service_mgr": "systemd",
	"virtualization_type": "kvm", "virtualization_role": "guest", "processor_vcpus": 2, "processor_count": 1, "memtotal_mb": 2048,
	"hostname": "host1", "nodename": "host1", "fqdn": "host1.example.org", "domain": "example.org", "selinux": {"status": "disabled"},
	"default_ipv4": {"address": "192.0.2.1", "interface": "eth0"}, "all_ipv4_addresses": ["192.0.2.1"], "all_ipv6_addresses": []`

// rareFacts are those that the simulated host has if they are read.
func rareFacts() map[string]string {
	return map[string]string{
		"apparmor": `{"status": "disabled"}`, "default_ipv6": `{}`, "distribution_file_variety": `"Debian"`, "distribution_minor_version": `"5"`,
		"date_time": `{"date": "2025-01-01", "time": "12:00:00", "epoch": "1735732800", "iso8601": "2025-01-01T12:00:00Z", "tz": "UTC"}`,
		"dns":       `{"nameservers": ["192.0.2.53"]}`, "env": `{"HOME": "/root", "PATH": "/usr/sbin:/usr/bin", "USER": "root"}`,
		"fips": `false`, "interfaces": `["lo", "eth0"]`, "is_chroot": `false`, "machine_id": `"0123456789abcdef0123456789abcdef"`,
		"memfree_mb": `1024`, "mounts": `[]`, "swaptotal_mb": `0`, "processor_cores": `2`, "processor_nproc": `2`, "processor_threads_per_core": `1`,
		"python": `{"executable": "/usr/bin/python3", "version": {"major": 3, "minor": 11, "micro": 2}}`, "python_version": `"3.11.2"`,
		"user_dir": `"/root"`, "user_id": `"root"`, "user_uid": `0`, "user_gid": `0`, "userspace_architecture": `"x86_64"`, "userspace_bits": `"64"`,
	}
}

// factsFor returns the facts of the simulated host, in JSON.
func factsFor(units ...*unit) string {
	var read uses
	for _, u := range units {
		for _, some := range u.log.jinja {
			read.add(some)
		}
		read.add(uses{names: u.log.reads})
		for _, v := range u.variables {
			read.add(u.usesOf(listOf(v.values)))
		}
	}
	text, rare := sampleFacts, rareFacts()
	for _, name := range slices.Sorted(maps.Keys(rare)) {
		if slices.Contains(read.names, "ansible_"+name) {
			text += fmt.Sprintf(",\n\t%q: %s", name, rare[name])
		}
	}
	return text + "\n}"
}

// sampleInventory returns one host, which is in some groups and in those that the units read, and
// has a value for each variable that they need.
func sampleInventory(groups []string, units ...*unit) string {
	values := map[string]string{}
	directories := map[string]bool{}
	for _, u := range units {
		maps.Copy(directories, u.pathStarts)
		var read uses
		for _, some := range u.log.jinja {
			read.add(some)
		}
		groups = append(groups, read.groups...)
		read.names = slices.AppendSeq(read.names, maps.Keys(u.pathStarts)) // a default may be the only one to read them
		for _, name := range slices.Concat(read.names, read.indirect) {
			v := u.find(name)
			if (v == nil || v.written == nil && !v.Tested) && shape.IsKey(name) && !isMagic(name) && !u.tainted[name] && !slices.Contains(u.registered, name) &&
				!slices.Contains(slices.Concat(read.tested, read.groups, u.localNames), name) && factKind(name) == shape.Unknown {
				values[name] = sampleFor(name, read)
			}
		}
		for _, v := range u.variables {
			if v.written == nil && !v.fact && !v.Tested && u.isTyped(v) {
				values[v.Name] = map[shape.Kind]string{shape.Text: "example", shape.Int: "1", shape.Bool: "True", shape.Mode: "0644", shape.List: "[]", shape.Struct: "{}"}[v.Type.Kind]
			}
		}
	}
	text := "host1\n"
	slices.Sort(groups)
	for _, group := range slices.Compact(groups) {
		if shape.IsKey(group) && group != "all" && group != "ungrouped" && group != "localhost" {
			text += "\n[" + group + "]\nhost1\n"
		}
	}
	if len(values) > 0 {
		text += "\n[all:vars]\n"
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if directories[name] || strings.HasSuffix(name, "_dir") || strings.HasSuffix(name, "_path") || strings.HasSuffix(name, "_home") || strings.HasSuffix(name, "_file") {
			values[name] = strings.Replace(values[name], "example", "/srv/example", 1)
		} else if strings.HasSuffix(name, "_port") {
			values[name] = "8080"
		}
		text += name + "=" + values[name] + "\n"
	}
	return text
}

// sampleFor returns a value that has the keys and items that some Jinja reads of a variable.
func sampleFor(name string, read uses) string {
	if slices.Contains(read.mappings, name) {
		return "{}"
	} else if slices.Contains(read.lists, name) {
		return "[]"
	}
	var paths [][]any
	for _, m := range read.parts {
		if m.Name == name {
			paths = append(paths, m.Path)
		}
	}
	return strings.Trim(sampleWith(paths), "'")
}

func sampleWith(paths [][]any) string {
	below := map[string][][]any{}
	for _, path := range paths {
		if len(path) > 0 {
			key := fmt.Sprintf("%#v", path[0])
			below[key] = append(below[key], path[1:])
		}
	}
	if len(below) == 0 {
		return "'example'"
	}
	var entries []string
	for _, key := range slices.Sorted(maps.Keys(below)) {
		entries = append(entries, key+": "+sampleWith(below[key]))
	}
	return "{" + strings.Join(entries, ", ") + "}"
}

// test returns a unit test for a recipe, given as code. It applies that to a simulated host only if all
// tasks are typed, since those in YAML may need what only a real host has, such as a command's output.
func test(name, recipe, declarations string, groups []string, units ...*unit) string {
	about := "applies the %s to a simulated host on which nothing is in place yet."
	body := `world := recipestest.Simulate(t, recipestest.BuildKnowing(t, known, inv, %s))
	if run := world.Apply(); strings.Contains(run, ", failed") {
		t.Errorf("a task has failed:\n%%s", run)
	}
	`
	switch {
	case slices.ContainsFunc(units, func(u *unit) bool { return len(u.log.yaml) > 0 }):
		about = "builds the %s, which checks its variables, its templates and its YAML.\n// To apply it to a simulated host, pass the result to recipestest.Simulate."
		body = "recipestest.BuildKnowing(t, known, inv, %s)"
	case slices.ContainsFunc(units, (*unit).alwaysChanges):
		body += `if pending := world.Pending("host1"); len(pending) > 0 {
			t.Errorf("handlers are still pending: %%q", pending)
		}`
	default:
		body += `if left := world.Check(); left != "" {
			t.Errorf("a second run would still do this:\n%%s", left)
		}`
	}
	return fmt.Sprintf(`const facts = %s

%s
// Test%s %s
func Test%[3]s(t *testing.T) {
	inv := recipestest.Inventory(t, %[5]s)
	known := recipes.Facts{"host1": {"ansible_facts": facts}}
	%s
}
`, "`"+factsFor(units...)+"`", declarations, name, fmt.Sprintf(about, strings.ToLower(name)), gocode.String(sampleInventory(groups, units...)), fmt.Sprintf(body, recipe))
}

// alwaysChanges reports whether a task may report a change in every run.
func (u *unit) alwaysChanges() (may bool) {
	u.within(func(t *project.Task) {
		args := argumentsOf(t)
		_, creates := args.Get("creates")
		state, _ := args.Get("state")
		may = may || t.Role != nil || t.Module == "include_role" || slices.Contains([]string{"touch", "restarted", "reloaded"}, state.Text) ||
			!areConstant(t.ChangedWhen, false) && (t.ChangedWhen != nil || u.modules[t.Module].Command && !creates)
	}, u.tasks...)
	// Without a CacheAge, a refresh is due in every run.
	return may || slices.ContainsFunc(strings.Split(u.code, "packages.Refresh{")[1:], func(rest string) bool {
		fields, _, _ := strings.Cut(rest, "}")
		return !strings.Contains(fields, "CacheAge")
	})
}

func (u *unit) roleTest() string {
	return test("Role", "site{}", "type site struct{}\n\nfunc (site) Build(p *recipes.Play) error { return p.On(\"all\", Defaults()) }\n", nil, u)
}
