//go:build lab && soak

package main

import (
	"debug/buildinfo"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

// TestSoakRelease releases the last commit, in a clone.
func TestSoakRelease(t *testing.T) {
	first, second := t.TempDir(), t.TempDir()
	shell(t, `git clone -q --no-tags "$(git rev-parse --show-toplevel)" `+first)
	t.Chdir(first)
	shell(t, `mkdir bin; ssh-keygen -q -t ed25519 -N '' -f bin/key; git config user.name 'Ann Lee'; git config user.email ann@hrun.example.org`)
	r := release{version: "v1.0.0", key: "bin/key", platforms: strings.Split(allPlatforms, ","), formats: []string{"deb", "rpm"}}
	if err := r.create(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Log(shell(t, "ls -l "+r.dir()))
	sums, packages := shell(t, "cat "+r.sums()), filepath.Join(first, r.binary(hrun(), native))

	t.Run("files", func(t *testing.T) {
		for _, platform := range r.platforms {
			info, err := buildinfo.ReadFile(r.binary(hrun(), platform))
			goos, goarch, _ := strings.Cut(platform, "-")
			if err != nil || !slices.Contains(info.Settings, debug.BuildSetting{Key: "GOOS", Value: goos}) ||
				!slices.Contains(info.Settings, debug.BuildSetting{Key: "GOARCH", Value: goarch}) {
				t.Errorf("%s: %v, %v", platform, info, err)
			}
			suffixes := []string{"", ".cdx.json"}
			if goos == "linux" {
				suffixes = append(suffixes, ".deb", ".rpm")
			}
			for _, suffix := range suffixes {
				contains(t, sums, "  "+filepath.Base(r.binary(hrun(), platform))+suffix+"\n")
			}
			name := "  " + filepath.Base(r.binary(temporal(), platform))
			contains(t, sums, name+"\n", name+".cdx.json\n")
		}
		contains(t, shell(t, "cat "+r.dir()+"/LICENSES.txt"), "\nfilippo.io/age\n", "\nGo\n", "\ngo.temporal.io/sdk\n")
		contains(t, shell(t, r.binary(temporal(), native)+" version"), " v1.0.0 ")
	})

	t.Run("reproducible", func(t *testing.T) {
		shell(t, "umask 077; git clone -q . "+second)
		t.Chdir(second)
		t.Setenv("TZ", "Asia/Tokyo")
		shell(t, "umask 077; unshare --uts sh -c 'hostname elsewhere && go run ./cmd/internal/release -platforms "+native+" v1.0.0'")
		again := slices.Collect(strings.Lines(shell(t, "grep -v LICENSES "+r.sums()))) // other platforms may have more modules
		contains(t, sums, again...)
		if len(again) != 6 {
			t.Errorf("rebuilt %q, want two binaries, their SBOMs and two packages", again)
		}
	})

	t.Run("man", func(t *testing.T) {
		root := t.TempDir()
		shell(t, "dpkg-deb --extract "+packages+".deb "+root)
		contains(t, shell(t, "MANWIDTH=80 man -M "+root+"/usr/share/man hrun hrun-apply hrun-secret-edit"), "SYNOPSIS", "hrun-apply(1)", "--check", "HRUN-SECRET-EDIT(1)")
		contains(t, shell(t, "bash -c '. "+root+"/usr/share/bash-completion/completions/hrun; complete -p hrun'"), "__start_hrun hrun")
	})

	t.Run("dnf", func(t *testing.T) {
		out := shell(t, "root="+t.TempDir()+" rpm="+packages+`.rpm
dnf() { command dnf -y --installroot="$root" --releasever=9 --disablerepo='*' "$@"; }
dnf install "$rpm"
rpm --root "$root" --verify --nouser --nogroup hrun
rpm --root "$root" --query --list hrun
"$root/usr/bin/hrun" version
dnf remove hrun
[ ! -e "$root/usr/bin/hrun" ]`)
		contains(t, out, "hrun v1.0.0 ", "/usr/share/man/man1/hrun-apply.1.gz", "/usr/share/bash-completion/completions/hrun",
			"/usr/share/zsh/site-functions/_hrun", "/usr/share/fish/vendor_completions.d/hrun.fish")
	})
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is not in:\n%s", part, text)
		}
	}
}

// TestSoakWorkflows uses the actionlint in PATH, or installs one in the user's cache.
func TestSoakWorkflows(t *testing.T) {
	program, err := exec.LookPath("actionlint")
	if err != nil {
		cache, err := os.UserCacheDir()
		if err != nil {
			t.Fatal(err)
		}
		prefix := filepath.Join(cache, "hrun-test", "actionlint")
		program = filepath.Join(prefix, "bin", "actionlint")
		shell(t, "[ -x '"+program+"' ] || micromamba create -y -p '"+prefix+"' -c conda-forge actionlint")
	}
	shell(t, "cd ../../.. && '"+program+"' .github/workflows/*.yaml")
}
