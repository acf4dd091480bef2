package cloudinit

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/diskfs/go-diskfs/filesystem/iso9660"
)

// Label is the volume label by which cloud-init knows a seed.
const Label = "cidata"

// ISO returns the seed as a disk for virtual machines: an ISO 9660 image
// labeled "cidata", with Rock Ridge and Joliet names. The output is
// deterministic. The image is built in memory and contains the seed's secrets;
// only root can read its files.
func (s Seed) ISO() ([]byte, error) {
	image, err := s.iso()
	if err != nil {
		return nil, fmt.Errorf("building the seed image: %w", err)
	}
	return image, nil
}

// iso lets the library lay out placeholder files of the right sizes, and then
// fills in the contents. The library reads from a directory, and secrets must
// never be written to disk.
func (s Seed) iso() ([]byte, error) {
	shapes, err := os.MkdirTemp("", "seed")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(shapes) }()
	contents := make(map[string]string)
	for _, f := range s.Files() {
		contents[f.Name] = f.Content
		if err := shape(filepath.Join(shapes, f.Name), len(f.Content)); err != nil {
			return nil, err
		}
	}
	storage := &memory{}
	volume, err := iso9660.Create(storage, 0, 0, sector, shapes)
	if err != nil {
		return nil, err
	}
	options := iso9660.FinalizeOptions{RockRidge: true, Joliet: true, VolumeIdentifier: Label}
	if err := volume.Finalize(options); err != nil {
		return nil, err
	}
	if err := storage.whole(); err != nil {
		return nil, err
	}
	return settle(storage.bytes, contents)
}

// shape creates a zero-filled file of the given size.
func shape(name string, size int) error {
	if err := os.WriteFile(name, nil, 0o600); err != nil {
		return err
	}
	return os.Truncate(name, int64(size))
}
