package ansiblecfg

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/fileowner"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

const configName = "ansible.cfg"

// Find returns the absolute path of the ansible.cfg that Ansible would use, or "". It skips
// a world-writable working directory with a warning.
func (r Reader) Find() string {
	readable := func(name string) string {
		path, err := configPath(value.Node{Text: name})
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			path = filepath.Join(path, configName)
		}
		if err != nil || unix.Access(path, unix.R_OK) != nil {
			return ""
		}
		return path
	}
	if named := r.Getenv("ANSIBLE_CONFIG"); named != "" {
		if path := readable(named); path != "" {
			return path
		}
		r.warn(warning.IgnoredSetting, value.Place{File: "ANSIBLE_CONFIG"}, "ignored, because %s cannot be read", named)
	}
	if path := readable(configName); path != "" {
		if !fileowner.WorldWritable(".") {
			return path
		}
		r.warn(warning.FilePermissions, value.Place{File: configName}, "%s, or name the file in ANSIBLE_CONFIG", fileowner.IgnoredInPublic)
	}
	return cmp.Or(readable("~/.ansible.cfg"), readable("/etc/ansible/ansible.cfg"))
}

// configKey names a setting or, without a name, a section.
type configKey struct{ section, name string }

var configComment = lazyregexp.New(`^\s*[#;].*|\s;.*`)

// readConfigFile reads an ansible.cfg like Python's configparser.
func (r Reader) readConfigFile(file string) (map[configKey]value.Node, error) {
	if file == "" {
		return nil, nil
	}
	data, err := input.File(r.Context, file, input.Inventory)
	if err != nil {
		return nil, err
	}
	if why := fileowner.Exposure(file); why != "" {
		r.warn(warning.FilePermissions, value.Place{File: file}, "%s", why)
	}
	written := map[configKey]value.Node{}
	var key configKey
	keyIndent := 0
	for i, raw := range strings.Split(string(input.Text(data)), "\n") {
		at := value.Place{File: file, Line: i + 1, Base: filepath.Dir(file)}
		line := strings.TrimSpace(configComment().ReplaceAllString(raw, ""))
		indent := len(raw) - len(strings.TrimLeft(raw, " \t"))
		switch split := strings.IndexAny(line, "=:"); {
		case line == "":
		case !utf8.ValidString(line):
			return nil, at.Errorf("%w", value.ErrEncoding)
		case key.name != "" && indent > keyIndent:
			n := written[key]
			n.Text = strings.TrimSpace(n.Text + "\n" + line)
			written[key] = n
		case line[0] == '[' && strings.Contains(line, "]"):
			key = configKey{section: line[1:strings.IndexByte(line, ']')]}
			written[key] = value.Node{}
		case split < 1:
			return nil, at.Errorf("expected [section] or key = value")
		case key.section == "":
			return nil, at.Errorf("a section header, such as [defaults], is missing")
		default:
			key.name, keyIndent = strings.ToLower(strings.TrimSpace(line[:split])), indent
			if before, twice := written[key]; twice {
				return nil, at.Errorf("%s is already set on line %d", key.name, before.Place.Line)
			}
			written[key] = value.Node{Place: at, Text: strings.TrimSpace(line[split+1:])}
		}
	}
	return written, nil
}
