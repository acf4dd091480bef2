package planinput

import (
	"os"
	"slices"
)

// JobTokens returns the environment variables that may differ from a plan, because each job of a pipeline
// gets its own: those of GitHub and GitLab, and the project's. Their values must count as secrets, so
// that digests leave them out.
func (a Applied) JobTokens(own []string) []string {
	secrets := []string{
		"GITHUB_TOKEN", "GH_TOKEN", "ACTIONS_ID_TOKEN_REQUEST_TOKEN", "ACTIONS_RUNTIME_TOKEN",
		"CI_JOB_TOKEN", "CI_REGISTRY_PASSWORD", "CI_DEPENDENCY_PROXY_PASSWORD",
	}
	if a.HasDigest == nil { // no plan is applied
		return slices.Concat(secrets, own, PlainTokens())
	}
	return slices.Concat(secrets, own, a.PlainTokens)
}

// PlainTokens returns those of this job's tokens whose names do not say that they are secret. A plan lists
// them, since earlier plans have their values in digests.
func PlainTokens() (names []string) {
	for _, name := range []string{"ACTIONS_ID_TOKEN_REQUEST_URL", "CI_JOB_JWT", "CI_JOB_JWT_V1", "CI_JOB_JWT_V2", "CI_REPOSITORY_URL"} {
		if os.Getenv(name) != "" {
			names = append(names, name)
		}
	}
	return names
}
