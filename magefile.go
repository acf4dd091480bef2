//go:build mage

// The build of hrun, and the cluster of its example. "go tool mage -l" lists
// what can be done.
package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/magefile/mage/mg"
	"github.com/magefile/mage/sh"
)

// binary is what Build makes, and what the cluster's targets run.
const binary = "bin/hrun"

// settings returns the environment of the go command. It is the same for all targets, so
// that no package is compiled twice.
func settings() map[string]string {
	return map[string]string{"CGO_ENABLED": "0", "GOFLAGS": os.Getenv("GOFLAGS") + " -trimpath"}
}

// Build makes the static binary bin/hrun.
func Build() error {
	// Go records the version, and fails where git does not trust who owns the files.
	trusted := exec.Command("git", "status", "--porcelain").Run() == nil
	return sh.RunWithV(settings(), "go", "build", fmt.Sprintf("-buildvcs=%t", trusted), "-o", binary, "./cmd/hrun")
}

// Release tags this commit and builds bin/VERSION, both signed with an SSH key.
func Release(version, keyfile string) error {
	return sh.RunV("go", "run", "./cmd/internal/release", version, keyfile)
}

// Docs regenerates docs/reference from the code.
func Docs() error {
	return sh.RunWithV(settings(), "go", "test", "./cmd/hrun", "-run", "^TestReferenceIsCurrent$", "-write-reference")
}

// Lint checks format, vet and staticcheck.
func Lint() error {
	unformatted, err := sh.Output("gofmt", "-l", ".")
	if err != nil {
		return err
	}
	if unformatted != "" {
		return fmt.Errorf("not formatted by gofmt:\n%s", unformatted)
	}
	if err := sh.RunWithV(settings(), "go", "vet", "-tags", "lab,soak,mage", "./..."); err != nil {
		return err
	}
	return sh.RunWithV(settings(), "go", "tool", "staticcheck", "-tags", "lab,soak", "./...")
}

// Test runs all tests: those of the packages, then the recipes against a real
// cluster in containers on this machine, which needs root or sudo. It ends with the
// time of each package and the slowest tests. Packages that this machine lacks for
// that are installed.
func Test() error { return runTests() }

// Soak runs all tests as Test does, but tries all cases where Test tries some,
// and boots virtual machines and larger clusters, too. It takes hours.
func Soak() error { return runTests("-soak") }

// Bare tries the commands that the README begins with on systems that have nothing
// but Go and git: containers of Debian 12 and 13, as root and as a user with sudo. It
// needs root, and takes hours.
func Bare() error {
	if err := install("machines", "nspawn", "debian", "bookworm"); err != nil {
		return err
	}
	return sh.RunV("go", "run", "./cmd/internal/bare", "cluster:up", "cluster:verify", "cluster:down", "test")
}

// runTests hands the binary on, so that no lab has to build its own.
func runTests(args ...string) error {
	if err := install("tests"); err != nil {
		return err
	}
	mg.Deps(Build)
	path, err := filepath.Abs(binary)
	if err != nil {
		return err
	}
	command := slices.Concat([]string{"env", "HRUN_TEST_BINARY=" + path, "CGO_ENABLED=0", "go", "run", "-trimpath", "./cmd/internal/testrun"}, args)
	if os.Geteuid() != 0 {
		fmt.Println("Running the tests by sudo: they make containers and networks.")
		if command, err = asRoot(command); err != nil {
			return err
		}
	}
	return sh.RunV(command[0], command[1:]...)
}

// asRoot returns a command that runs another one by sudo: with this user's PATH and
// settings of Go, but root's caches.
func asRoot(command []string) ([]string, error) {
	root := []string{
		"sudo", "env", "PATH=" + os.Getenv("PATH"),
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

// Bench measures a run with nothing to do against the ssh command, on a real
// cluster in containers on this machine, without delay and with 50 ms, and what
// files cost in time and round trips. It fails for too many round trips, not for time.
func Bench() error {
	return sh.RunV("go", "test", "-tags", "lab", "-run", "^$", "-bench", "^BenchmarkLab", "-benchtime", "1x", "-timeout", "40m", "-p", "1", "./recipes/hapx", "./recipes/trials")
}

// Cluster is the example: a bastion and two nodes, described by
// examples/hapx.yaml. HRUN_PROVIDER says what they are: "nspawn", "qemu" or
// "virtualbox" (experimental). Without it a new lab is made of containers, and an
// existing one keeps its provider.
type Cluster mg.Namespace

// all brings the example about, from nothing to a cluster that answers.
var all = []string{"recipes/vm", "recipes/busybox", "recipes/hapx"}

// Up makes the machines, and brings the bastion and the cluster on them to the
// described state. Packages that this machine lacks for that are installed.
func (Cluster) Up() error {
	mg.Deps(Build)
	if !onVirtualBox() {
		distribution, suite := release()
		if err := install("machines", provider(), distribution, suite); err != nil {
			return err
		}
	}
	if err := hrun(slices.Concat([]string{"apply"}, all, example(), []string{"--lock-wait", "5m"})...); err != nil {
		if os.Geteuid() != 0 {
			fmt.Print(withoutRoot)
		}
		return err
	}
	fmt.Print(`
The cluster is up. The stats page of its proxy, from the bastion:

    bin/hrun exec busybox -i examples/hapx.yaml -- curl -s -u admin:admin http://192.168.4.20:32700/

Ask whether all of it is well:              go tool mage cluster:verify
Move the service and time the outage:       go tool mage cluster:failover
Who holds the address:                      go tool mage cluster:status
Change a file by hand, see the difference:  go tool mage cluster:check
Put it right:                               bin/hrun apply recipes/hapx -i examples/hapx.yaml
Remove it all:                              go tool mage cluster:down
`)
	return nil
}

// install installs the packages that this machine lacks for a purpose.
func install(purpose ...string) error {
	return sh.RunWithV(settings(), "go", append([]string{"run", "./cmd/internal/install"}, purpose...)...)
}

// release returns what the machines of the example run: Debian 12, or, on
// Ubuntu, whose mirrors have no Debian, the release of this machine.
func release() (distribution, suite string) {
	out, _ := sh.Output("sh", "-c", `. /etc/os-release && echo "$ID $VERSION_CODENAME"`)
	if id, codename, _ := strings.Cut(out, " "); id == "ubuntu" {
		return id, codename
	}
	return "debian", "bookworm"
}

// provider returns what the machines are: what HRUN_PROVIDER asks for, else what the
// example's lab has been made by, else containers.
func provider() string {
	return cmp.Or(os.Getenv("HRUN_PROVIDER"), madeBy(ownLabs()), madeBy(rootsLabs), "nspawn")
}

// madeBy returns the provider of the example's lab in a directory of labs, or "" if the
// lab is not there.
func madeBy(labs string) string {
	inventory, _ := os.ReadFile("examples/hapx.yaml") // hrun reports it if that fails
	lab := regexp.MustCompile(`(?m)^ +lab: *["']?(\w+)`).FindSubmatch(inventory)
	if lab == nil {
		return ""
	}
	name, _ := os.ReadFile(filepath.Join(labs, string(lab[1]), "provider"))
	return strings.TrimSpace(string(name))
}

func onVirtualBox() bool { return provider() == "virtualbox" }

// example is the arguments that choose the inventory, and what the machines
// are.
func example() []string {
	args, name := inventories(onVirtualBox()), os.Getenv("HRUN_PROVIDER")
	if name != "" && !onVirtualBox() {
		args = append(args, "-e", "vm.provider="+name)
	}
	if distribution, suite := release(); distribution != "debian" {
		args = append(args, "-e", "vm.distribution="+distribution, "-e", "vm.suite="+suite)
	}
	return append(args, patience()...)
}

// patience is the arguments for machines whose processor may be emulated, on
// which a login takes seconds.
func patience() []string {
	if provider() == "qemu" {
		return []string{"-T", "60"}
	}
	return nil
}

// inventories is the arguments that choose the inventory. VirtualBox belongs to
// whoever runs it, and all else to root.
func inventories(virtualBox bool) []string {
	args := []string{"-i", "examples/hapx.yaml"}
	if virtualBox {
		return append(args, "-i", "examples/virtualbox.yaml", "-e", "vm.provider=virtualbox", "-e", "vm.state="+ownLabs())
	}
	if os.Geteuid() != 0 && exec.Command("sudo", "-k", "-n", "true").Run() != nil {
		args = append(args, "-K") // sudo asks for a password, and hrun for it
	}
	return args
}

// ownLabs is the directory of the machines of VirtualBox, and rootsLabs that of
// all others.
func ownLabs() string { return filepath.Join(os.Getenv("HOME"), ".local/share/hrun/lab") }

const rootsLabs = "/var/lib/hrun/lab"

const withoutRoot = `
Machines that are containers or made by qemu need root on this machine, which you are not. One of these will do:

    run this as root
    let sudo ask:              bin/hrun apply recipes/vm recipes/busybox recipes/hapx -i examples/hapx.yaml -K
    use VirtualBox:            HRUN_PROVIDER=virtualbox go tool mage cluster:up   (experimental)
    use machines of your own:  set provider: existing under vm: in examples/hapx.yaml, point ansible_host at
                               them, name your key, and apply recipes/vm and recipes/hapx
`

// Check says what is not as described, and changes nothing. What depends on
// machines that are not there yet waits for them.
func (Cluster) Check() error {
	mg.Deps(Build)
	return hrun(slices.Concat([]string{"apply"}, all, example(), []string{"--check", "--diff", "--exit-code"})...)
}

// Status shows the cluster as its nodes see it, and whether the proxy answers.
func (Cluster) Status() error {
	mg.Deps(Build)
	on := func(hosts, command string) error {
		return hrun(slices.Concat([]string{"exec", hosts, "-i", "examples/hapx.yaml"}, patience(), []string{"--", command})...)
	}
	nodes := on("hapx", "corosync-cfgtool -n; crm_mon -1 --inactive --include=none,dc,nodes,resources,failures")
	page := on("busybox", "curl -s -m 5 -o /dev/null -w 'the stats page answers %{http_code}\n' -u admin:admin http://192.168.4.20:32700/")
	if nodes != nil {
		return nodes
	}
	return page
}

// Verify asks everybody concerned whether the cluster is well, and changes
// nothing.
func (Cluster) Verify() error { return apply("recipes/hapx/verify") }

// Failover moves the service to the other node and back, gently and then by
// crashing a machine, and measures how long nobody answers.
func (Cluster) Failover() error { return apply("recipes/hapx/failover") }

// Upgrade brings the packages of the cluster to their newest versions, one node
// after the other.
func (Cluster) Upgrade() error { return apply("recipes/hapx/upgrade") }

// apply applies one recipe to the example.
func apply(recipe string) error {
	mg.Deps(Build)
	return hrun(append([]string{"apply", recipe}, example()...)...)
}

// Down removes the machines and all that was made for them on this machine,
// whatever they are made of. What is left is the secrets in examples/.hrun,
// and images and packages in /var/cache/hrun, for the next time.
func (Cluster) Down() error {
	mg.Deps(Build)
	_, noOwn := os.Stat(ownLabs())
	_, noRoots := os.Stat(rootsLabs)
	var err error
	if noRoots == nil || noOwn != nil {
		err = down(false)
	}
	if noOwn == nil { // whose user may not be root
		err = cmp.Or(down(true), err)
	}
	return err
}

// down ignores HRUN_PROVIDER: what has made the machines removes them.
func down(virtualBox bool) error {
	recipes := []string{"apply", "recipes/busybox/down", "recipes/vm/down", "--lock-wait", "5m", "--yes"}
	return hrun(append(recipes, inventories(virtualBox)...)...)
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
