package inventory

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/sys/unix"
)

const configName = "ansible.cfg"

// FindConfig returns the absolute path of the ansible.cfg that Ansible would use, or "":
// the first of $ANSIBLE_CONFIG, ./ansible.cfg, ~/.ansible.cfg and /etc/ansible/ansible.cfg
// that can be read. It skips a world-writable working directory with a warning, because
// the file can name programs to run.
func (s Sources) FindConfig(getenv func(string) string) string {
	readable := func(name string) string {
		path, err := configPath(node{text: name})
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			path = filepath.Join(path, configName)
		}
		if err != nil || unix.Access(path, unix.R_OK) != nil {
			return ""
		}
		return path
	}
	if named := getenv("ANSIBLE_CONFIG"); named != "" {
		if path := readable(named); path != "" {
			return path
		}
		s.warn(place{file: "ANSIBLE_CONFIG"}, "ignored, because %s cannot be read", named)
	}
	if path := readable(configName); path != "" {
		if !worldWritable(".") {
			return path
		}
		s.warn(place{file: configName}, "%s, or name the file in ANSIBLE_CONFIG", ignoredInPublic)
	}
	return cmp.Or(readable("~/.ansible.cfg"), readable("/etc/ansible/ansible.cfg"))
}

// configKey names a setting or, without a name, a section.
type configKey struct{ section, name string }

var configComment = regexp.MustCompile(`^\s*[#;].*|\s;.*`)

// readConfigFile reads an ansible.cfg like Python's configparser.
func (s Sources) readConfigFile(file string) (map[configKey]node, error) {
	if file == "" {
		return nil, nil
	}
	data, err := newKeeper(s).readFile(file)
	if err != nil {
		return nil, err
	}
	if why := exposure(file); why != "" {
		s.warn(place{file: file}, "%s", why)
	}
	written := map[configKey]node{}
	var key configKey
	keyIndent := 0
	for i, raw := range iniLines(data) {
		at := place{file: file, line: i + 1, base: filepath.Dir(file)}
		line := strings.TrimSpace(configComment.ReplaceAllString(raw, ""))
		indent := len(raw) - len(strings.TrimLeft(raw, " \t"))
		switch split := strings.IndexAny(line, "=:"); {
		case line == "":
		case !utf8.ValidString(line):
			return nil, at.faultf("%w", errEncoding)
		case key.name != "" && indent > keyIndent:
			n := written[key]
			n.text = strings.TrimSpace(n.text + "\n" + line)
			written[key] = n
		case line[0] == '[' && strings.Contains(line, "]"):
			key = configKey{section: line[1:strings.IndexByte(line, ']')]}
			written[key] = node{}
		case split < 1:
			return nil, at.faultf("expected [section] or key = value")
		case key.section == "":
			return nil, at.faultf("a section header, such as [defaults], is missing")
		default:
			key.name, keyIndent = strings.ToLower(strings.TrimSpace(line[:split])), indent
			if before, twice := written[key]; twice {
				return nil, at.faultf("%s is already set on line %d", key.name, before.place.line)
			}
			written[key] = node{place: at, text: strings.TrimSpace(line[split+1:])}
		}
	}
	return written, nil
}
