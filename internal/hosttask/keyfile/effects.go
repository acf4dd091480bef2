package keyfile

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
)

// keyLists has the text of a file of authorized keys, by its path. The forecast cannot hold the
// file itself, because the probe does not print the group that it gets.
const keyLists effect.Kind = "authorized keys"

// file returns the path of the keys. It is a guess if the user does not exist yet.
func (a authorization) file(f keyFile) string {
	return path.Clean(cmp.Or(f.at, f.path, a.Path, "/home/"+a.User+"/.ssh/authorized_keys"))
}

func (a authorization) Effects(got string) effect.Effects {
	f := readKeyFile(got)
	file := a.file(f)
	e := effect.Manages(keyLists.Of(file))
	e.Reads = slices.Concat(e.Reads, effect.User.Of(a.User), effect.Path.Of(file))
	e = effect.With(effect.WithModel(e, a), effect.Confined|effect.Isolated)
	e.Reads, e.Alters = append(e.Reads, hostfile.Homes.Of(a.User)...), append(e.Alters, effect.Tree.Of(file)...)
	if a.Directory {
		e.Alters = append(e.Alters, effect.Path.Of(path.Dir(file))...)
	}
	if source, ok := strings.CutPrefix(strings.TrimSpace(a.Keys.Text), "file://"); ok {
		e.Reads = append(e.Reads, effect.Path.Of(source)...)
	}
	return e
}

func (a authorization) Predict(got string, s effect.State) (string, error) {
	f := readKeyFile(got)
	file := a.file(f)
	value, _, err := s.Value(effect.Resource{Kind: effect.User, Name: a.User})
	switch {
	case err != nil:
		return "", err
	case value == effect.Created:
		return "", effect.ErrUnpredictable
	case f.path == "":
		return got, nil
	}
	if altered, err := s.Alters(effect.Resource{Kind: effect.Path, Name: file}); err == nil && !altered {
		return got, nil
	}
	head, _, _ := strings.Cut(got, "\ntext\n")
	head = strings.TrimSuffix(strings.TrimSuffix(head, "\n"), "\norphan") + "\n"
	at, err := s.Lstat(file)
	if err != nil {
		if text, planned, _ := s.Value(effect.Resource{Kind: keyLists, Name: file}); planned {
			return head + "text\n" + text, nil
		}
		return "", err
	}
	switch {
	case at.Path != file:
	case at.Type == effect.Regular:
		if content, err := s.Content(at); err != nil || content.HasText {
			return head + "text\n" + content.Text, err
		}
	case at.Type == effect.Absent:
		above, err := s.Stat(path.Dir(path.Dir(file)))
		if above.Type != effect.Directory {
			head += "orphan\n"
		}
		return head, err
	}
	return "", effect.ErrUnpredictable
}

func (a authorization) Apply(got string, s effect.State) error {
	c, err := a.Plan(got)
	if err != nil || c.Empty() {
		return effect.ErrUnpredictable
	}
	s.SetValue(effect.Resource{Kind: keyLists, Name: a.file(readKeyFile(got))}, c.Steps[0].Want)
	return nil
}
