// Package diag groups what errors and warnings are made of, for use in every layer: lists, positions,
// kinds and names. These packages import only those of text.
//
// The errors of a run, with their hints and exit codes, are in runner/internal/fault.
package diag
