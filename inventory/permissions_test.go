package inventory

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/localos/fileowner"
)

// Who can change an inventory can have it run commands.
func TestWarnOfFilesThatOthersCanChange(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "hosts", "h\n")
	write(t, "group_vars/all.yml", "x: 1\n")
	set := func(path string, mode os.FileMode) {
		t.Helper()
		if err := os.Chmod(path, mode); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(want ...string) {
		t.Helper()
		if got := warnings(t); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	expect()
	set("group_vars/all.yml", 0o646)
	expect("group_vars/all.yml: other users can edit it to run commands as you (mode 0646); fix this with chmod go-w [file-permissions]")
	set("hosts", 0o666)
	expect("hosts (and 1 more): other users can edit it to run commands as you (mode 0666); fix this with chmod go-w [file-permissions]")
}

func TestAnotherUserIsNotTrusted(t *testing.T) {
	if fileowner.Trusted(os.Geteuid() + 64321) {
		t.Error("another user is trusted")
	}
}

func TestWarnOfFilesOfOthers(t *testing.T) {
	testenv.NeedRoot(t)
	t.Chdir(t.TempDir())
	write(t, "hosts", "h\n")
	own := func(path string, uid, gid int) {
		t.Helper()
		if err := os.Chown(path, uid, gid); err != nil {
			t.Fatal(err)
		}
	}
	const uid = 64321 // nobody has it
	for name, c := range map[string]struct {
		sudo      int // the user behind it
		directory int // its owner
		group     int
		mode      os.FileMode
		want      []string
	}{
		"another user's":              {want: []string{"hosts: it belongs to user 64321, who can edit it to run commands as you; fix this with chown [file-permissions]"}, mode: 0o644},
		"the user behind sudo":        {sudo: uid, mode: 0o644},
		"a checkout in a container":   {directory: uid, mode: 0o644},
		"for a group of the user":     {directory: uid, group: uid, mode: 0o664},
		"for a group of more members": {directory: uid, group: 100, mode: 0o664, want: []string{"hosts: other users can edit it to run commands as you (mode 0664); fix this with chmod go-w [file-permissions]"}},
	} {
		t.Setenv("SUDO_UID", strconv.Itoa(c.sudo))
		own(".", c.directory, 0)
		own("hosts", uid, c.group)
		if err := os.Chmod("hosts", c.mode); err != nil {
			t.Fatal(err)
		}
		if got := warnings(t); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestPlantedFiles(t *testing.T) {
	for _, c := range []struct{ public, planted string }{
		{"hosts", "hosts/group_vars"},
		{"hosts", "hosts/host_vars"},
		{"hosts", "hosts/more"},
		{"hosts/group_vars", "hosts/group_vars/all"},
		{"hosts/group_vars/all", "hosts/group_vars/all/x.yml"},
	} {
		t.Chdir(t.TempDir())
		write(t, "hosts/main", "h")
		write(t, "hosts/more", "h more=1")
		write(t, "hosts/group_vars/all/x.yml", "group: 1")
		write(t, "hosts/host_vars/h", "host: 1")
		if err := os.Chmod(c.public, 0o777|os.ModeSticky); err != nil {
			t.Fatal(err)
		}
		if inv, said := configured(t, "", ""); len(inv.Hosts()[0].Vars) != 3 || said != nil {
			t.Errorf("own files in %s: %v, %q", c.public, inv.Hosts()[0].Vars, said)
		}
		t.Run(c.planted+" of another user", func(t *testing.T) {
			testenv.NeedRoot(t)
			if err := os.Chown(c.planted, 64321, 0); err != nil {
				t.Fatal(err)
			}
			if inv, said := configured(t, "", ""); len(inv.Hosts()[0].Vars) != 2 || len(said) != 1 || !strings.HasPrefix(said[0], c.planted+": ignored") {
				t.Errorf("%s: %v, %q", c.planted, inv.Hosts()[0].Vars, said)
			}
			if err := os.Chmod(c.public, 0o777); err != nil {
				t.Fatal(err)
			}
			if _, err := (Sources{}).Load("hosts"); err == nil || !strings.Contains(err.Error(), c.planted+": it belongs to") {
				t.Errorf("%s, without the sticky bit: %v", c.planted, err)
			}
		})
	}
}
