package systemssh

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"
)

// User puts the questions of ssh to a person, one at a time. A nil User has no answers.
type User struct {
	Ask  func(ctx context.Context, question string, echo bool) (string, error) // may be nil
	Tell func(notice string)                                                   // may be nil

	mu          sync.Mutex
	passphrases map[string]string // by question
}

var errNobody = errors.New("hrun cannot ask without a terminal, or with BatchMode")

func (u *User) tell(notice string) {
	if u == nil || u.Tell == nil {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.Tell(notice)
}

func (u *User) ask(ctx context.Context, question string, echo bool) (string, error) {
	if u == nil {
		return "", errNobody
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.prompt(ctx, question, echo)
}

// passphrase asks once for all hosts, unless the answer was wrong. An empty one makes ssh skip the key.
func (u *User) passphrase(ctx context.Context, question string, wasWrong bool) string {
	if u == nil {
		return ""
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if known, ok := u.passphrases[question]; ok && !wasWrong {
		return known
	}
	answer, err := u.prompt(ctx, question, false)
	if err != nil {
		return ""
	}
	if u.passphrases == nil {
		u.passphrases = map[string]string{}
	}
	u.passphrases[question] = answer
	return answer
}

// prompt chooses between the terminal and the user's own SSH_ASKPASS, as ssh does.
func (u *User) prompt(ctx context.Context, question string, echo bool) (string, error) {
	program, wish := os.Getenv("SSH_ASKPASS"), os.Getenv("SSH_ASKPASS_REQUIRE")
	switch {
	case ctx.Err() != nil:
		return "", context.Cause(ctx)
	case program != "" && (wish == "force" || wish == "prefer" || wish != "never" && u.Ask == nil):
		cmd := exec.CommandContext(ctx, program, question)
		cmd.WaitDelay = time.Second
		out, err := cmd.Output()
		answer, _, _ := strings.Cut(string(out), "\n")
		return answer, err
	case u.Ask == nil:
		return "", errNobody
	}
	return u.Ask(ctx, question, echo)
}
