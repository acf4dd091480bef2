package playbooktest

import (
	"crypto/sha256"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/recipes/vm/nspawn"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// debian provides the file systems of containers: the image of the labs, a repository, and
// a layer for each set of installed packages. All are cached beside the image.
type debian struct {
	packages []string // of all cases, because each download has a high fixed cost

	once       sync.Once
	root       string
	repository image.Repository
	err        error
}

func (d *debian) prepare() error {
	labs := lab.Lab{Cache: "/var/cache/hrun", Image: lab.Image{Distribution: "debian", Suite: "bookworm"}}
	for _, task := range (nspawn.Provider{}).Prepare(labs) {
		var err error
		switch task := task.(type) {
		case image.Cache:
			err = converge(task)
		case rootTask:
			d.root, err = task.Root(), converge(task)
		case image.Repository:
			d.repository = image.Repository{Image: filepath.Join(task.Image, "playbooks"), Status: task.Status, Packages: d.packages}
		}
		if err != nil {
			return err
		}
	}
	if _, err := shell(hypervisor.With(`mkdir -p "$dir" && : >>"$dir/Packages" && ln -sf ../sources.list "$image/"`,
		"dir", d.repository.Dir(), "image", d.repository.Image)); err != nil {
		return err
	}
	return converge(d.repository)
}

// rootTask builds the image.
type rootTask interface {
	tasks.Task
	Root() string
}

// install runs in a new layer. Without a running systemd, packages start no services.
const install = `set -e
: >/etc/cloud/cloud-init.disabled
echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/unsafe-io
echo debian >/etc/hostname
printf '127.0.0.1 localhost\n127.0.1.1 debian\n' >/etc/hosts
ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
apt-get -q update
DEBIAN_FRONTEND=noninteractive apt-get -q -y --no-install-recommends install "$@"`

const buildLayer = hypervisor.Alone + `[ ! -d "$image/layer" ] || exit 0
cd "$image" && rm -rf --one-file-system new work && mkdir -p new work root || exit
unshare --mount sh -c 'mount -t overlay hrun -o "$0" root && exec "$@"' "lowerdir=$root,upperdir=new,workdir=work" \
	systemd-nspawn --quiet --register=no --keep-unit --pipe --private-network --directory=root --machine="playbooks-$$" --hostname=debian \
	--resolv-conf=off --timezone=off --link-journal=no --bind-ro="$repository:/srv/repo" sh -c "$install" sh $packages &&
mv new layer`

// layers returns the lower directories of an overlay that has the packages installed.
func (d *debian) layers(t testing.TB, packages []string) string {
	t.Helper()
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "mmdebstrap", "systemd-nspawn")
	d.once.Do(func() { d.err = d.prepare() })
	must(t, d.err)
	names := strings.Join(slices.Compact(slices.Sorted(slices.Values(packages))), " ")
	dir := filepath.Join(d.repository.Image, fmt.Sprintf("%.6x", sha256.Sum256([]byte(install+names))))
	_, err := shell(hypervisor.With(buildLayer, "image", dir, "root", d.root, "repository", d.repository.Dir(), "install", install, "packages", names))
	must(t, err)
	return filepath.Join(dir, "layer") + ":" + d.root
}

// converge applies a task to this machine.
func converge(task tasks.Task) error {
	got, err := shell(task.Probe())
	if err != nil {
		return err
	}
	change, err := task.Plan(got)
	if err == nil && !change.Empty() {
		_, err = shell(change.Script())
	}
	return err
}

func shell(script sh.Script) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command("sh", "-c", string(script))
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%w\n%s%s", err, out, &stderr)
	}
	return string(out), nil
}
