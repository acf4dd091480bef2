package password

import (
	"errors"
	"os"
	"testing"
)

func TestUnconfirmedEntryIsFoundUnlessTheFilesDiffer(t *testing.T) {
	t.Chdir(t.TempDir())
	err := errors.Join(os.WriteFile("own", nil, 0o600), os.WriteFile("other", nil, 0o600), os.Symlink("own", "link"))
	if err != nil {
		t.Fatal(err)
	}
	u := &Unconfirmed{}
	u.Add("Web", "own", errors.New("new"))
	u.Add("wrapped", "", errors.New("new"))
	for _, c := range []struct {
		name  string
		files []string
		want  bool
	}{
		{"web", []string{"other", "link"}, true},
		{"web", []string{"~/own"}, true},
		{"web", []string{"other", "missing"}, false},
		{"db", []string{"own"}, false},
		{"wrapped", []string{"other"}, true},
	} {
		if err := u.Refusal(c.name, c.files...); (err != nil) != c.want {
			t.Errorf("%s in %s: got %v", c.name, c.files, err)
		}
	}
}
