package debiantest

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// Package is a toy package. It installs the file /opt/NAME, which holds its
// version.
type Package struct {
	Name, Version string
	Control       string            // extra control file lines, e.g. "Depends: aa\n"
	Scripts       map[string]string // extra control files, e.g. "postinst"
	Files         map[string]string // extra files to install
}

// Publish adds packages to the host's source, without refreshing its package
// lists.
func Publish(t testing.TB, h *taskstest.Host, packages ...Package) {
	t.Helper()
	list, err := os.ReadFile(filepath.Join(h.Root, "repo/Packages"))
	must(t, err)
	for _, p := range packages {
		name, deb := p.Name+"_"+strings.ReplaceAll(p.Version, ":", "%3a")+"_all.deb", p.deb(t)
		Write(t, h, "repo/"+name, string(deb))
		list = fmt.Appendf(list, "%sFilename: ./%s\nSize: %d\nSHA256: %x\n\n", p.control(), name, len(deb), sha256.Sum256(deb))
	}
	Write(t, h, "repo/Packages", string(list))
	Write(t, h, "repo/Release", fmt.Sprintf("Date: %s\nSHA256:\n %x %d Packages\n", time.Now().UTC().Format(time.RFC1123), sha256.Sum256(list), len(list)))
}

func (p Package) control() string {
	return "Package: " + p.Name + "\nVersion: " + p.Version +
		"\nArchitecture: all\nMaintainer: Test <test@example.org>\nDescription: toy\n" + p.Control
}

// deb returns the package in the format of deb(5). Tests make hundreds, for which
// dpkg-deb(1) would take minutes.
func (p Package) deb(t testing.TB) []byte {
	t.Helper()
	control := map[string]string{"control": p.control()}
	maps.Copy(control, p.Scripts)
	data := map[string]string{"opt/" + p.Name: p.Version + "\n"}
	maps.Copy(data, p.Files)

	var deb bytes.Buffer
	deb.WriteString("!<arch>\n")
	for _, member := range []struct {
		name string
		body []byte
	}{{"debian-binary", []byte("2.0\n")}, {"control.tar", tarball(t, control)}, {"data.tar", tarball(t, data)}} {
		fmt.Fprintf(&deb, "%-16s%-12d%-6d%-6d%-8s%-10d`\n", member.name, 0, 0, 0, "100644", len(member.body))
		deb.Write(member.body) // even length, as ar(5) requires
	}
	return deb.Bytes()
}

// tarball packs the files with mode 0755, and their parent directories.
func tarball(t testing.TB, files map[string]string) []byte {
	t.Helper()
	var packed bytes.Buffer
	w := tar.NewWriter(&packed)
	there := map[string]bool{}
	var directory func(dir string)
	directory = func(dir string) {
		if there[dir] {
			return
		}
		there[dir] = true
		name := "./"
		if dir != "." {
			directory(path.Dir(dir))
			name += dir + "/"
		}
		must(t, w.WriteHeader(&tar.Header{Name: name, Typeflag: tar.TypeDir, Mode: 0o755}))
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		directory(path.Dir(name))
		must(t, w.WriteHeader(&tar.Header{Name: "./" + name, Typeflag: tar.TypeReg, Mode: 0o755, Size: int64(len(files[name]))}))
		_, err := w.Write([]byte(files[name]))
		must(t, err)
	}
	must(t, w.Close())
	return packed.Bytes()
}
