package secrets

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"filippo.io/age"
	"filippo.io/age/agessh"
	"filippo.io/age/plugin"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Recipients returns the age recipients and OpenSSH public keys that secrets
// are encrypted for, as written in the file. It returns none if encryption is
// off.
func (s *Store) Recipients() ([]string, error) {
	text, err := readBounded(s.recipientsFile(), longest)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	all, _ := parted(text)
	return all, err
}

// parted splits the recipients file into recipients and comments.
func parted(text []byte) (recipients, comments []string) {
	for line := range strings.Lines(string(input.Text(text))) {
		line = strings.TrimSpace(line)
		switch {
		case line == "":
		case line[0] == '#':
			comments = append(comments, line)
		default:
			recipients = append(recipients, line)
		}
	}
	return recipients, comments
}

// recipients parses the recipients file. The error wraps [fs.ErrNotExist] if
// encryption is off.
func (s *Store) recipients() ([]age.Recipient, error) {
	written, err := s.Recipients()
	if err != nil {
		return nil, err
	}
	if written == nil {
		if _, err := readBounded(s.recipientsFile(), 0); err != nil {
			return nil, err
		}
		return nil, fmt.Errorf("%s: %w", s.recipientsFile(), ErrNoRecipient)
	}
	all, err := s.parseRecipients(written)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.recipientsFile(), err)
	}
	return all, nil
}

func (s *Store) parseRecipients(written []string) ([]age.Recipient, error) {
	all := make([]age.Recipient, len(written))
	for i, w := range written {
		if strings.HasPrefix(w, identityPrefix) || strings.HasPrefix(w, pluginPrefix) {
			return nil, errors.New("a secret key was given as a recipient; treat that key as compromised")
		}
		var err error
		switch {
		case strings.HasPrefix(w, "ssh-"):
			//lint:ignore SA1019 stores have such keys
			all[i], err = agessh.ParseRecipient(w)
		case strings.HasPrefix(w, "age1pq1"):
			all[i], err = age.ParseHybridRecipient(w)
		case strings.HasPrefix(w, "age1") && strings.Count(w, "1") > 1:
			all[i], err = plugin.NewRecipient(w, s.Person.ui())
		default:
			//lint:ignore SA1019 stores have such keys
			all[i], err = age.ParseX25519Recipient(w)
			if err != nil {
				return nil, fmt.Errorf("recipient %q is neither an age recipient (age1…) nor an OpenSSH public key (ssh-ed25519 …, ssh-rsa …)", w)
			}
		}
		if err != nil {
			return nil, fmt.Errorf("recipient %q: %w", w, err)
		}
	}
	return all, nil
}

// SetRecipients encrypts all existing and future secrets for these recipients,
// including unencrypted ones. If any secret is unreadable, it changes nothing.
// If it is interrupted, the new recipients stay in effect, and
// [Store.Reencrypt] finishes the job. Removed recipients can still read old
// copies of the files, so rotate the secrets.
func (s *Store) SetRecipients(recipients []string) error {
	return s.changeRecipients(func([]string) ([]string, error) { return recipients, nil })
}

// AddRecipients adds recipients and re-encrypts like [Store.SetRecipients].
// Adding the first recipient turns encryption on.
func (s *Store) AddRecipients(recipients ...string) error {
	return s.changeRecipients(func(now []string) ([]string, error) {
		for _, r := range recipients {
			if !slices.Contains(now, r) {
				now = append(now, r)
			}
		}
		return now, nil
	})
}

// RemoveRecipients removes recipients and re-encrypts like
// [Store.SetRecipients]. It returns [ErrNoRecipient] rather than remove the
// last one.
func (s *Store) RemoveRecipients(recipients ...string) error {
	return s.changeRecipients(func(now []string) ([]string, error) {
		for _, r := range recipients {
			i := slices.Index(now, r)
			if i < 0 {
				return nil, fmt.Errorf("%s is not a recipient in %s", r, s.recipientsFile())
			}
			now = slices.Delete(now, i, i+1)
		}
		return now, nil
	})
}

func (s *Store) changeRecipients(change func(now []string) ([]string, error)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.writing(func() error {
		text, err := readBounded(s.recipientsFile(), longest)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		now, comments := parted(text)
		recipients, err := change(now)
		if err != nil {
			return err
		}
		if len(recipients) == 0 {
			return ErrNoRecipient
		}
		to, err := s.parseRecipients(recipients)
		if err != nil {
			return err
		}
		if _, err := encrypt(sh.NewSecret("x"), to); err != nil { // some recipient types cannot be mixed
			return err
		}
		return s.reencrypt(func() error {
			return replace(s.recipientsFile(), []byte(strings.Join(append(comments, recipients...), "\n")+"\n"))
		})
	})
}

// Reencrypt encrypts every secret again for the current recipients. Call it
// after editing the recipients file by hand.
func (s *Store) Reencrypt() error {
	if _, err := s.recipients(); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w: %w", ErrNoRecipient, err)
	} else if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.writing(func() error { return s.reencrypt(func() error { return nil }) })
}

// reencrypt reads all secrets, calls prepare, and writes them back. The caller
// holds the write lock.
func (s *Store) reencrypt(prepare func() error) error {
	entries, err := s.list()
	if err != nil {
		return err
	}
	entries = slices.CompactFunc(entries, func(a, b Entry) bool { return a.Name == b.Name })
	values := make([]sh.Secret, len(entries))
	for i, e := range entries {
		values[i], err = s.read(e.Name)
		if err != nil {
			return err
		}
	}
	if err := prepare(); err != nil {
		return err
	}
	for i, e := range entries {
		if err := s.write(e.Name, values[i]); err != nil {
			return fmt.Errorf("secret %q: %w", e.Name, err)
		}
	}
	return nil
}
