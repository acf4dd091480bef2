// Package text groups helpers for strings that know nothing about hrun. They import only each other.
package text
