package compile

import (
	"debug/buildinfo"
	"fmt"
	"os"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/gotool"
)

func addGoFlag(t *testing.T, flag string) { t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" '"+flag+"'") }

func TestABuiltCloneIsNotCompiledAgain(t *testing.T) {
	const unique = "const Dir = `DIR`\n" // so that no earlier test has cached the package
	dir := newProject(t, map[string]string{
		"hrun/recipes/unique.go": "package recipes\n" + unique,
		"site/go.mod":            "module site" + strings.Replace(usesHrun, "DIR", "..", 1), "site/app/role.go": roleSource,
		"plain/role.go": roleSource,
		"log.sh":        `echo "$TOOLEXEC_IMPORTPATH" >>'DIR/compiled'; exec "$@"`,
	})
	trim := fmt.Sprint("-trimpath=", gotool.OwnSettings().TrimPath)
	if _, err := gotool.Run(t.Context(), dir+"/hrun", "build", trim, "./..."); err != nil {
		t.Fatal(err)
	}
	addGoFlag(t, `-toolexec=sh "`+dir+`/log.sh"`)
	for _, roles := range [][]string{{dir + "/plain"}, {dir + "/site/app", dir + "/plain"}} {
		if _, err := Build(t.Context(), Packages{Roles: roles}); err != nil {
			t.Fatal(err)
		}
		compiled, err := os.ReadFile(dir + "/compiled")
		if !strings.Contains(string(compiled), "hrun-main") || strings.Contains(string(compiled), gotool.Hrun) {
			t.Fatalf("%q: want only the user's packages to be compiled, got %q, %v", roles, strings.Fields(string(compiled)), err)
		}
	}
}

func TestTheUsersModuleDecidesWhatIsBuilt(t *testing.T) {
	const lib = "example.org/lib"
	for name, c := range map[string]struct {
		flag, work string
		want       []string // in the build information
	}{
		"module":    {want: []string{"hrun\t(devel)", "lib\tv1.2.0", "/mine\t", "flags\tv1.1.0", "panicnil=1"}},
		"tags":      {flag: "-tags=own", want: []string{"hrun\t(devel)", "-tags=own"}},
		"modfile":   {flag: "-modfile=../go.mod", want: []string{"hrun\tv0.0.0", "/mine\t"}},
		"workspace": {work: "use ./site\nreplace " + lib + " => ./team\n", want: []string{"/team\t"}},
	} {
		t.Run(name, func(t *testing.T) {
			files := map[string]string{
				"hrun/go.mod":         "module " + gotool.Hrun + "\n" + goVersion + "require " + lib + " v1.0.0\nreplace " + lib + " => ../theirs\nrequire example.org/flags v1.1.0\n",
				"hrun/recipes/lib.go": "package recipes\nimport _ \"" + lib + "\"\n",
				"site/go.mod":         "module site" + usesHrun + "godebug panicnil=1\nrequire " + lib + " v1.2.0\nreplace " + lib + " => ../mine\nreplace example.org/flags => ../flags\n",
				"site/app/role.go":    roleSource,
				"go.work":             goVersion + c.work,

				// Only the command needs this module, so the user's go.mod does not require it.
				"hrun/cmd/hrun/builtin/flags.go": "package builtin\nimport _ \"example.org/flags\"\n",
				"flags/go.mod":                   "module example.org/flags\n" + goVersion, "flags/flags.go": "package flags\n",
			}
			for _, fork := range []string{"mine", "theirs", "team"} {
				files[fork+"/go.mod"] = "module " + lib + "\n" + goVersion
				files[fork+"/lib.go"] = "package lib\n"
			}
			dir := newProject(t, files)
			if c.flag != "" {
				addGoFlag(t, c.flag)
			}
			program, err := Build(t.Context(), Packages{Roles: []string{dir + "/site/app"}})
			if err != nil {
				t.Fatal(err)
			}
			info, err := buildinfo.ReadFile(program)
			if err != nil {
				t.Fatal(err)
			}
			for _, want := range c.want {
				if !strings.Contains(info.String(), want) {
					t.Errorf("want %q in:\n%s", want, info)
				}
			}
		})
	}
}

func TestTheWorkspaceKeepsTheToolchain(t *testing.T) {
	const directives = "go 1.26.1\ntoolchain go1.27.2\n"
	mod, err := modfile.Parse("go.mod", []byte("module site\n"+directives), nil)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := string(workFile(mod, "/my site")), directives+"use \"/my site\"\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
