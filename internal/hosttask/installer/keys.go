package installer

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/pgpkey"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var keyID = lazyregexp.New(`^(?:0X)?([0-9A-F]{8}|[0-9A-F]{16,})$`)

// KeyID returns the ID or the fingerprint of an OpenPGP key in upper case, or "" if the text
// is neither.
func KeyID(text string) string {
	if m := keyID().FindStringSubmatch(strings.ToUpper(strings.ReplaceAll(text, " ", ""))); m != nil {
		return m[1]
	}
	return ""
}

// KeysOf returns the keys in a file that [Content] has printed. There is at least one.
func KeysOf(source, got string) ([]pgpkey.Key, error) {
	content, err := ContentOf(source, got)
	if err != nil {
		return nil, err
	}
	return Keys(web.Public(source), content)
}

// Keys returns the keys in a file, whose name is for errors. There is at least one.
func Keys(name string, content []byte) ([]pgpkey.Key, error) {
	keys, err := pgpkey.Parse(content)
	if err == nil && len(keys) == 0 {
		err = errors.New("it is empty")
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the key in %s: %w", name, err)
	}
	return keys, nil
}
