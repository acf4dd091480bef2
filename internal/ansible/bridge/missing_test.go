package bridge

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
)

func TestMissingPython(t *testing.T) {
	for said, want := range map[string]bool{
		"sh: 1: eval: /usr/bin/python3: not found":                    true,
		"bash: line 1: /opt/python/bin/py: No such file or directory": true,
		"sh: 1: perl: not found":                                      false,
	} {
		err := missingPython("m", module.Result{"rc": int64(127), "module_stderr": said})
		if errors.Is(err, ErrNoPython) != want || unmet.Is(err) {
			t.Errorf("%s: got %v", said, err)
		}
	}
}

func TestUnmetNeedOfAReply(t *testing.T) {
	lacking := map[string]error{"v": unmet.Errorf("no filter")}
	for _, c := range []struct {
		reply message
		want  bool
	}{
		{message{Error: "No filter named 'a.b.c'."}, true},
		{message{Error: "No filter named 'misspelled'."}, false},
		{message{Error: "the variable v cannot be evaluated"}, true},
		{message{Value: []byte(`{"failed": true, "msg": "the variable v cannot be evaluated"}`)}, true},
		{message{Value: []byte(`{"failed": true, "msg": "the disk is full"}`)}, false},
	} {
		if err := c.reply.unmetNeed(lacking); unmet.Is(err) != c.want {
			t.Errorf("%s%s: got %v", c.reply.Error, c.reply.Value, err)
		}
	}
}
