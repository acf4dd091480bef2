// Package dev groups the helpers of tests, benchmarks and mage, and the tests of the source tree
// (archtest) and of the manual (doctest). The programs that mage runs are in cmd/internal.
//
// These packages may import from every layer. The hrun command imports none of them.
package dev
