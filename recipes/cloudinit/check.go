package cloudinit

import (
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/internal/diag/yamlerror"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// forms matches the valid headers of user-data, ignoring case: cloud-init's
// handlers.INCLUSION_TYPES_MAP, and MIME headers.
// https://cloudinit.readthedocs.io/en/22.4.2/topics/format.html
var forms = lazyregexp.New(`^(?i:#cloud-config(-archive|-jsonp)?(\s[^\n]*)?\n|#!|#include(-once)?\s*\n|#cloud-boothook|#part-handler|## template: *jinja|(content-type|mime-version): )`)

// GivenError is an error in a user-supplied file.
type GivenError struct {
	File string
	Line int // 0 if the error concerns the whole file
	Err  error
}

func (e *GivenError) Error() string {
	if e.Line == 0 {
		return fmt.Sprintf("%s: %v", e.File, e.Err)
	}
	return fmt.Sprintf("%s:%d: %v", e.File, e.Line, e.Err)
}

// Unwrap returns the cause.
func (e *GivenError) Unwrap() error { return e.Err }

// check validates a user-supplied file after its placeholders were replaced.
// Line numbers still match, since no replacement spans lines.
func (t Text) check(text string, check func(string) (int, error)) error {
	if !t.given() {
		return nil
	}
	for n, line := range strings.Split(text, "\n") {
		for _, p := range []string{hostnamePlaceholder, uuidPlaceholder, keyPlaceholder} {
			if strings.Contains(line, p) {
				return &GivenError{t.Name, n + 1, fmt.Errorf("the placeholder %s is not supported in this file", p)}
			}
		}
	}
	if line, err := check(text); err != nil {
		return &GivenError{t.Name, line, err}
	}
	return nil
}

func checkUserData(text string) (int, error) {
	if strings.TrimSpace(text) == "" {
		return 0, nil // nothing is asked for
	}
	if !forms().MatchString(text + "\n") {
		return 1, errors.New(`the first line must be a cloud-init header, such as "#cloud-config" or "#!"`)
	}
	if isConfig(text) {
		return checkMapping(text)
	}
	return 0, nil
}

// isConfig reports whether text is a cloud-config. Cloud-init ignores the rest
// of the header line.
func isConfig(text string) bool {
	first, _, _ := strings.Cut(text, "\n")
	words := strings.Fields(first)
	return len(words) > 0 && strings.EqualFold(words[0], "#cloud-config")
}

// checkMapping returns an error unless text is a YAML mapping.
func checkMapping(text string) (line int, err error) {
	var keys map[string]any
	if err := yaml.Unmarshal([]byte(text), &keys); err != nil {
		line, message := yamlerror.Explain(err, []byte(text))
		return line, errors.New(message)
	}
	return 0, nil
}
