package ship

import (
	"encoding/base64"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The process that a restart stops may log a secret that has since been rotated. No filter keeps its lines out
// of a failure's log: a busy journald gives them the time and the invocation ID of the next start.

// concealCredentials returns a task that masks systemd's copies of the running process's credentials.
// They have the earlier values even if another stage or run has replaced the files.
func (s Service) concealCredentials(host inventory.Host) recipes.Deferred {
	return concealFiles(host, "credentials of "+s.Name, sh.Word("/run/credentials/"+s.unitName())+"/*")
}

// concealSecretFiles masks the content of the secret files that notify the service, before the stage replaces it.
func (s Service) concealSecretFiles(h *recipes.Host) {
	first := &recipes.Host{Host: h.Host} // work that is added to h would belong to the service's block and tags
	seen := map[string]bool{}
	for _, w := range h.Work {
		secret, isSecret := w.Task.(file.Secret)
		if !isSecret || seen[secret.Path] || !slices.ContainsFunc(w.Notify, s.owns) {
			continue
		}
		seen[secret.Path] = true
		conceal := recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(concealFiles(h.Host, "secret of "+s.Name+" in "+secret.Path, sh.Word(secret.Path)))
			return nil
		})
		h.AddError(recipes.Tagged(conceal, w.Tags()...).On(first))
	}
	h.Work = slices.Concat(first.Work, h.Work)
}

// concealFiles allows for a file that disappears, as the credentials of a crashing service do.
func concealFiles(host inventory.Host, name string, pattern sh.Script) recipes.Deferred {
	return recipes.Deferred{
		Name: name,
		From: []inventory.Host{host},
		Source: `set +f
for f in ` + pattern + `; do [ ! -f "$f" ] || base64 "$f" || [ ! -e "$f" ] || exit; echo ,; done`,
		Make: concealEncoded,
	}
}

func concealEncoded(answers []recipes.Answer) (recipes.Resolved, error) {
	resolved := recipes.Resolved{Task: concealed{}}
	for encoded := range strings.SplitSeq(answers[0].Printed, ",") {
		content, err := base64.StdEncoding.DecodeString(encoded)
		if err != nil {
			return resolved, err
		}
		if len(content) > 0 {
			resolved.Secrets = append(resolved.Secrets, sh.NewSecret(string(content)))
		}
	}
	return resolved, answers[0].Err
}
