// Package dev groups what only tests, benchmarks and mage use, and the tests of the source tree
// (archtest) and of the manual (doctest). These packages may import any other. The hrun command
// imports none of them.
package dev
