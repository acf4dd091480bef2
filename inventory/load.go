package inventory

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Load reads inventories: files, directories of files, and lists of hosts such
// as "host1,host2,". A file is YAML if it is called .yml, .yaml or .json, or if
// it has no such ending and looks like it, and INI otherwise; a program that is
// executable is run with --list, and what it prints is read. Beside each
// inventory, group_vars and host_vars are read. A later inventory wins over an
// earlier one.
//
// The error is a [*multierror.Error] of every fault that was found; each
// begins with file and line. Inventory plugins and TOML are refused. What
// ansible-vault has encrypted needs [Sources.Load]: a whole file that is, is an
// error without, and a single value only where it is used.
func Load(paths ...string) (*Inventory, error) { return Sources{}.Load(paths...) }

func (d *draft) load(paths []string) (*Inventory, error) {
	var bases []string // of the last inventory last: its variables win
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
	for _, base := range bases {
		d.readVarsDirs(base)
	}
	d.warnOfVarsDirs(bases)
	d.warnOfExposed()
	if ctx := d.secrets.context(); ctx.Err() != nil { // what is missing now is no fault of the files
		return nil, context.Cause(ctx)
	}
	return d.assemble(dir)
}

// readSource reads one inventory and returns its directory, "" if it has none.
func (d *draft) readSource(path string) (base string, err error) {
	info, err := os.Stat(path)
	if err != nil {
		if strings.Contains(path, ",") {
			d.readNames(path)
			return "", nil
		}
		return "", fmt.Errorf("inventory: %w (a list of hosts has a comma: %q)", err, path+",")
	}
	if info.IsDir() {
		return path, d.readDir(path, path)
	}
	base = filepath.Dir(path)
	return base, d.readFile(path, base, true)
}

func (d *draft) readNames(literal string) {
	for _, name := range strings.Split(literal, ",") {
		at := place{file: literal}
		switch name = strings.TrimSpace(name); {
		case strings.Contains(name, " "):
			d.fault(at.faultf("%q is not a host name; commas stand between names", name))
		case name != "":
			d.addHosts(ungrouped, name, at)
		}
	}
}

// readDir reads the files of a directory in ASCII order, and those of the
// directories in it.
func (d *draft) readDir(dir, base string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("inventory: %w", err)
	}
	for _, e := range entries {
		if isIgnored(e) {
			continue
		}
		path := filepath.Join(dir, e.Name())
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

// isIgnored reports whether Ansible passes over an entry of a directory.
func isIgnored(e fs.DirEntry) bool {
	name := e.Name()
	ignored := []string{".pyc", ".pyo", ".swp", ".bak", ".rpm", ".md", ".txt", ".rst", ".orig", ".cfg", ".retry"}
	return name[0] == '.' || strings.HasSuffix(name, "~") || slices.Contains(ignored, filepath.Ext(name)) ||
		slices.Contains([]string{"group_vars", "host_vars", "vars_plugins"}, name)
}

// readFile reads an inventory that is named, or was found in a directory.
func (d *draft) readFile(path, base string, named bool) error {
	data, err := d.readText(path)
	if err != nil {
		return fmt.Errorf("inventory: %w", err)
	}
	data, at, err := d.secrets.unseal(data, place{file: path, base: base})
	if err != nil {
		return err
	}
	if isScript(path, data) {
		return d.readScript(path, at)
	}
	return d.readFormat(data, at, named)
}

// readFormat reads text in the format that its name or its content suggests.
func (d *draft) readFormat(data []byte, at place, named bool) error {
	switch ext := filepath.Ext(at.file); {
	case ext == ".toml":
		return at.faultf("TOML inventories are not supported; write YAML or INI")
	case ext == ".yml" || ext == ".yaml" || ext == ".json" || ext != ".ini" && looksLikeYAML(data):
		d.readGroups(data, at)
	case ext == ".ini" && !named && configures(data):
		d.warn(at, "it is not read: it has settings of a program, and no hosts")
	default:
		d.readINI(data, at)
	}
	return nil
}

// groupWithBlanks is a group of a YAML file whose name has blanks. In an INI file,
// colons also stand in comments, and in the values of variables.
var groupWithBlanks = regexp.MustCompile(`^[^\[#=]+:\s*($|[{&!*#])`)

// looksLikeYAML judges by the first line that says something: a host line of an
// INI file has no colon behind its first word.
func looksLikeYAML(data []byte) bool {
	for line := range strings.Lines(string(data)) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' || line[0] == ';' {
			continue
		}
		key, _, colon := strings.Cut(line+" ", ": ")
		return line[0] == '{' || line[0] == '$' || strings.HasPrefix(line, "---") || strings.HasPrefix(line, "%YAML") || colon && !strings.ContainsAny(key, " =") || groupWithBlanks.MatchString(line)
	}
	return false
}
