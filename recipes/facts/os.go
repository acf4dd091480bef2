package facts

import (
	"slices"
	"strings"
)

// Release identifies a host's operating system; see os-release(5).
type Release struct {
	ID       string   `json:"id"`                 // lower case, such as "debian" or "alpine"; "linux" if not set
	Version  string   `json:"version,omitempty"`  // VERSION_ID, such as "12"; empty for rolling releases
	Codename string   `json:"codename,omitempty"` // such as "bookworm"; may be empty
	Like     []string `json:"like,omitempty"`     // ID_LIKE: related systems, closest first
	Name     string   `json:"name"`               // PRETTY_NAME, for display
}

// Is reports whether ID or an entry of Like is one of ids.
func (r Release) Is(ids ...string) bool {
	return slices.ContainsFunc(ids, func(id string) bool { return r.ID == id || slices.Contains(r.Like, id) })
}

// OS is the operating system's release.
func OS() Fact[Release] {
	return Fact[Release]{
		Name:  "os",
		Probe: "if [ -e /etc/os-release ]; then cat /etc/os-release; else cat /usr/lib/os-release; fi",
		Parse: parseRelease,
	}
}

func parseRelease(printed string) (Release, error) {
	r := Release{ID: "linux", Name: "Linux"}
	for line := range strings.Lines(printed) {
		line = strings.TrimSpace(line)
		key, value, ok := strings.Cut(line, "=")
		if !ok || line[0] == '#' {
			continue // a shell would not fail either
		}
		value = unquoted(value)
		switch key {
		case "ID":
			r.ID = value
		case "VERSION_ID":
			r.Version = value
		case "VERSION_CODENAME":
			r.Codename = value
		case "ID_LIKE":
			r.Like = strings.Fields(value)
		case "PRETTY_NAME":
			r.Name = value
		}
	}
	return r, nil
}

// unquoted removes shell quotes that enclose the whole value.
func unquoted(v string) string {
	if len(v) < 2 || v[0] != v[len(v)-1] || v[0] != '"' && v[0] != '\'' {
		return v
	}
	double := v[0] == '"'
	v = v[1 : len(v)-1]
	if !double {
		return v
	}
	return strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\$`, `$`, "\\`", "`").Replace(v)
}
