package upload

import "github.com/pkg/sftp"

// stagingSuffix ends the name of the directory in which an upload is made.
const stagingSuffix = ".d"

// removeLeftovers removes uploads left on this host by killed runs. mine names a directory
// that this connection just created, whose owner identifies the login user. Other
// users' entries in a world-writable directory are unsafe to remove, because they could
// be swapped at any time. Errors are ignored, and do not block the upload.
func (u *Uploader) removeLeftovers(files *sftp.Client, mine string) {
	entries, err := files.ReadDir(uploadDirectory)
	if err != nil {
		return
	}
	owner := map[string]uint32{}
	for _, e := range entries {
		if stat, ok := e.Sys().(*sftp.FileStat); ok {
			owner[e.Name()] = stat.UID
		}
	}
	me, known := owner[mine]
	for _, e := range entries {
		if !known || owner[e.Name()] != me || !u.uploads.Left(e.Name()) {
			continue
		}
		path := uploadDirectory + e.Name()
		if e.IsDir() {
			_ = files.Remove(path + "/body")
		}
		_ = files.Remove(path) // a directory too, if it is empty
	}
}
