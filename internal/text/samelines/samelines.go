// Package samelines finds the lines that two versions of a text have in common at their ends. Work
// that compares them line by line can skip those, which are most of a file after one edit.
package samelines

import "strings"

// Head returns the length in bytes of the whole lines that both texts start with.
func Head(a, b string) int {
	const block = 256
	n, limit := 0, min(len(a), len(b))
	for n+block <= limit && a[n:n+block] == b[n:n+block] {
		n += block
	}
	for n < limit && a[n] == b[n] {
		n++
	}
	return strings.LastIndexByte(a[:n], '\n') + 1
}

// Tail returns the length in bytes of the lines that both texts end with, and that follow a newline in both.
func Tail(a, b string) int {
	n, limit := 0, min(len(a), len(b))
	for n < limit && a[len(a)-1-n] == b[len(b)-1-n] {
		n++
	}
	_, lines, _ := strings.Cut(a[len(a)-n:], "\n")
	return len(lines)
}
