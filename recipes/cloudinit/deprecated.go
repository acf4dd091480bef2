package cloudinit

import "fmt"

// APT configures the package sources of Debian and Ubuntu. The zero value keeps
// the defaults of the image and cloud-init.
//
// Deprecated: Set apt in [Files.UserData].
type APT struct {
	SourcesList string // template for /etc/apt/sources.list; may use $RELEASE and $MIRROR
	Preserve    Switch // keep /etc/apt/sources.list; by default it is rewritten
	Conf        string // of apt.conf(5)
	Proxy       string // URL
	Sources     []APTSource
}

// APTSource is a file of /etc/apt/sources.list.d.
//
// Deprecated: Set apt in [Files.UserData].
type APTSource struct {
	Name      string // of the file, with .list
	Source    string // line of sources.list(5), or ppa:NAME
	Key       string // of the repository, armoured; empty means none, or KeyID
	KeyID     string // fetched from KeyServer
	KeyServer string // empty: keyserver.ubuntu.com
}

// mapping returns the cloud-config key "apt".
func (a APT) mapping() (m mapping) {
	m.choice("preserve_sources_list", a.Preserve)
	m.text("sources_list", a.SourcesList)
	m.text("conf", a.Conf)
	m.text("proxy", a.Proxy)
	var sources mapping
	for _, s := range a.Sources {
		sources.mapping(s.Name, s.mapping())
	}
	m.mapping("sources", sources)
	return m
}

func (s APTSource) mapping() (m mapping) {
	m.text("source", s.Source)
	m.text("key", s.Key)
	m.text("keyid", s.KeyID)
	m.text("keyserver", s.KeyServer)
	return m
}

func (a APT) validate() error {
	named := make(map[string]bool)
	for _, s := range a.Sources {
		if s.Name == "" || s.Source == "" && s.Key == "" && s.KeyID == "" {
			return fmt.Errorf("the apt source %q is empty", s.Name)
		}
		if named[s.Name] {
			return fmt.Errorf("there are two apt sources %q", s.Name)
		}
		named[s.Name] = true
	}
	return nil
}

// Group is a group to create.
//
// Deprecated: Set groups in [Files.UserData].
type Group struct {
	Name    string
	Members []string // these users must already exist
}

// entry returns an entry of the cloud-config key "groups": the name, or the
// name with the members.
func (g Group) entry() node {
	if len(g.Members) == 0 {
		return text(g.Name)
	}
	var m mapping
	m.list(g.Name, texts(g.Members))
	return m
}

func groupEntries(groups []Group) []node { return nodes(groups, Group.entry) }
