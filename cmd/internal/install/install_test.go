package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// stubs puts programs in front of the real ones: apt-get and sudo write down
// how they are called.
func stubs(t *testing.T, lists string) (calls func() string) {
	t.Helper()
	dir := t.TempDir()
	log := filepath.Join(dir, "log")
	for name, script := range map[string]string{
		"apt-get":    `if [ "$1" = indextargets ]; then printf '%s' '` + lists + `'; else echo "apt-get $*" >>'` + log + `'; fi`,
		"sudo":       `echo sudo >>'` + log + `'; exec env "$@"`,
		"dpkg-query": `printf 'installed curl\nconfig-files socat\n'`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	return func() string {
		text, _ := os.ReadFile(log)
		return strings.ReplaceAll(string(text), "\n", "; ")
	}
}

func TestInstall(t *testing.T) {
	const (
		update  = "apt-get update; "
		install = "apt-get install -y --no-install-recommends socat; "
		line    = "Installing the packages that this machine lacks: socat\n"
	)
	for name, c := range map[string]struct {
		as                   apt
		answer, lists        string
		names                []string
		calls, printed, says string // says is part of the error
	}{
		"nothing is missing":      {as: apt{}, lists: "main"},
		"root is not asked":       {as: apt{root: true}, lists: "main", names: []string{"socat"}, calls: update + install, printed: line},
		"no lists":                {as: apt{root: true}, calls: update, printed: "Fetching apt's package lists, which this machine lacks\n"},
		"a user agrees":           {as: apt{terminal: true}, answer: "\n", names: []string{"socat"}, calls: "sudo; " + update + "sudo; " + install, printed: line + "Use sudo for that? [Y/n] "},
		"a user declines":         {as: apt{terminal: true}, answer: "n\n", names: []string{"socat"}, printed: line + "Use sudo for that? [Y/n] ", says: "sudo DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends socat\n"},
		"a user closes the input": {as: apt{terminal: true}, names: []string{"socat"}, printed: line + "Use sudo for that? [Y/n] ", says: "nothing was installed"},
		"there is no terminal":    {as: apt{}, answer: "y\n", names: []string{"socat"}, printed: line, says: "sudo DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends socat\n"},
	} {
		t.Run(name, func(t *testing.T) {
			calls := stubs(t, c.lists)
			var printed strings.Builder
			c.as.in, c.as.out = strings.NewReader(c.answer), &printed
			err := c.as.install(c.names)
			if (err != nil) != (c.says != "") || err != nil && !strings.Contains(err.Error(), c.says) {
				t.Errorf("error %v, want %q", err, c.says)
			}
			if got := calls(); got != c.calls {
				t.Errorf("ran %q, want %q", got, c.calls)
			}
			if printed.String() != c.printed {
				t.Errorf("printed %q, want %q", printed.String(), c.printed)
			}
		})
	}
}

func TestForTests(t *testing.T) {
	stubs(t, "")
	list := filepath.Join(t.TempDir(), "packages")
	if err := os.WriteFile(list, []byte("curl\nsocat\nwget\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	missing, err := forTests(list)
	if want := []string{"socat", "wget"}; err != nil || !slices.Equal(missing, want) {
		t.Errorf("missing %q, %v, want %q", missing, err, want)
	}
}

// The machine has all programs but one.
func TestForMachines(t *testing.T) {
	testenv.NeedPrograms(t, "socat", "apt-ftparchive")
	dir := t.TempDir()
	for _, from := range []string{"/usr/bin", "/bin"} {
		programs, err := os.ReadDir(from)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range programs {
			if err := os.Symlink(filepath.Join(from, p.Name()), filepath.Join(dir, p.Name())); err != nil && !os.IsExist(err) {
				t.Fatal(err)
			}
		}
	}
	if err := os.Remove(filepath.Join(dir, "socat")); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	for _, provider := range []string{"nspawn", "qemu"} {
		missing, err := forMachines(provider, "debian", "bookworm")
		if err != nil || !slices.Contains(missing, "socat") || slices.Contains(missing, "apt-utils") {
			t.Errorf("%s: missing %q, %v, want socat", provider, missing, err)
		}
	}
	if _, err := forMachines("existing", "debian", "bookworm"); err == nil {
		t.Error("no error for a provider that makes no machines")
	}
}
