// Package text groups small helpers that match, split or word strings. They import only each other.
package text
