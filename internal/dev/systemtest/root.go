package systemtest

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const cache = "/var/cache/hrun-releases"

// Build returns the root file system of a release with these packages; options are
// for mmdebstrap. It is cached under its name for a week, after which the release may
// have new versions. It has no security updates, which mirrors drop first when a
// release reaches its end of life.
func Build(t testing.TB, name string, r image.Release, packages string, options ...string) string {
	t.Helper()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "mmdebstrap")
	dir := filepath.Join(cache, name)
	recipe := strings.Join(append([]string{packages}, options...), " ")
	options = append(options, "--dpkgopt=force-unsafe-io", "--aptopt=APT::Default-Release "+r.Suite)
	script := "image=" + sh.Word(dir) + " tools=" + sh.Word(recipe) + `
mkdir -p "$image" && exec 8>"$image/lock" && flock 8 || exit
[ -d "$image/root" ] && [ "$(find "$image/tools" -mtime -7 -exec cat {} +)" = "$tools" ] && exit
` + r.Bootstrap(packages, options...) + `rm -rf --one-file-system "$image/tools" "$image/root" &&
mv "$image/new" "$image/root" && printf '%s\n' "$tools" >"$image/tools"`
	out, err := exec.Command("sh", "-c", string(script)).CombinedOutput()
	if err != nil {
		t.Fatalf("building %s: %v\n%s", r, err, out)
	}
	return filepath.Join(dir, "root")
}

// utilities are the packages that tests of files and accounts need, besides the essential ones.
const utilities = "acl,bzip2,curl,file,git,iproute2,openssh-client,openssl,passwd,procps,python3,sudo,unzip,xz-utils,zip,zstd"

// addForky adds the sources of Debian 14. The uutils of Debian 13 is much older than that of Ubuntu 26.04.
// The newer one needs the C library of its release.
const addForky = `cd "$1/etc/apt" && sources=$(find . -name '*.list' -exec sed -n 's/ trixie / forky /p' {} +) &&
echo "$sources" >sources.list.d/forky.list`

// preferUutils replaces the programs that Ubuntu 26.04 replaces. It too keeps GNU's cp, mv and rm.
const preferUutils = `cd "$1" && for path in $(grep bin/ var/lib/dpkg/info/coreutils.list); do
	case ${path##*/} in cp | mv | rm) continue ;; esac
	[ ! -L "usr/lib/cargo/bin/coreutils/${path##*/}" ] || ln -sf "/usr/lib/cargo/bin/coreutils/${path##*/}" ".$path" || exit
done`

// preferRust also replaces sudo.
const preferRust = preferUutils + ` && ln -sf sudo-rs usr/bin/sudo && ln -sf /usr/bin/visudo-rs usr/sbin/visudo`

// onlyApplets completes a root into which only BusyBox and its libraries have been unpacked.
const onlyApplets = `cd "$1" && mkdir -p dev etc home opt proc root run srv sys usr/sbin var/lib && mkdir -p -m 1777 tmp var/tmp &&
for dir in bin sbin lib lib64; do [ -e $dir ] || ln -s usr/$dir $dir || exit; done &&
for file in passwd group; do awk -F: '$3 < 100 || $3 == 65534' /etc/$file | sed s,/bash,/sh, >etc/$file || exit; done &&
chroot . /usr/bin/busybox --install -s /usr/bin`

// Root returns the system's root file system, which it builds if necessary. Tests must not change it.
func (s System) Root(t testing.TB) string {
	t.Helper()
	name := "tools-" + string(s)
	trixie := image.Release{Distribution: "debian", Suite: "trixie"}
	switch s {
	case Debian13:
		return Build(t, name, trixie, utilities)
	case Uutils:
		return Build(t, name, trixie, utilities+",libc-bin/forky,rust-coreutils/forky,sudo-rs/forky", "--setup-hook="+addForky, "--customize-hook="+preferRust)
	case StableUutils:
		return Build(t, name, trixie, utilities+",rust-coreutils", "--customize-hook="+preferUutils)
	case BusyBox:
		return Build(t, name, trixie, "busybox", "--variant=extract", "--extract-hook="+onlyApplets)
	case Reference, Bash:
		return "/"
	}
	t.Fatalf("no system is named %q", s)
	return ""
}
