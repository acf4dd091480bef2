package recipes

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// warnOfSecretsInUnits looks for the secrets of the play and of the work in the fields that have the tag
// unit:"text". A stricter mode would not protect a unit, since systemctl shows its settings to every user.
func (p *Play) warnOfSecretsInUnits(all sequence) {
	secrets := slices.Concat(p.KnownSecrets(), p.Concealed())
	for _, w := range all {
		holder, isSecretive := undelegated(w.Task).(tasks.Secretive)
		if isSecretive {
			secrets = append(secrets, holder.Secrets()...)
		}
	}
	if len(secrets) == 0 {
		return
	}
	for _, w := range all {
		field := unitFieldWith(secrets, w.Task)
		if field != "" {
			p.Warn("%s", warning.SecretInUnit.Labelf("%s: %s has a secret in its %s, which every user of the host can read; "+
				"write it with file.Secret, and have the service read that file", w.caller.Short(), w.Task, field))
		}
	}
}

// unitFieldWith returns the name of a field that writes one of the secrets to a unit, or "".
func unitFieldWith(secrets []sh.Secret, t tasks.Task) (name string) {
	var s search
	secret.Walk(t, func(part secret.Part) bool {
		if part.Field.Tag.Get("unit") == "text" && unitHasAny(part.Value.String(), secrets) {
			name = part.Name
		}
		return s.visit(part)
	})
	return name
}

// unitHasAny also finds a secret whose "%" and "$" are doubled for systemd.
func unitHasAny(text string, secrets []sh.Secret) bool {
	both := text + "\n" + strings.NewReplacer("%%", "%", "$$", "$").Replace(text)
	return slices.ContainsFunc(secrets, func(s sh.Secret) bool { return secret.WrittenIn(both, strings.TrimSpace(s.Reveal())) })
}
