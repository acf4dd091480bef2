package program

import (
	"context"
	"sync"
)

// Answers keeps what the user has entered, so that a play that is built and run again, as after
// the check of a saved plan, does not ask again. The zero value is empty, and it is safe for
// concurrent use.
type Answers struct {
	mu    sync.Mutex
	given map[string]string
}

// AskOnce calls ask, unless the context has an answer under the key. A failure is not kept.
func AskOnce(ctx context.Context, key string, ask func() (string, error)) (string, error) {
	a := BuildOf(ctx).Answers
	if a == nil {
		return ask()
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if answer, ok := a.given[key]; ok {
		return answer, nil
	}
	answer, err := ask()
	if err != nil {
		return "", err
	}
	if a.given == nil {
		a.given = map[string]string{}
	}
	a.given[key] = answer
	return answer, nil
}
