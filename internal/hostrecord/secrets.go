package hostrecord

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/secret"
)

// SecretsIn returns [Change.Secrets] for the names that a log is about to get, given the run's mask.
func SecretsIn(names []string, mask func(string) string) (secrets []string) {
	for _, name := range names {
		secrets = append(secrets, maskedParts(name, mask(name))...)
	}
	slices.Sort(secrets)
	return slices.Compact(secrets)
}

// maskedParts returns what masking has taken out of a name. Where the text between two secrets also occurs
// within one, the rest is a single part.
func maskedParts(name, masked string) (parts []string) {
	shown := strings.Split(masked, secret.Placeholder)
	if masked == name || len(shown) == 1 {
		return nil
	}
	rest := strings.TrimSuffix(strings.TrimPrefix(name, shown[0]), shown[len(shown)-1])
	for between := shown[1 : len(shown)-1]; len(between) > 0; between = between[1:] {
		if strings.Count(rest, between[0]) != strings.Count(strings.Join(between, "\x00"), between[0]) {
			break
		}
		var part string
		part, rest, _ = strings.Cut(rest, between[0])
		parts = append(parts, part)
	}
	return append(parts, rest)
}

// secretLines returns the lines of a log or an index for some secrets.
func secretLines(secrets []string) (text string) {
	for _, s := range secrets {
		text += line("secret", s)
	}
	return text
}
