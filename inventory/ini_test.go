package inventory

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// A line that sets a variable is not a host, unless its address is known.
func TestSettingsAmongHosts(t *testing.T) {
	t.Chdir(t.TempDir())
	for text, want := range map[string]string{
		"[web]\nh\nhttp_port=80\n":                           "hosts:3: http_port=… is not a valid host name; is a [web:vars] header missing above it?",
		"h\nhttp_port = 80\n":                                "hosts:2: http_port=… is not a valid host name; is a [all:vars] header missing above it?",
		"[web]\nx=1\n[db]\nx=1\n":                            "hosts:2: x=… is not a valid host name; is a [web:vars] header missing above it?\nhosts:4: x=… is not a valid host name; is a [db:vars] header missing above it?",
		"h\ncn=web1 ansible_host=w1\n":                       "",
		"cn=web1 ansible_ssh_common_args='-o HostName=w1'\n": "",
	} {
		write(t, "hosts", text)
		got := ""
		if _, err := Load("hosts"); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%q: %s\nwant %s", text, got, want)
		}
	}
}

// Beside an inventory script lies its configuration.
func TestConfigurationInADirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "hosts/web", "[web]\nh1\n")
	write(t, "hosts/more.ini", "[db]\nh2\n")
	write(t, "hosts/script.ini", "# of script.py\n[cache]\npath=/srv/cache\nmax_age = 300\nregions: all\n")
	want := []string{"hosts/script.ini: skipped: the file has settings but no hosts [ignored-inventory]"}
	if got := warnings(t); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	inv, err := Load("hosts")
	if err != nil || !slices.Equal(inv.names(), []string{"h2", "h1"}) {
		t.Errorf("hosts %v, %v", inv.names(), err)
	}
	for _, text := range []string{"[web]\nansible_user=alice\n", "web:\n  hosts:\n    h3:\n", "web: {hosts: h3}\n"} {
		write(t, "hosts/slip.ini", text)
		if _, err := Load("hosts"); err == nil {
			t.Errorf("%q was taken for a configuration", text)
		}
	}
	write(t, "hosts/slip.ini", "cn=web ansible_host=h3\n")
	if inv, err := Load("hosts"); err != nil || len(inv.names()) != 3 {
		t.Errorf("with a host that has an equals sign: %v", err)
	}
}

// Files of several systems may have been put together.
func TestLineEnds(t *testing.T) {
	inv := loadText(t, "[web]\rw1\rw2\nw3 x=\"a\u2028b\"\r\nw4\n")
	if got := inv.names(); !slices.Equal(got, []string{"w1", "w2", "w3", "w4"}) {
		t.Errorf("hosts %q", got)
	}
	if h, _ := inv.Host("w3"); h.Vars["x"].Source != "hosts:4" || h.Vars["x"].node.Text != "a\u2028b" {
		t.Errorf("x is %s, from %s", h.Vars["x"], h.Vars["x"].Source)
	}
}

// A password on a malformed line appears neither in an error nor in a name.
func TestMalformedLinesHidePasswords(t *testing.T) {
	const invisible, notAHost = "the invisible character U+", "is not a host name"
	for _, c := range []struct{ file, text, want string }{
		{"hosts", "w1\u00a0ansible_password=hunter2", invisible + "00A0"},
		{"hosts", "w1\u00a0ansible_password=a:hunter2", invisible + "00A0"},
		{"hosts", "w1\u2003ansible_password=hunter2 ansible_host=w1", invisible + "2003"},
		{"hosts", "w1 ansible_port=22\u200bansible_password=hunter2", invisible + "200B"},
		{"hosts", "w1 ansible_user=ann\u202f\u00a0ansible_password=hunter2", invisible + "202F"},
		{"hosts", "w1 \u00a0ansible_password=hunter2", invisible + "00A0"},
		{"hosts", "w1,ansible_password=a:hunter2", notAHost},
		{"hosts", "w1;ansible_password=[hunter2", notAHost},
		{"hosts", "ann:hunter2@w1", `"ann:…@w1" ` + notAHost},
		{"hosts", "ann:hunter2=x@w1", `"ann:…" ` + notAHost},
		{"hosts", "[web:children]\nw1 ansible_password=hunter2", "there is no group"},
		{"hosts", "[web ansible_password=hunter2]", "not a valid group name"},
		{"hosts", "[web:vars ansible_password=hunter2]", "unknown kind"},
		{"hosts.yaml", "web:\n  hosts:\n    w1\u00a0ansible_password=hunter2:", notAHost},
		{"hosts.yaml", "web:\n  hosts:\n    w1 ansible_password=hunter2: x", notAHost},
		{"hosts.yaml", "web:\n  w1 ansible_password=hunter2:", "unknown key"},
	} {
		_, err := Parse(c.file, []byte(c.text+"\n"))
		if got := fmt.Sprint(err); !strings.Contains(got, c.want) || strings.Contains(got, "hunter2") {
			t.Errorf("%q: %s\nwant %s", c.text, got, c.want)
		}
	}
}

func TestNoBreakSpaceInAValue(t *testing.T) {
	h, _ := loadText(t, "w1 city=New\u00a0York motto='a\u00a0b=c' # d\u00a0e=f\n").Host("w1")
	if got := h.Vars["city"].node.Text + "|" + h.Vars["motto"].node.Text; got != "New\u00a0York|a\u00a0b=c" {
		t.Errorf("got %q", got)
	}
}
