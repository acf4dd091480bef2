package recipes

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// secretForms returns the texts that would give away one of the play's secrets.
func (p *Play) secretForms() []string {
	return formsOf(slices.Concat(p.KnownSecrets(), p.Concealed()))
}

func formsOf(secrets []sh.Secret) (forms []string) {
	seen := map[string]bool{} // each host conceals the same ones again
	for _, s := range secrets {
		text := strings.TrimSpace(s.Reveal())
		if !seen[text] {
			seen[text] = true
			forms = append(forms, secret.WrittenForms(text)...)
		}
	}
	return forms
}

// warnOfSecretsInUnits looks for the play's [Play.secretForms] and the work's own secrets in the fields that have the
// tag unit:"text". A stricter mode would not protect a unit, since systemctl shows its settings to every user.
func (p *Play) warnOfSecretsInUnits(all sequence, ofPlay []string) {
	var own []sh.Secret
	for _, w := range all {
		holder, isSecretive := undelegated(w.Task).(tasks.Secretive)
		if isSecretive {
			own = append(own, holder.Secrets()...)
		}
	}
	forms := slices.Concat(ofPlay, formsOf(own))
	if len(forms) == 0 {
		return
	}
	for _, w := range all {
		field := unitFieldWith(forms, w.Task)
		if field != "" {
			p.Warn("%s", warning.SecretInUnit.Labelf("%s: %s has a secret in its %s, which every user of the host can read; "+
				"write it with file.Secret, and have the service read that file", w.caller.Short(), w.Task, field))
		}
	}
}

// unitFieldWith returns the name of a field that writes one of the secrets to a unit, or "".
func unitFieldWith(secrets []string, t tasks.Task) (name string) {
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
func unitHasAny(text string, secrets []string) bool {
	both := text + "\n" + strings.NewReplacer("%%", "%", "$$", "$").Replace(text)
	return slices.ContainsFunc(secrets, func(s string) bool { return strings.Contains(both, s) })
}
