package ship

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func (s Service) environment() string { return assignments(s.Environment) }

func (s Service) secrets() sh.Secret { return sh.NewSecret(assignments(s.revealed())) }

func (s Service) revealed() map[string]string {
	values := map[string]string{}
	for name, value := range s.SecretEnvironment {
		values[name] = value.Reveal()
	}
	return values
}

// assignments returns a text for EnvironmentFile= of systemd.exec(5), which a shell reads alike.
func assignments(values map[string]string) string {
	escape := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "$", `\$`, "`", "\\`")
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(values)) {
		b.WriteString(name + `="` + escape.Replace(values[name]) + "\"\n")
	}
	return b.String()
}

var variableName = lazyregexp.New(`^[A-Za-z_][A-Za-z0-9_]*$`)

// longestVariable is MAX_ARG_STRLEN of execve(2), less the "=" and the final NUL.
const longestVariable = 128<<10 - 2

// checkEnvironment rejects what systemd would drop, and write to the journal.
func (s Service) checkEnvironment() error {
	var errs []error
	seen := map[string]bool{}
	for _, values := range []map[string]string{s.Environment, s.revealed()} {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			switch {
			case !variableName().MatchString(name):
				errs = append(errs, fmt.Errorf("%q is not a valid name for a variable", name))
			case seen[name]:
				errs = append(errs, fmt.Errorf("%s is in both Environment and SecretEnvironment", name))
			case !isText(values[name]):
				errs = append(errs, fmt.Errorf("the value of %s %s; encode it, or generate it with Play.Password", name, notText))
			case len(name)+len(values[name]) > longestVariable:
				errs = append(errs, fmt.Errorf("the variable %s is longer than the 128 KiB that Linux allows", name))
			}
			seen[name] = true
		}
	}
	return errors.Join(errs...)
}

const notText = "is not UTF-8 text, or has a control character other than tab and newline"

// isText reports whether every version of systemd passes the value on.
func isText(value string) bool {
	const byteOrderMark = 0xfeff
	return utf8.ValidString(value) && !strings.ContainsFunc(value, func(r rune) bool {
		return unicode.IsControl(r) && r != '\t' && r != '\n' || r == byteOrderMark || unicode.Is(unicode.Noncharacter_Code_Point, r)
	})
}

// checkNoSecrets keeps the play's secrets out of the unit, which every user can read, and out of the
// release's name.
func (s Service) checkNoSecrets(play *recipes.Play) error {
	texts := map[string]string{"Command": strings.Join(s.Command, " "), "Unit": s.Unit}
	for name, value := range s.Environment {
		texts[name+" in Environment"] = value
	}
	for name, body := range s.Files {
		texts[name+" in Files"] = body
	}
	secrets := map[string]bool{} // each host conceals the same ones again
	for _, known := range slices.Concat(play.KnownSecrets(), play.Concealed()) {
		if known.Len() >= secret.ShortestDistinct {
			secrets[known.Reveal()] = true
		}
	}
	for _, place := range slices.Sorted(maps.Keys(texts)) {
		if len(secrets) > 0 && strings.Contains(texts[place], sh.Masked) {
			return fmt.Errorf("%s has %s, which is what a secret prints; pass the secret in SecretEnvironment", place, sh.Masked)
		}
		for value := range secrets {
			if slices.ContainsFunc(secret.WrittenForms(value), func(form string) bool { return strings.Contains(texts[place], form) }) {
				return fmt.Errorf("%s contains a secret; pass it in SecretEnvironment", place)
			}
		}
	}
	return nil
}
