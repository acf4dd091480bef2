package crontabs

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// spooled is a crontab, by its user.
const spooled effect.Kind = "crontab"

func (t crontab) Effects(got string) effect.Effects {
	if t.File != "" {
		e, _ := effect.Of(t.file(), got)
		return e
	}
	e := effect.Manages([]effect.Resource{t.resource(got)})
	e.Reads = append(e.Reads, effect.User.Of(t.User)...)
	e = effect.WithModel(e, t)
	e.Alters = append(e.Alters, effect.Tree.Of("/var/spool/cron")...)
	return effect.With(e, effect.Confined)
}

func (t crontab) resource(got string) effect.Resource {
	user, _ := t.owner(got)
	return effect.Resource{Kind: spooled, Name: user}
}

// Predict is for a user's crontab.
func (t crontab) Predict(got string, s effect.State) (string, error) {
	_, rest := t.owner(got)
	if rest == "" || rest == "nocrontab\n" {
		return got, nil
	}
	head := strings.TrimSuffix(got, rest)
	if text, planned, err := s.Value(t.resource(got)); err != nil || planned {
		return head + "text\n" + text, err
	}
	if t.User == "" {
		return got, nil
	}
	_, created, err := s.Account(effect.User, t.User)
	if created && rest == "nouser\n" {
		return "text\n", err
	}
	if _, _, unknown := s.Value(effect.Resource{Kind: effect.User, Name: t.User}); unknown != nil { // such as a removal
		return "", unknown
	}
	return got, err
}

func (t crontab) Apply(got string, s effect.State) error {
	text, err := t.Entry.Edit(t.Text(got))
	if err == nil {
		s.SetValue(t.resource(got), text)
	}
	return err
}
