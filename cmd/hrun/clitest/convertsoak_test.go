//go:build soak

package clitest

import "testing"

// TestSoakConvert compiles ports, and compares their plans with those of their sources.
func TestSoakConvert(t *testing.T) { withGo(t, "testdata/convert") }
