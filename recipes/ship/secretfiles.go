package ship

import (
	"encoding/base64"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The process that a restart stops may log a secret that has since been rotated. No filter keeps its lines out
// of a failure's log: a busy journald gives them the time and the invocation ID of the next start.

// concealSecretFiles masks the content of the secret files that notify the service, before the stage replaces it.
// It also masks systemd's copies of the running process's credentials, which have the earlier values even if another
// stage or run has replaced the files. The host's last task must be the service's.
func (r rollout) concealSecretFiles(h *recipes.Host) {
	var patterns []string
	if r.found.credentials || strings.Contains(r.to.unit, "Credential") {
		patterns = append(patterns, sh.Quote("/run/credentials/"+r.unitName())+"/*")
	}
	tagSets := [][]string{h.Work[len(h.Work)-1].Tags()} // a run may select either the service or a file
	for _, w := range h.Work {
		written, isSecret := w.Task.(file.Secret)
		if isSecret && slices.ContainsFunc(w.Notify, func(hd *recipes.Handler) bool { return r.owns(hd.Action) }) {
			patterns = append(patterns, sh.Quote(written.Path))
			tagSets = append(tagSets, w.Tags())
		}
	}
	if len(patterns) == 0 || isSimulated(h) { // a simulated host has no files
		return
	}
	slices.Sort(patterns)
	slices.SortFunc(tagSets, slices.Compare)
	first := &recipes.Host{Host: h.Host} // work that is added to h would belong to the service's block and tags
	for _, tags := range slices.CompactFunc(tagSets, slices.Equal) {
		name := "secret files of " + r.Name
		if len(tags) > 0 {
			name += " for " + strings.Join(tags, ",")
		}
		conceal := recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(concealFiles(h.Host, name, sh.Script(strings.Join(patterns, " "))))
			return nil
		})
		h.AddError(recipes.Tagged(conceal, tags...).On(first))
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
	var lines []string
	for encoded := range strings.SplitSeq(answers[0].Printed, ",") {
		content, err := base64.StdEncoding.DecodeString(encoded)
		if err != nil {
			return recipes.Resolved{}, err
		}
		for line := range strings.Lines(string(content)) {
			lines = append(lines, strings.TrimSpace(line))
		}
		lines = append(lines, secret.Unlogged.SecretsOfFile(string(content))...) // a log may have a value without its name
	}
	return recipes.Resolved{Task: concealedLines{lines: func() []string { return lines }}}, answers[0].Err
}

// concealedLines keeps its lines out of the digests of a saved plan. A credential may be ordinary data, and is
// missing while its service is down.
type concealedLines struct {
	concealed
	lines func() []string `definition:"-" digest:"-"` // a function, so that nothing prints them
}

// InferredSecrets implements [program.Inferrer].
func (c concealedLines) InferredSecrets() []string { return c.lines() }
