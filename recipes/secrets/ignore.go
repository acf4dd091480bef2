package secrets

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// ignored is the .gitignore for the store's parent directory. All patterns are
// anchored, because a secret may be called "recipients".
const ignored = `# Written by hrun: git tracks only what is encrypted or public.
*
!/secrets/
!/secrets/*.age
!/recipients
!/known_hosts
`

// ignore keeps unencrypted secrets out of git, unless there is a .gitignore already. It
// does nothing for a store that is not [Beside] an inventory: the directory above may
// hold anything.
func (s *Store) ignore() error {
	above := filepath.Dir(s.dir)
	if s.dir != Beside(filepath.Dir(above)) {
		return nil
	}
	file := filepath.Join(above, ".gitignore")
	if _, err := os.Lstat(file); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return replace(file, []byte(ignored))
}
