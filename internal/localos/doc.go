// Package localos groups the packages that ask the control node's operating system about files,
// programs and itself. They import only those of diag and text.
//
// Code that runs on a host belongs in internal/script.
package localos
