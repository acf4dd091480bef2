package main

import _ "embed"

//go:embed security.txt
var securityTable string

// securityClaims returns the tests in security.txt, by claim.
func securityClaims() map[string][]string { return listsIn(securityTable) }
