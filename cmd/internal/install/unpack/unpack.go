// Package unpack provides the programs that the soak tests and the benchmark run Ansible under.
// It unpacks Debian's packages in the user's cache. To install them would add collections to this
// machine's Ansible, which other tests rely on, and no release of Debian has all of them.
package unpack

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Python is a directory of Python packages, for the machine's /usr/bin/python3.
type Python struct{ Dir string }

// Command returns a command line that calls the function main of a module, and exits with its
// result. The machine's own packages come first, and its children do not get the directory.
func (p Python) Command(module string) []string {
	script := fmt.Sprintf("import sys; sys.path.append(%q); from %s import main; sys.exit(main())", p.Dir, module)
	return []string{"/usr/bin/python3", "-c", script}
}

// AnsibleRunner returns the packages of Debian 13's ansible-runner. Debian 12's is too old for
// a current ansible-core.
func AnsibleRunner() (Python, error) { return unpack("trixie", "python3-ansible-runner") }

// ARA returns the packages of Debian 12's ARA, with its server. Debian 13 has none.
func ARA() (Python, error) { return unpack("bookworm", "ara-server") }

// NewestAnsible returns the packages of the ansible-core that Debian unstable had when it was first called.
func NewestAnsible() (Python, error) { return unpack("sid", "ansible-core") }

// download gives apt a state of its own, in which nothing is installed, so that it fetches all
// that the package depends on.
const download = `mkdir -p "$dir" && exec 8>"$dir/lock" && flock 8 || exit
[ ! -d "$dir/root" ] || exit 0
work=$dir/work
rm -rf "$work" && mkdir -p "$work/lists/partial" "$work/archives/partial" && : >"$work/status" || exit
sources >"$work/sources.list" || exit
for action in update "install --yes --download-only --no-install-recommends $package"; do
	apt-get -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=- -o Dir::Cache="$work" \
		-o Dir::State::Lists="$work/lists" -o Dir::State::status="$work/status" -o Debug::NoLocking=1 \
		-o APT::Get::List-Cleanup=0 -o Acquire::Languages=none $action || exit
done
for file in "$work"/archives/python3-*.deb "$work/archives/$package"_*.deb; do
	dpkg-deb --extract "$file" "$work/root" || exit
done
mv "$work/root" "$dir/root" && rm -rf "$work"`

func unpack(suite, name string) (Python, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return Python{}, err
	}
	dir := filepath.Join(cache, "hrun-"+name)
	sources := image.Release{Distribution: "debian", Suite: suite}.Sources()
	script := fmt.Sprintf("dir=%s package=%s\nsources() (\n%s\n)\n%s", sh.Word(dir), sh.Word(name), sources, download)
	out, err := exec.Command("sh", "-c", script).CombinedOutput()
	if err != nil {
		return Python{}, fmt.Errorf("unpack %s of Debian %s: %w\n%s", name, suite, err, out)
	}
	return Python{filepath.Join(dir, "root/usr/lib/python3/dist-packages")}, nil
}
