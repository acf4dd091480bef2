package container

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program/oneoff"
)

func (t *target) inPod(command []string, terminal *oneoff.Terminal) []string {
	args := []string{"exec", "-i"}
	if terminal != nil {
		args = append(args, "-t")
	}
	return slices.Concat(args, t.ExecArgs, []string{t.Name, "--"}, command)
}

func (t *target) preparePod(ctx context.Context) (hint string, _ error) {
	if t.Token != "" {
		if err := t.storeToken(); err != nil {
			return "", fmt.Errorf("passing the token to kubectl: %w", err)
		}
	}
	_, err := t.script(ctx, ":")
	return "the pod " + t.Name + " must be running, and have an sh: see kubectl get pods", err
}

// storeToken keeps the token out of the process list. It becomes a user in a second kubeconfig, and
// kubectl merges only the files that its environment names.
func (t *target) storeToken() (err error) {
	files := os.Getenv("KUBECONFIG")
	for _, assignment := range t.Env {
		if named, ok := strings.CutPrefix(assignment, "KUBECONFIG="); ok {
			files = named
		}
	}
	var args []string
	for _, arg := range t.Args {
		named, ok := strings.CutPrefix(arg, "--kubeconfig=")
		if !ok {
			args = append(args, arg)
			continue
		}
		if _, err := os.Stat(named); err != nil { // kubectl skips a missing file of its environment
			return err
		}
		files = named
	}
	t.scratch, err = os.MkdirTemp("", "hrun-kubectl-")
	if err != nil {
		return err
	}
	own := filepath.Join(t.scratch, "config")
	t.Args = append(args, "--user=hrun-token")
	t.Env = append(slices.Clip(t.Env), "KUBECONFIG="+own+":"+cmp.Or(files, os.ExpandEnv("$HOME/.kube/config")))
	token, _ := json.Marshal(string(t.Token)) // a string cannot fail
	const config = `{"apiVersion": "v1", "kind": "Config", "users": [{"name": "hrun-token", "user": {"token": %s}}]}`
	return os.WriteFile(own, fmt.Appendf(nil, config, token), 0o600)
}
