//go:build mage

// Build compiles the static binary bin/hrun.
package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/magefile/mage/mg"
	"github.com/magefile/mage/sh"

	"github.com/hrun-dev/hrun/internal/dev/quickstart"
)

// binary is the output of Build, which the cluster targets run.
const binary = "bin/hrun"

// settings returns the environment of the go command. It is the same for all targets, so
// that no package is compiled twice. Collecting less garbage saves a fifth of the compiler's time.
func settings() map[string]string {
	return map[string]string{"CGO_ENABLED": "0", "GOFLAGS": os.Getenv("GOFLAGS") + " -trimpath", "GOGC": "300"}
}

// testFlags returns GOFLAGS for tests and lint. Not optimizing halves the time to compile
// Temporal's SDK, and the second copy of hrun that other modules get. It leaves bin/hrun as it is.
func testFlags() string {
	flags := os.Getenv("GOFLAGS")
	for _, prefix := range []string{"github.com/hrun-dev", "go.temporal.io", "google.golang.org", "github.com/gogo", "github.com/grpc-ecosystem"} {
		flags += " '-gcflags=" + prefix + "/...=-N -l -dwarf=false'"
	}
	return flags + " -gcflags=work="
}

// temporal is the directory of the nested module with hrun-temporal.
const temporal = "cmd/hrun-temporal"

// Build makes the static binary bin/hrun.
func Build() error { return build("cmd/hrun", binary) }

// Temporal makes the static binary bin/hrun-temporal, which distributes runs over workers.
func Temporal() error { return build(temporal, "bin/hrun-temporal") }

func build(dir, output string) error {
	output, err := filepath.Abs(output)
	if err != nil {
		return err
	}
	// Version stamping fails if git does not trust the checkout's owner.
	trusted := exec.Command("git", "status", "--porcelain").Run() == nil
	return sh.RunWithV(settings(), "go", "build", "-C", dir, fmt.Sprintf("-buildvcs=%t", trusted), "-o", output)
}

// Release tags this commit and builds bin/VERSION, both signed with an SSH key.
func Release(version, keyfile string) error {
	return sh.RunV("go", "run", "./cmd/internal/release", version, keyfile)
}

// Rebuild builds bin/VERSION again from its tag, which must be checked out. The files
// are identical to those of Release, but unsigned.
func Rebuild(version string) error {
	return sh.RunV("go", "run", "./cmd/internal/release", version)
}

// Docs regenerates docs/reference and the API list from the code.
func Docs() error {
	if err := sh.RunWithV(settings(), "go", "test", "./cmd/hrun", "-run", "^TestReferenceIsCurrent$", "-write-reference"); err != nil {
		return err
	}
	return sh.RunWithV(settings(), "go", "run", "./cmd/internal/api", "write")
}

// Lint runs gofmt, vet and staticcheck, and looks for uses of deprecated names and for effects
// in the headers of if and switch. It also vets the command for macOS.
func Lint() error {
	unformatted, err := sh.Output("gofmt", "-l", ".")
	if err != nil {
		return err
	}
	if unformatted != "" {
		return fmt.Errorf("not formatted by gofmt:\n%s", unformatted)
	}
	if err := sh.RunWithV(settings(), "go", "run", "./cmd/internal/style"); err != nil {
		return err
	}
	modules, env := []string{".", temporal}, settings()
	env["GOFLAGS"] = testFlags() + " -trimpath"
	for _, dir := range modules {
		if err := sh.RunWithV(env, "go", "vet", "-C", dir, "-tags", "lab,soak,mage", "./..."); err != nil {
			return err
		}
	}
	if err := vetForMac(); err != nil {
		return err
	}
	if err := sh.RunWithV(settings(), "go", "run", "./cmd/internal/api", "deprecated"); err != nil {
		return err
	}
	staticcheck, err := sh.OutputWith(settings(), "go", "tool", "-n", "staticcheck") // only this module requires it
	if err != nil {
		return err
	}
	for _, dir := range modules {
		cmd := exec.Command(staticcheck, "-tags", "lab,soak", "./...")
		cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, os.Environ(), os.Stdout, os.Stderr
		for name, value := range env {
			cmd.Env = append(cmd.Env, name+"="+value)
		}
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("staticcheck in %s: %w", dir, err)
		}
	}
	return nil
}

// vetForMac vets the command and all that it imports. Their tests need Linux, and vet cannot
// leave tests out, so an overlay hides them.
func vetForMac() error {
	env := settings()
	env["GOOS"], env["GOARCH"] = "darwin", "arm64"
	env["GOFLAGS"] += " '-gcflags=all=-N -l -dwarf=false'" // nothing runs this code
	listed, err := sh.OutputWith(env, "go", "list", "-deps", "-f", "{{if and .Module .Module.Main}}{{.Dir}}{{end}}", "./cmd/hrun")
	if err != nil {
		return err
	}
	dirs, hidden := strings.Split(listed, "\n"), map[string]string{}
	for _, dir := range dirs {
		tests, _ := filepath.Glob(filepath.Join(dir, "*_test.go"))
		for _, test := range tests {
			hidden[test] = ""
		}
	}
	overlay, err := os.CreateTemp("", "hrun-overlay-")
	if err != nil {
		return err
	}
	defer os.Remove(overlay.Name())
	if err := errors.Join(json.NewEncoder(overlay).Encode(map[string]any{"Replace": hidden}), overlay.Close()); err != nil {
		return err
	}
	return sh.RunWithV(env, "go", append([]string{"vet", "-overlay", overlay.Name()}, dirs...)...)
}

// Quick vets and tests the packages that cover the changes since a commit. -since=COMMIT
// defaults to HEAD. It skips the tests for which root or a program is missing.
func Quick(since *string) error {
	return attend(goRun("./cmd/internal/testrun", "quick", cmp.Or(given(since), "HEAD")))
}

// Test runs the package tests. It needs root or sudo, and installs missing system packages.
// -run=slow runs the other tests: labs of local containers, the race detector, the manual and
// Temporal. -run=labs, race or manual selects one of those, and -run=packages all but the labs.
func Test(run *string) error {
	if part := given(run); part == "slow" || part == "labs" {
		return runTests("test", part, "tests", "labs")
	}
	return runTests("test", given(run), "tests")
}

// Soak lists the parts of the exhaustive tests, and -run=PART,... runs a selection. They try
// all cases instead of a sample, and also boot virtual machines and larger clusters.
func Soak(run *string) error {
	if given(run) == "" {
		return attend(goRun("./cmd/internal/testrun", "soak"))
	}
	return runTests("soak", *run, "tests", "labs", "soak")
}

// Bare lists the systems with only Go and git on which it can try the README's two commands,
// and -run=PART,... tries a selection. They are containers, so it needs root.
func Bare(run *string) error {
	if given(run) != "" {
		if err := install("machines", "nspawn", "debian", "bookworm"); err != nil {
			return err
		}
	}
	return attend(goRun("./cmd/internal/bare", given(run)))
}

func given(flag *string) string {
	if flag == nil {
		return ""
	}
	return *flag
}

// goForTests returns a go command with the settings of the tests.
func goForTests(verb string, args ...string) []string {
	return append([]string{"env", "CGO_ENABLED=0", "GOGC=" + settings()["GOGC"], "GOFLAGS=" + testFlags(), "go", verb, "-trimpath"}, args...)
}

// goRun returns the command that runs one of the module's tools.
func goRun(args ...string) []string { return goForTests("run", args...) }

// attend runs a command, and waits for it also after Ctrl-C. Mage would give it only five
// seconds to remove its labs.
func attend(command []string) error {
	signal.Reset(os.Interrupt)
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	defer signal.Reset(os.Interrupt)
	if ran, err := sh.Exec(nil, os.Stdout, os.Stderr, command[0], command[1:]...); !ran || err == nil {
		return err
	}
	return errors.New("the run has failed") // it has said why
}

// compileTests fills the build cache for the package tests, which report any errors themselves.
func compileTests() {
	fmt.Println("Compiling the tests.")
	command := goForTests("list", "-export", "-deps", "-test", "./...")
	_ = exec.Command(command[0], command[1:]...).Run()
}

// runTests installs some lists of packages, and runs a target of testrun. It passes the binary
// to the tests, so that no lab has to build its own.
func runTests(target, selection string, lists ...string) error {
	syscall.Umask(0o022) // tests run the binary as other users, too
	// Installing takes one processor, and compiling the other. Both need these packages.
	if err := sh.RunWithV(settings(), "go", "build", "-o", os.DevNull, "./cmd/internal/install"); err != nil {
		return err
	}
	compile := func() {
		mg.Deps(Build)
		if selection == "" && os.Geteuid() == 0 { // with sudo, the tests use another cache
			compileTests()
		}
	}
	mg.Deps(compile, func() error {
		for _, list := range lists {
			if err := install(list); err != nil {
				return err
			}
		}
		return nil
	})
	path, err := filepath.Abs(binary)
	if err != nil {
		return err
	}
	command := slices.Concat([]string{"env", "HRUN_TEST_BINARY=" + path}, goRun("./cmd/internal/testrun", target, selection))
	if os.Geteuid() != 0 {
		fmt.Println("Running the tests with sudo, because they create accounts, mounts and networks.")
		if command, err = asRoot(command); err != nil {
			return err
		}
	}
	return attend(command)
}

// asRoot wraps a command in sudo, with this user's PATH and Go settings but root's
// caches.
func asRoot(command []string) ([]string, error) {
	root := []string{
		"sudo", "env", "PATH=" + os.Getenv("PATH"), "HRUN_TEMPORAL_SERVER=" + os.Getenv("HRUN_TEMPORAL_SERVER"), "HRUN_SEED=" + os.Getenv("HRUN_SEED"),
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=safe.directory", "GIT_CONFIG_VALUE_0=*", // the checkout is this user's
	}
	for _, name := range []string{"GOFLAGS", "GOPROXY", "GOSUMDB", "GOPRIVATE", "GONOSUMDB", "GOTOOLCHAIN"} {
		value, err := sh.Output("go", "env", name)
		if err != nil {
			return nil, err
		}
		root = append(root, name+"="+value)
	}
	return append(root, command...), nil
}

// Bench compares hrun with OpenSSH, rsync and Ansible, and prints a Markdown table. It
// needs root or sudo, and an idle machine. -run=PATTERN selects cases by name.
func Bench(run *string) error {
	if err := install("tests"); err != nil {
		return err
	}
	mg.Deps(Build)
	command := []string{"env", "CGO_ENABLED=0", "go", "run", "-trimpath", "./cmd/internal/bench"}
	if run != nil {
		command = append(command, "-run", *run)
	}
	if os.Geteuid() != 0 {
		var err error
		if command, err = asRoot(command); err != nil {
			return err
		}
	}
	return sh.RunV(command[0], command[1:]...)
}

// Cluster manages the example in examples/hapx.yaml: a bastion and two nodes.
// HRUN_PROVIDER selects "nspawn", "qemu" or "virtualbox" (experimental). By default a
// new lab uses containers, and an existing one keeps its provider.
type Cluster mg.Namespace

// all lists the recipes that build the example from scratch.
var all = []string{"recipes/vm", "recipes/busybox", "recipes/hapx"}

// Up creates the machines and configures the bastion and the cluster. It installs
// missing system packages first.
func (Cluster) Up() error {
	mg.Deps(Build)
	if !quickstart.OnVirtualBox() {
		distribution, suite := quickstart.OS()
		if err := install("machines", quickstart.Provider(), distribution, suite); err != nil {
			return err
		}
	}
	if err := hrun(slices.Concat([]string{"apply"}, all, quickstart.Args(), []string{"--lock-wait", "5m"})...); err != nil {
		if os.Geteuid() != 0 {
			fmt.Print(withoutRoot)
		}
		return err
	}
	fmt.Print(`
The cluster is up. To reach an API server through the VIP, from the bastion:

    bin/hrun exec busybox -i examples/hapx.yaml -- curl -sk https://192.168.4.20:6443/healthz

Open the stats page:   go tool mage cluster:stats
Check its health:      go tool mage cluster:verify
Test failover:         go tool mage cluster:failover
Find the active node:  go tool mage cluster:status
Detect drift:          go tool mage cluster:check
Repair drift:          bin/hrun apply recipes/hapx -i examples/hapx.yaml
Destroy the lab:       go tool mage cluster:down
`)
	return nil
}

// install installs the packages that this machine lacks for a purpose.
func install(purpose ...string) error {
	return sh.RunWithV(settings(), "go", append([]string{"run", "./cmd/internal/install"}, purpose...)...)
}

const withoutRoot = `
Containers and QEMU machines require root. You can:

    run this as root
    enter a sudo password:  bin/hrun apply recipes/vm recipes/busybox recipes/hapx -i examples/hapx.yaml -K
    use VirtualBox:         HRUN_PROVIDER=virtualbox go tool mage cluster:up   (experimental)
    use your own machines:  start from examples/three.yaml or examples/arbiter.yaml
`

// Check shows pending changes without applying them. Tasks for machines that do not
// exist yet are reported as waiting.
func (Cluster) Check() error {
	mg.Deps(Build)
	return hrun(slices.Concat([]string{"apply"}, all, quickstart.Args(), []string{"--check", "--diff", "--exit-code"})...)
}

// Status shows the cluster's state and whether the stats page responds.
func (Cluster) Status() error {
	mg.Deps(Build)
	on := func(hosts, command string) error {
		return hrun(slices.Concat([]string{"exec", hosts, "-i", quickstart.Inventory}, quickstart.TimeoutArgs(), []string{"--", command})...)
	}
	nodes := on("hapx", "corosync-cfgtool -n; crm_mon -1 --inactive --include=none,dc,nodes,resources,failures")
	page := on("busybox", "curl -s -m 5 -o /dev/null -w 'the stats page answers %{http_code}\n' -u admin:admin http://192.168.4.20:32700/")
	if nodes != nil {
		return nodes
	}
	return page
}

// Stats opens the HAProxy stats page in a browser, through an SSH tunnel that lasts
// until Ctrl-C. BROWSER selects the program.
func (Cluster) Stats() error {
	mg.Deps(Build)
	return quickstart.OpenStats(binary)
}

// Verify checks the cluster's health (read-only).
func (Cluster) Verify() error { return apply("recipes/hapx/verify") }

// Failover tests a graceful failover and a node crash, and measures the downtime.
func (Cluster) Failover() error { return apply("recipes/hapx/failover") }

// Upgrade performs a rolling upgrade of the cluster's packages.
func (Cluster) Upgrade() error { return apply("recipes/hapx/upgrade") }

// apply applies one recipe to the example.
func apply(recipe string) error {
	mg.Deps(Build)
	return hrun(append([]string{"apply", recipe}, quickstart.Args()...)...)
}

// Down destroys the lab. It keeps the secrets in examples/.hrun, and the images and
// packages in /var/cache/hrun.
func (Cluster) Down() error {
	mg.Deps(Build)
	system, user := quickstart.Labs()
	var err error
	if system || !user {
		err = down(false)
	}
	if user { // VirtualBox labs belong to the user
		err = cmp.Or(down(true), err)
	}
	return err
}

// down ignores HRUN_PROVIDER: the provider that created the machines removes them.
func down(virtualBox bool) error {
	recipes := []string{"apply", "recipes/busybox/down", "recipes/vm/down", "--lock-wait", "5m", "--yes"}
	return hrun(append(recipes, quickstart.InventoryArgs(virtualBox)...)...)
}

// hrun runs the binary; its exit code becomes ours.
func hrun(args ...string) error {
	cmd := exec.Command(binary, args...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	err := cmd.Run()
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return mg.Fatalf(exit.ExitCode(), "hrun exited with %d", exit.ExitCode())
	}
	return err
}
