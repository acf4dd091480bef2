package main

import (
	"debug/buildinfo"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func shell(t *testing.T, script string) string {
	t.Helper()
	out, err := exec.Command("sh", "-ec", script).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// repository changes to a new repository with two tiny programs and a throwaway key.
func repository(t *testing.T) release {
	t.Helper()
	testenv.NeedPrograms(t, "ssh-keygen")
	t.Chdir(t.TempDir())
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("SSH_AUTH_SOCK", "")
	shell(t, `mkdir -p bin cmd/hrun cmd/hrun-temporal lib
ssh-keygen -q -t ed25519 -N '' -f bin/key
echo /bin/ >.gitignore
echo 'Do as you like.' >LICENSE
printf 'module example.com/hrun\ngo 1.27\n' >go.mod
echo 'package main; func main() {}' >cmd/hrun/main.go
echo 'package lib' >lib/lib.go
printf 'module example.com/hrun/cmd/hrun-temporal\ngo 1.27\nrequire example.com/hrun v0.0.0\nreplace example.com/hrun => ../..\n' >cmd/hrun-temporal/go.mod
echo 'package main; import _ "example.com/hrun/lib"; func main() {}' >cmd/hrun-temporal/main.go
git init -q; git config user.name Ann; git config user.email ann@example.com
git add .; git commit -qm Start`)
	return release{version: "v1.0.0", key: "bin/key", platforms: []string{native}}
}

func TestReleaseVerifiesAsDocumented(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/start/install.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(manual), "\n## Verify a release\n")
	section, _, _ = strings.Cut(section, "\n## ")
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1)
	if len(blocks) != 2 {
		t.Fatalf("the manual has %d scripts, want one for the files and one for the tag", len(blocks))
	}
	verifyFiles, verifyTag := blocks[0][1], blocks[1][1]
	r := repository(t)
	if err := r.create(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Chdir(r.dir())
	if info, err := buildinfo.ReadFile("hrun-v1.0.0-" + r.platforms[0]); err != nil || info.Main.Version != r.version {
		t.Errorf("the binary is not of version %s: %v, %v", r.version, info, err)
	}
	if sbom := shell(t, "cat hrun-temporal-v1.0.0-"+native+".cdx.json"); !strings.Contains(sbom, "/hrun-temporal@v1.0.0") || !strings.Contains(sbom, "/hrun@v1.0.0") {
		t.Errorf("the modules of the repository are not of version %s:\n%s", r.version, sbom)
	}
	shell(t, "cp ../key.pub maintainer.pub\n"+verifyFiles)
	shell(t, verifyTag)
	for _, c := range []struct{ change, verify string }{
		{"echo x >>hrun-v1.0.0-" + native + ".cdx.json", verifyFiles},
		{"sha256sum hrun-* >SHA256SUMS", verifyFiles},
		{`ssh-keygen -q -t ed25519 -N '' -f other; echo "hrun $(cat other.pub)" >allowed_signers`, verifyTag},
	} {
		shell(t, c.change)
		if exec.Command("sh", "-c", c.verify).Run() == nil {
			t.Errorf("the release still verifies after: %s", c.change)
		}
	}
}

func TestFailedReleaseLeavesNothing(t *testing.T) {
	for name, c := range map[string]struct{ prepare, version, want string }{
		"bad version":  {"", "1.0", "is not a version"},
		"dirty tree":   {"touch new.go", "v1.0.0", "uncommitted changes"},
		"existing tag": {"git tag v1.0.0", "v1.0.0", "tag"},
		"missing key":  {"rm bin/key*", "v1.0.0", "tag"},
		"broken code":  {"echo } >>cmd/hrun/main.go; git commit -qam Break", "v1.0.0", "go build"},
		"no license":   {"git rm -q LICENSE; git commit -qm Drop", "v1.0.0", "hrun has no license"},
		"a higher tag": {"git tag v1.1.0", "v1.0.0", "has version v1.1.0"},
	} {
		t.Run(name, func(t *testing.T) {
			r := repository(t)
			r.version = c.version
			before := shell(t, c.prepare+"\ngit show-ref")
			if err := r.create(t.Context()); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("error is %v, want %q", err, c.want)
			}
			files, _ := filepath.Glob(r.dir())
			if after := shell(t, "git show-ref"); after != before || len(files) > 0 {
				t.Errorf("left the files %v and the refs\n%s", files, after)
			}
		})
	}
}

func TestExperimentIsRefused(t *testing.T) {
	r := repository(t)
	t.Setenv("GOENV", filepath.Join(t.TempDir(), "env"))
	t.Setenv("GOEXPERIMENT", "")
	shell(t, "go env -w GOEXPERIMENT=fieldtrack")
	for _, err := range []error{r.create(t.Context()), r.rebuild(t.Context())} {
		if err == nil || !strings.Contains(err.Error(), "GOEXPERIMENT is fieldtrack") {
			t.Errorf("error is %v", err)
		}
	}
}

func TestRebuild(t *testing.T) {
	r := repository(t)
	if err := r.create(t.Context()); err != nil {
		t.Fatal(err)
	}
	want, clone := shell(t, "cat "+r.sums()), t.TempDir()
	shell(t, "git clone -q . "+clone)
	t.Chdir(clone)
	t.Setenv("GOFLAGS", "-tags=other")
	t.Setenv("GOAMD64", "v3")
	t.Setenv("TZ", "Asia/Tokyo")
	if err := r.rebuild(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := shell(t, "cat "+r.sums()); got != want || strings.Count(got, "\n") != 5 {
		t.Errorf("the checksums are\n%swant\n%s", got, want)
	}
	for _, c := range []struct{ change, want string }{
		{"git -c user.name=Bo -c user.email=bo@example.com commit -q --allow-empty -m More", "git checkout v1.0.0"},
		{"git tag -f v1.0.0", "not signed"},
	} {
		shell(t, "rm -rf bin; "+c.change)
		if err := r.rebuild(t.Context()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("after %s: error is %v, want %q", c.change, err, c.want)
		}
	}
}

func TestSBOM(t *testing.T) {
	binary := filepath.Join(t.TempDir(), "hrun")
	shell(t, "printf abc >"+binary)
	info := &debug.BuildInfo{
		GoVersion: "go1.26.3", Main: debug.Module{Path: "example.com/hrun", Version: "v1.0.0"},
		Deps: []*debug.Module{{Path: "example.com/old", Version: "v2.0.0+incompatible"}},
	}
	if err := writeSBOM(binary, info, time.Unix(0, 0).UTC()); err != nil {
		t.Fatal(err)
	}
	var got bom
	if err := json.Unmarshal([]byte(shell(t, "cat "+binary+".cdx.json")), &got); err != nil {
		t.Fatal(err)
	}
	want := []string{"pkg:golang/stdlib@1.26.3", "pkg:golang/example.com/old@v2.0.0%2Bincompatible"}
	if len(got.Components) != 2 || got.Components[1].PURL != want[1] || !slices.Equal(got.Dependencies[0].On, want) {
		t.Errorf("the SBOM is %+v, want the components %q", got, want)
	}
	if c := got.Metadata.Component; c.Version != "v1.0.0" || !strings.HasPrefix(c.Hashes[0].Content, "ba7816bf8f01cfea") {
		t.Errorf("the program is %+v", c)
	}
}
