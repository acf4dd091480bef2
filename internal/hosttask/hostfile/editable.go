package hostfile

import "github.com/hrun-dev/hrun/internal/hosttask"

// Editable is the size in bytes up to which a module edits a file. It leaves room for the rest of a
// look in what a probe may print.
const Editable = 16_000_000

// CheckEditable returns an error if the file is too large to edit, or would be with that content.
func (f File) CheckEditable(content string) error {
	if f.Final.Kind == Regular && f.Final.Size > Editable || len(content) > Editable {
		return hosttask.Unsupportedf("%s is too large to edit: the limit is 16 MB, before and after the change", f.Path)
	}
	return nil
}
