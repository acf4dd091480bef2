package container

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport/transporttest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func hostWith(t *testing.T, vars string) inventory.Host {
	file := filepath.Join(t.TempDir(), "hosts")
	must(t, os.WriteFile(file, []byte("web.example.com "+vars), 0o600))
	inv, err := inventory.Load(file)
	must(t, err)
	h, err := inv.Hosts()[0].WithPasswords()
	must(t, err)
	return h
}

// standIn replaces all clients by a script.
func standIn(t *testing.T, script string) {
	dir := t.TempDir()
	for _, name := range []string{"chroot", "incus", "lxc", "kubectl", "other"} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script), 0o755))
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
}

func TestVariablesBecomeArguments(t *testing.T) {
	standIn(t, `echo "$@" $EXTRA >&2; exit 1`)
	t.Setenv("K8S_AUTH_NAMESPACE", "env")
	for _, c := range []struct{ vars, want string }{
		{"lxd", "lxc: exec local:web -- sh -c :"},
		{
			"community.general.lxd ansible_host=a ansible_lxd_host=b ansible_lxd_remote=far ansible_lxd_project=p ansible_lxd_executable=bash",
			"lxc: --project=p exec far:b -- sh -c :",
		},
		{"community.general.incus ansible_user=ann", "incus: --project=default exec local:web -- su ann -c cd; exec 'sh' '-c' ':'"},
		{"kubectl ansible_user=ann", "kubectl: --namespace=env exec -i web.example.com -- sh -c :"},
		{
			`kubernetes.core.kubectl ansible_kubectl_pod=p ansible_kubectl_container=c ansible_kubectl_namespace=n ansible_kubectl_config=/k ` +
				`ansible_kubectl_context=x ansible_kubectl_validate_certs=False ansible_kubectl_local_env_vars="{'EXTRA': 'e'}"`,
			"kubectl: --namespace=n --kubeconfig=/k --context=x --insecure-skip-tls-verify=true exec -i --container=c p -- sh -c : e",
		},
		{"community.general.chroot ansible_host=/srv/a ansible_chroot_exe=other", "other: /srv/a sh -c "},
		{"chroot ansible_chroot_exe=/nonexistent", "cannot run /nonexistent on the control node"},
		{"chroot ansible_host=--help", `"--help" is not the name`},
		{"lxd ansible_lxd_remote=-h", `"-h" is not the name`},
	} {
		_, err := Dialer{}.Dial(t.Context(), hostWith(t, "ansible_connection="+c.vars))
		if !strings.HasPrefix(fmt.Sprint(err), c.want) {
			t.Errorf("%s:\n got %v\nwant %s", c.vars, err, c.want)
		}
	}
}

func TestTokenIsInAFileUntilTheConnectionEnds(t *testing.T) {
	standIn(t, `! { echo "$@"; env; } | grep -q s3cret && grep -q s3cret "${KUBECONFIG%:/dev/null}" && [ "$1" = --user=hrun-token ]`)
	c, err := Dialer{}.Dial(t.Context(), hostWith(t, `ansible_connection=kubectl ansible_kubectl_kubeconfig=/dev/null ansible_kubectl_token="s{{ 3 }}cret"`))
	must(t, err)
	must(t, c.Close())
	if _, err := os.Stat(c.(conn).target.scratch); err == nil {
		t.Error("the token is left behind")
	}
}

func conform(t *testing.T, vars string) {
	h, gone := hostWith(t, vars), hostWith(t, vars+"-gone")
	transporttest.Run(t, func(*testing.T) transporttest.Subject {
		return transporttest.Subject{Dialer: Dialer{}, Host: h, Unreachable: &gone, NoUploads: true}
	})
}

func TestConformanceOfAnInstance(t *testing.T) {
	standIn(t, `[ "$2" = local:web ] && shift 3 && exec "$@"`)
	conform(t, "ansible_connection=lxd ansible_host=web")
}

func TestChroot(t *testing.T) {
	testenv.NeedListed(t, "root", "chroot", "busybox")
	dir := t.TempDir()
	const fill = `cd "$0"; mkdir bin dev; cp "$(command -v busybox)" bin
for library in $(ldd bin/busybox | grep -o '/[^ ]*'); do cp --parents "$library" .; done
chroot . /bin/busybox --install -s /bin`
	must(t, exec.Command("sh", "-ec", fill, dir).Run())
	t.Setenv("PATH", os.Getenv("PATH")+":/bin")
	vars := "ansible_connection=chroot ansible_host=" + dir
	if _, err := (Dialer{}).Dial(t.Context(), hostWith(t, vars)); !strings.Contains(fmt.Sprint(err), "lacks the device /dev/null") {
		t.Errorf("without /dev/null: %v", err)
	}
	must(t, exec.Command("cp", "-a", "/dev/null", "/dev/zero", dir+"/dev").Run())
	conform(t, vars)
}
