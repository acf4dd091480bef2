package clitest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

// compiler is hrun without built-in recipes.
func compiler() { os.Exit((&cli.Program{Name: "hrun", Compile: true}).Main()) }

// TestOwnRecipes runs the go command, with the caches and settings of the test's own.
func TestOwnRecipes(t *testing.T) { withGo(t, "testdata/site") }

// withGo runs the scripts in a directory. They get the build settings of this test, since any
// others would compile all packages again.
func withGo(t *testing.T, dir string) {
	names := []string{"GOCACHE", "GOMODCACHE", "GOPROXY", "GOSUMDB", "GONOSUMDB", "GOMOD", "CGO_ENABLED"}
	out, err := exec.CommandContext(t.Context(), "go", append([]string{"env"}, names...)...).Output()
	if err != nil {
		t.Fatal(err)
	}
	values := strings.Split(string(out), "\n")
	testscript.Run(t, testscript.Params{
		Dir:  dir,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits},
		Setup: func(env *testscript.Env) error {
			for _, name := range []string{"SSL_CERT_FILE", "SSL_CERT_DIR", "HTTPS_PROXY", "https_proxy", "NO_PROXY", "no_proxy"} {
				env.Setenv(name, os.Getenv(name))
			}
			for i, name := range names {
				env.Setenv(name, values[i])
			}
			env.Setenv("CLONE", filepath.Dir(env.Getenv("GOMOD")))
			env.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -vet=off")
			env.Setenv("GOGC", os.Getenv("GOGC"))
			return setup(env)
		},
	})
}
