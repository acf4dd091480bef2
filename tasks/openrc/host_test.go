package openrc

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// tools is where OpenRC's programs are kept, as below /usr, for the next time.
const tools = "/var/cache/hrun/openrc"

// fetch fills $1 with what the Debian packages of OpenRC have. They are not
// installed, as that would change how this machine starts its own services.
const fetch = `[ ! -d "$1" ] || exit 0
set -e
mkdir -p "${1%/*}"
new=$(mktemp -d "$1.XXXXXX")
trap 'rm -rf "$new"' EXIT
cd "$new"
get() { apt-get -qq -o APT::Sandbox::User=root download openrc $(apt-cache depends openrc | sed -n 's/^ *Depends: \(lib\(rc\|einfo\).*\)/\1/p'); }
get || { apt-get -qq update; get; }
for deb in *.deb; do dpkg -x "$deb" all; done
mkdir -m 755 usr
for dir in all/bin all/sbin all/lib all/usr/bin all/usr/sbin all/usr/lib; do
	[ ! -d "$dir" ] || cp -a "$dir" usr
done
mv -T usr "$1" || [ -d "$1" ]`

// enter makes the scratch directory the root of a shell in a mount namespace of its
// own. Of this machine it sees the programs, with OpenRC among them.
const enter = `mount -t overlay -o ro,lowerdir="$OPENRC":/usr none "$ROOT/usr" &&
mount --rbind /proc "$ROOT/proc" && mount --rbind /dev "$ROOT/dev" && exec chroot "$ROOT" "$@"`

// newHost makes a host that OpenRC has booted, with three services that do nothing:
// hello, plain, which cannot reload, and broken, which does not start.
func newHost(t testing.TB, kind string) *taskstest.Host {
	t.Helper()
	testenv.NeedRoot(t)
	if out, err := exec.Command("sh", "-c", fetch, "sh", tools).CombinedOutput(); err != nil {
		t.Fatalf("fetching OpenRC: %v\n%s", err, out)
	}
	if kind == "busybox" {
		kind = "ash"
	}
	h := taskstest.NewHost(t, kind, nil)
	h.Shell.Env = append(h.Shell.Env, "OPENRC="+tools)
	h.Shell.Argv = append([]string{"unshare", "-m", "sh", "-c", enter, "sh"}, h.Shell.Argv...)
	for _, dir := range []string{
		"usr", "proc", "dev", "tmp", "etc/init.d", "etc/conf.d", "etc/runlevels/sysinit", "etc/runlevels/boot", "etc/runlevels/default",
		"run/openrc/started", "run/openrc/starting", "run/openrc/stopping", "run/openrc/inactive", "run/openrc/wasinactive", "run/openrc/failed",
		"run/openrc/hotplugged", "run/openrc/coldplugged", "run/openrc/daemons", "run/openrc/options", "run/openrc/exclusive",
		"run/openrc/scheduled", "run/openrc/tmp", "run/openrc/init.d",
	} {
		must(t, os.MkdirAll(filepath.Join(h.Root, dir), 0o755))
	}
	for _, dir := range []string{"bin", "sbin", "lib", "lib64"} {
		must(t, os.Symlink("usr/"+dir, filepath.Join(h.Root, dir)))
	}
	const log = `>>/tmp/log; }` + "\n"
	for name, body := range map[string]string{
		"run/openrc/softlevel": "default\n", "etc/rc.conf": "", "etc/insserv.conf": "", "etc/passwd": "root:x:0:0:root:/root:/bin/sh\n",
		"etc/init.d/hello":  "#!/sbin/openrc-run\nextra_started_commands=reload\nstart() { echo start " + log + "stop() { echo stop " + log + "reload() { echo reload " + log,
		"etc/init.d/plain":  "#!/sbin/openrc-run\nstart() { echo start " + log + "stop() { echo stop " + log,
		"etc/init.d/broken": "#!/sbin/openrc-run\nstart() { echo 'no configuration' >&2; return 1; }\n",
	} {
		must(t, os.WriteFile(filepath.Join(h.Root, name), []byte(body), 0o755))
	}
	return h
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
