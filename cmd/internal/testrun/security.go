package main

import (
	_ "embed"
	"strings"
)

//go:embed security.txt
var securityTable string

// securityClaims returns the tests in security.txt, by claim.
func securityClaims() map[string][]string {
	tests, claim := map[string][]string{}, ""
	for line := range strings.Lines(securityTable) {
		switch text := strings.TrimSpace(line); {
		case text == "" || text[0] == '#':
		case line[0] == '\t':
			tests[claim] = append(tests[claim], text)
		default:
			claim = text
		}
	}
	return tests
}
