package inventory

import (
	"cmp"
	"encoding/json"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/hrun-dev/hrun/internal/dev/ansibletest"
	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/value"
)

// hostRead is what Ansible or hrun has read of a host.
type hostRead struct {
	Groups     []string        `json:"groups"`
	Vars       map[string]any  `json:"vars"`
	Connection *connectionRead `json:"connection"` // nil if no variable speaks of it
}

// connectionRead is what Ansible's plugins take from the variables of a host.
type connectionRead struct {
	Host     string `json:"host"`
	Port     int    `json:"port"`
	User     string `json:"remote_user"`
	Password string `json:"password"`
	KeyFile  string `json:"private_key_file"`
	Checking bool   `json:"host_key_checking"`

	BecomeUser     string `json:"become_user"`
	BecomePassword string `json:"become_pass"`
}

// ansible returns what Ansible reads of the inventories called hosts in these
// directories. One process reads them all, because most of the time goes into
// its start.
func ansible(t *testing.T, dirs []string) []map[string]hostRead {
	t.Helper()
	var answers []struct {
		Hosts map[string]hostRead
		Error string
	}
	ansibletest.Ask(t, "testdata/readinventories.py", dirs, &answers)
	all := make([]map[string]hostRead, len(answers))
	for i, a := range answers {
		all[i] = a.Hosts
		if a.Error != "" {
			t.Errorf("Ansible cannot read %s: %s", dirs[i], a.Error)
		}
	}
	return all
}

// hrun returns what hrun reads of a host.
func hrun(t *testing.T, h Host) hostRead {
	t.Helper()
	read := hostRead{Groups: h.Groups, Vars: map[string]any{}}
	for name, v := range h.Vars {
		written, err := json.Marshal(v.node.Plain(name, false))
		if err != nil {
			t.Fatal(err)
		}
		read.Vars[name] = fromJSON(t, written)
		if c := h.Connection; strings.HasPrefix(name, "ansible_") {
			read.Connection = &connectionRead{
				Host: cmp.Or(c.Address, h.Name), Port: c.Port, User: c.User, Password: string(c.Password), KeyFile: strings.Join(c.KeyFiles, " "), Checking: c.HostKeys != Off,
				BecomeUser: cmp.Or(c.Become.User, "root"), BecomePassword: string(c.Become.Password),
			}
		}
	}
	return read
}

// evaluated returns the text of a variable under [group:vars] of an INI file as
// Ansible has it, which reads it as Python. hrun leaves it as it is on purpose.
func evaluated(t *testing.T, text string) any {
	t.Helper()
	n, err := value.ParseLiteral(text, value.Place{})
	if err != nil {
		t.Fatal(err)
	}
	written, err := json.Marshal(n.Plain("", false))
	if err != nil {
		t.Fatal(err)
	}
	return fromJSON(t, written)
}

// compare reports the differences between the two readings of a host.
func compare(t *testing.T, h Host, theirs hostRead) {
	t.Helper()
	ours := hrun(t, h)
	for name := range h.Vars {
		if text, ok := ours.Vars[name].(string); ok && strings.HasPrefix(name, iniText) && gocmp.Equal(evaluated(t, text), theirs.Vars[name]) {
			ours.Vars[name] = theirs.Vars[name]
		}
		if diff := gocmp.Diff(theirs.Vars[name], ours.Vars[name]); diff != "" {
			t.Errorf("%s: %s of %s: -Ansible +hrun:\n%s", h.Vars[name].Source, name, h.Name, diff)
		}
		delete(ours.Vars, name)
		delete(theirs.Vars, name)
	}
	if diff := gocmp.Diff(theirs, ours, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("%s: -Ansible +hrun:\n%s", h.Name, diff)
	}
}

// hrun reads inventories as Ansible does. docs/ansible/projects.md lists the deliberate differences.
func TestSameAsAnsible(t *testing.T) {
	base := t.TempDir()
	imagined := soak.Sample(t, 40, imagine(soak.Cases(208, 2000))...)
	dirs := make([]string, len(imagined))
	for i, files := range imagined {
		dirs[i] = filepath.Join(base, strconv.Itoa(i))
		for name, text := range files {
			write(t, filepath.Join(dirs[i], name), text)
		}
	}
	hosts := 0
	for i, theirs := range ansible(t, dirs) {
		inv, err := Load(filepath.Join(dirs[i], "hosts"))
		if err != nil {
			t.Error(err)
			continue
		}
		for _, h := range inv.Hosts() {
			read, known := theirs[h.Name]
			if !known {
				t.Errorf("%s: Ansible has no host %s", dirs[i], h.Name)
				continue
			}
			hosts++
			compare(t, h, read)
		}
		if len(inv.Hosts()) != len(theirs) {
			t.Errorf("%s: %d hosts, with Ansible %d", dirs[i], len(inv.Hosts()), len(theirs))
		}
	}
	if hosts < 3*len(dirs) {
		t.Errorf("only %d hosts were compared", hosts)
	}
}

func fromJSON(t *testing.T, written []byte) any {
	t.Helper()
	var v any
	if err := json.Unmarshal(written, &v); err != nil {
		t.Fatalf("%s: %v", written, err)
	}
	return v
}
