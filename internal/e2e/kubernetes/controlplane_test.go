//go:build lab && soak

package kubernetes_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/certtest"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// program returns the path of kube-apiserver or etcd. It installs them in the
// user's cache if they are neither in $HRUN_KUBERNETES nor in PATH.
func program(t *testing.T, name string) string {
	t.Helper()
	if dir := os.Getenv("HRUN_KUBERNETES"); dir != "" {
		path, err := exec.LookPath(filepath.Join(dir, name))
		must(t, err)
		return path
	}
	cache, err := os.UserCacheDir()
	must(t, err)
	prefix := filepath.Join(cache, "hrun-kubernetes")
	cached := filepath.Join(prefix, "bin", name)
	for _, candidate := range []string{name, cached} {
		if path, err := exec.LookPath(candidate); err == nil {
			return path
		}
	}
	if out, err := exec.Command("micromamba", "create", "-y", "-p", prefix, "-c", "conda-forge", "kubernetes-server", "etcd").CombinedOutput(); err != nil {
		t.Fatalf("put kube-apiserver and etcd in PATH, set HRUN_KUBERNETES to their directory, or install micromamba so that the test can fetch them: %v\n%s", err, out)
	}
	return cached
}

// controlPlane is three API servers, each with its own etcd member, as kubeadm
// sets them up.
type controlPlane struct {
	t         *testing.T
	lab       *labtest.Lab
	ca        certtest.Pair
	api, etcd map[string]*exec.Cmd // by server name
}

func servers() []string { return []string{"api1", "api2", "api3"} }

func addressOf(server string) string { return "192.168.4.1" + server[len("api"):] }

func newControlPlane(t *testing.T, lab *labtest.Lab) *controlPlane {
	c := &controlPlane{t: t, lab: lab, ca: certtest.NewCA(t), api: map[string]*exec.Cmd{}, etcd: map[string]*exec.Cmd{}}
	c.write("ca.pem", c.ca.Certificate)
	c.write("accounts.key", c.ca.Issue(t, "accounts").Key)
	c.write("tokens.csv", token+",trial,trial,system:masters\n")
	c.issue("first")
	return c
}

// write replaces a file atomically, because the API servers watch theirs.
func (c *controlPlane) write(name, text string) {
	must(c.t, os.WriteFile(c.lab.Beside(name+".new"), []byte(text), 0o600))
	must(c.t, os.Rename(c.lab.Beside(name+".new"), c.lab.Beside(name)))
}

// issue writes certificates named OWNER.GENERATION for the servers and the proxy.
func (c *controlPlane) issue(generation string) {
	for _, owner := range append(servers(), "proxy") {
		pair := c.ca.Issue(c.t, owner+"."+generation, vip)
		c.write(owner+".pem", pair.Certificate+pair.Key)
	}
}

func (c *controlPlane) start() {
	var members string
	for _, s := range servers() {
		c.lab.On(c.t, bastion, "ip address add "+addressOf(s)+"/32 dev enp0s3.41")
		members += fmt.Sprintf(",%s=http://%s:2380", s, addressOf(s))
	}
	for _, s := range servers() {
		url := "http://" + addressOf(s)
		c.etcd[s] = c.run("etcd", "--name="+s, "--data-dir="+s+".etcd", "--initial-cluster="+members[1:],
			"--listen-peer-urls="+url+":2380", "--initial-advertise-peer-urls="+url+":2380",
			"--listen-client-urls="+url+":2379", "--advertise-client-urls="+url+":2379",
			"--unsafe-no-fsync", "--pre-vote", "--heartbeat-interval=300", "--election-timeout=3000") // for a busy machine
	}
	for _, s := range servers() {
		c.startAPI(s)
	}
}

// startAPI starts an API server, and waits until it is ready.
func (c *controlPlane) startAPI(server string) {
	address := addressOf(server)
	c.api[server] = c.run("kube-apiserver", "--bind-address="+address, "--advertise-address="+address, "--etcd-servers=http://"+address+":2379",
		"--tls-cert-file="+server+".pem", "--tls-private-key-file="+server+".pem", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
		"--service-account-issuer=https://lab", "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key",
		"--service-cluster-ip-range=10.96.0.0/16")
	labtest.Await(c.t, patience, server+" is ready", func() (string, bool) {
		out, _ := c.lab.InNetwork(bastion, "curl", "-ksS", "-m", "10", "--noproxy", "*", "https://"+address+":6443/readyz").CombinedOutput()
		return string(out), string(out) == "ok"
	})
}

func (c *controlPlane) run(name string, args ...string) *exec.Cmd {
	var log bytes.Buffer
	cmd := c.lab.InNetwork(bastion, program(c.t, name), args...)
	cmd.Dir, cmd.Stderr, cmd.Env = c.lab.Dir, &log, []string{} // no HTTP proxy
	must(c.t, cmd.Start())
	c.t.Cleanup(func() {
		_, _ = cmd.Process.Kill(), cmd.Wait()
		if c.t.Failed() {
			c.t.Logf("%s %s ended with:\n%s", name, args[0], log.Bytes()[max(0, log.Len()-1000):])
		}
	})
	return cmd
}
