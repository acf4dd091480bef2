// Package mactest imitates the command line of macOS on Linux, for tests of the control node.
// It is written from the manual pages, and shows nothing about the macOS kernel.
package mactest

import _ "embed"

// Script runs its arguments, a program that imports hrun, in the imitation. It needs root.
//
//go:embed mac.sh
var Script string
