// Package examples holds the example inventories and the shop, which "hrun init --example" writes.
// Its other subdirectories are programs that use hrun as a library.
package examples

import (
	"embed"
	"io/fs"
)

//go:embed *.yaml
var inventories embed.FS

// Inventories returns the example inventories, as NAME.yaml. Their names and contents may
// change between releases.
func Inventories() fs.FS { return inventories }

//go:embed shop
var shop embed.FS

// Shop returns the files of a Go service, its recipe and its inventory, without a go.mod. They may
// change between releases.
func Shop() fs.FS {
	files, _ := fs.Sub(shop, "shop") // the name is valid
	return files
}
