package inventory

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// Load reads inventory files, directories, and host lists such as "host1,host2,". A file
// is parsed as YAML if its extension is .yml, .yaml or .json or its content looks like
// YAML, and as INI otherwise. An executable is run with --list, and a file may hold
// the output of ansible-inventory --list. Load also reads
// group_vars and host_vars next to each inventory, and runs the vars plugins that Ansible would. Later inventories override earlier
// ones.
//
// All errors are returned in a [*multierror.Error], each with its file and line.
// A file that configures an inventory plugin is read with ansible-inventory. TOML is not
// supported. For ansible-vault, use [Sources.Load];
// otherwise an encrypted file fails to load, and an encrypted value fails when it is
// used.
func Load(paths ...string) (*Inventory, error) { return Sources{}.Load(paths...) }

func (d *draft) load(paths []string) (*Inventory, error) {
	d.env.origin.paths = slices.Clone(paths)
	var bases []string // in order of increasing precedence
	dir := ""
	for _, path := range paths {
		base, err := d.readSource(path)
		if err != nil {
			d.fault(err)
			continue
		}
		if base != "" {
			dir = cmp.Or(dir, base)
			bases = append(slices.DeleteFunc(bases, func(b string) bool { return b == base }), base)
		}
	}
	err := d.readVariables(bases)
	if err != nil {
		d.fault(err)
	}
	d.warnOfExposed()
	return d.assemble(dir)
}

// readSource reads one inventory and returns its directory, "" if it has none.
func (d *draft) readSource(path string) (base string, err error) {
	info, err := os.Stat(path)
	if err != nil {
		if strings.Contains(path, ",") {
			d.usePlugin("host_list", path)
			d.sources = append(d.sources, path)
			d.readNames(path)
			return "", nil
		}
		return "", fmt.Errorf("inventory: %w (a host list needs a comma: %q)", err, path+",")
	}
	if info.IsDir() {
		return path, d.readDir(path, path)
	}
	base = filepath.Dir(path)
	return base, d.readFile(path, base, true)
}

func (d *draft) readNames(literal string) {
	for _, name := range strings.Split(literal, ",") {
		at := value.Place{File: literal}
		name = strings.TrimSpace(name)
		switch {
		case strings.Contains(name, " "):
			d.fault(at.Errorf("%q is not a host name; separate names with commas", name))
		case name != "":
			d.addHosts(ungrouped, name, at)
		}
	}
}

// readDir reads a directory recursively, in ASCII order.
func (d *draft) readDir(dir, base string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("inventory: %w", err)
	}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if d.env.from.Config.defaults.Ignores(e.Name()) || d.planted(path) {
			continue
		}
		info, err := os.Stat(path)
		switch {
		case err != nil:
			err = fmt.Errorf("inventory: %w", err)
		case info.IsDir():
			err = d.readDir(path, base)
		default:
			err = d.readFile(path, base, false)
		}
		if err != nil {
			d.fault(err)
		}
	}
	return nil
}

// readFile reads an inventory that is named, or was found in a directory.
func (d *draft) readFile(path, base string, named bool) error {
	data, err := d.readText(path)
	if err != nil {
		return fmt.Errorf("inventory: %w", err)
	}
	data, at, err := d.env.Unseal(data, value.Place{File: path, Base: base})
	if err != nil {
		return err
	}
	d.sources = append(d.sources, path)
	if isScript(path, data) {
		d.usePlugin("script", path)
		return d.readScript(path, at)
	}
	return d.readFormat(data, at, named)
}

// readFormat reads text in the format that its name or its content suggests.
func (d *draft) readFormat(data []byte, at value.Place, named bool) error {
	switch ext := filepath.Ext(at.File); {
	case ext == ".toml":
		return at.Errorf("TOML inventories are not supported; use YAML or INI")
	case ext == ".yml" || ext == ".yaml" || ext == ".json" || ext != ".ini" && looksLikeYAML(data):
		d.usePlugin("yaml", at.File)
		d.readGroups(data, at)
	case ext == ".ini" && !named && configures(data):
		d.sources = slices.DeleteFunc(d.sources, func(source string) bool { return source == at.File })
		d.warn(warning.IgnoredInventory, at, "skipped: the file has settings but no hosts")
	default:
		d.usePlugin("ini", at.File)
		d.readINI(data, at)
	}
	return nil
}

// groupWithBlanks matches a YAML group name with spaces. In INI files, colons also
// appear in comments and values.
var groupWithBlanks = lazyregexp.New(`^[^\[#=]+:\s*($|[{&!*#])`)

// looksLikeYAML checks the first significant line: an INI host line has no colon after
// its first word.
func looksLikeYAML(data []byte) bool {
	for line := range strings.Lines(string(data)) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' || line[0] == ';' {
			continue
		}
		key, _, colon := strings.Cut(line+" ", ": ")
		return line[0] == '{' || line[0] == '$' || strings.HasPrefix(line, "---") || strings.HasPrefix(line, "%YAML") || colon && !strings.ContainsAny(key, " =") || groupWithBlanks().MatchString(line)
	}
	return false
}

// usePlugin warns if Ansible would not read an inventory, because its format is disabled.
func (d *draft) usePlugin(plugin, source string) {
	if at, disabled := d.env.from.Config.defaults.Disables(plugin); disabled {
		d.warn(warning.IgnoredSetting, at, "enable_plugins has no effect: hrun reads %s, although %s is not listed", source, plugin)
	}
}

// Parse reads a YAML or INI inventory from memory. The name appears in errors, and
// its extension selects the format as it does for [Load].
//
// The inventory has no access to the control node, so the text may come from a user
// of your program. It is an error if it names a key file, a known_hosts file or an SSH
// agent, forwards the agent, or has a local connection. Values from [Sources], @FILE and
// [Inventory.ReadFile] fail when they are used. The text still decides which addresses
// are dialled with your credentials, and what the parameters of recipes are. Recipes that
// work on the control node, such as vm, busybox and hapx/verify, still do so, and must
// not be run with untrusted parameters.
//
// Its hosts fail if they have an ssh option that runs a program or reads a file, such as
// ProxyCommand or -F. ~/.ssh/config does not apply to them, unless your program names it.
//
// [Sources.Parse] reads text that you trust.
func Parse(name string, text []byte) (*Inventory, error) {
	d := newDraft()
	d.env.Confined = true
	return d.parse(name, text)
}

// Parse reads a YAML or INI inventory from memory, with values from these sources.
// Relative paths start at the working directory.
func (s Sources) Parse(name string, text []byte) (*Inventory, error) {
	d := newDraft()
	d.env = newEnvironment(s)
	return d.parse(name, text)
}

func (d *draft) parse(name string, text []byte) (*Inventory, error) {
	data, at, err := d.env.Unseal(input.Text(text), value.Place{File: name})
	if err == nil {
		err = d.readFormat(data, at, true)
	}
	if err != nil {
		d.fault(err)
	}
	return d.assemble("")
}
