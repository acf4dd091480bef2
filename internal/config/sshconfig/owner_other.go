//go:build !unix

package sshconfig

import "io/fs"

func writableByOthers(fs.FileInfo) bool { return false }
