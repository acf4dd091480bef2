package file

import (
	"cmp"
	"fmt"

	"github.com/hrun-dev/hrun/internal/effect"
)

// backUp adds to the state the copy that [replacement.keep] makes of a regular file.
func (b body) backUp(f effect.File, s effect.State) error {
	if f.Type != effect.Regular || !b.backup && !b.datedBackup {
		return nil
	}
	old, err := s.Content(f)
	if err != nil {
		return err
	}
	a := attributes(f.Mode, "")
	a.Owner, a.Group = f.User, f.Group
	switch {
	case b.datedBackup:
		return s.Write(effect.BackupOf(f.Path, f.Inode), effect.Content{Size: f.Size}, a)
	case b.secret:
		a = effect.Attributes{Mode: 0o600}
	default:
		wanted := attributes(bits(b.mode), b.owner)
		a = effect.Attributes{Mode: f.Mode & (wanted.Mode | sticky), Owner: cmp.Or(wanted.Owner, a.Owner), Group: cmp.Or(wanted.Group, a.Group)}
	}
	for i := 1; ; i++ {
		earlier, err := s.Lstat(fmt.Sprintf("%s.~%d~", f.Path, i))
		switch {
		case err != nil:
			return err
		case earlier.Type == effect.Absent:
			return s.Write(earlier.Path, old, a)
		case earlier.Type == effect.Regular && earlier.Size == f.Size:
			if c, err := s.Content(earlier); err != nil || c.SHA256 == old.SHA256 {
				return err
			}
		}
	}
}
