package qdevice

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// tree returns a directory with the given files.
func tree(t *testing.T, names ...string) string {
	t.Helper()
	root, files := t.TempDir(), fstest.MapFS{}
	for _, name := range names {
		files[name] = &fstest.MapFile{Data: []byte("# old\n")}
	}
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	return root
}

func TestOptionsGoToTheFileThatTheUnitReads(t *testing.T) {
	for release, directory := range map[string]string{"debian_version": "default", "redhat-release": "sysconfig"} {
		etc := tree(t, release, "default/other", "sysconfig/other")
		if _, err := taskstest.Apply(options{Etc: etc}); err != nil {
			t.Fatal(err)
		}
		if text, err := os.ReadFile(etc + "/" + directory + "/corosync-qnetd"); !strings.Contains(string(text), "-s req -c on") {
			t.Errorf("%s: %q, %v", release, text, err)
		}
	}
}

func TestOnlyForeignCertificatesAreKept(t *testing.T) {
	for other, want := range map[string]bool{"qdevice/settings": false, "qdevice/notes": true} {
		root := tree(t, "qdevice/net/nssdb/key4.db", "qdevice.~1~/earlier", other)
		if _, err := taskstest.Apply(retire(root + "/qdevice")); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(root + "/qdevice.~2~/net/nssdb/key4.db"); (err == nil) != want {
			t.Errorf("with %s: %v, want a copy: %t", other, err, want)
		}
	}
}
