// Package racetest runs playbooks whose hosts share as much as they can, on several local hosts at once.
// It is small enough for the race detector, which is too slow for the other tests of the runner and the
// interpreter. It has only tests.
package racetest
