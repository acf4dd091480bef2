package flags

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/inventory"
)

// These flag types validate their values, so that invalid ones are usage errors.

// Words completes a flag that takes one of these words.
func Words(these ...cobra.Completion) cobra.CompletionFunc {
	return cobra.FixedCompletions(these, cobra.ShellCompDirectiveNoFileComp)
}

// OneOf returns word if it is one of the words.
func OneOf(word string, words ...string) (string, error) {
	if !slices.Contains(words, word) {
		return "", fmt.Errorf("choose one of %s", strings.Join(words, ", "))
	}
	return word, nil
}

// hostKeys is the value of --host-key-checking; "" if it was not given.
type hostKeys string

func (h *hostKeys) String() string { return string(*h) }
func (h *hostKeys) Type() string   { return "policy" }
func (h *hostKeys) Set(s string) error {
	word, err := OneOf(s, "strict", "accept-new", "off")
	*h = hostKeys(word)
	return err
}

// policy returns the chosen policy, and whether new hosts may be sent passwords.
func (h *hostKeys) policy() (policy inventory.HostKeys, trustNew bool) {
	switch *h {
	case "strict":
		return inventory.Strict, false
	case "off":
		return inventory.Off, false
	default:
		return inventory.AcceptNew, true
	}
}

// seconds is the value of --timeout: at least one.
type seconds int

func (n *seconds) String() string { return strconv.Itoa(int(*n)) }
func (n *seconds) Type() string   { return "seconds" }
func (n *seconds) Set(s string) error {
	v, err := positive(s)
	*n = seconds(v)
	return err
}

// forks is the value of --forks: at least one; 0 if it was not given.
type forks int

func (n *forks) String() string {
	if *n == 0 {
		return ""
	}
	return strconv.Itoa(int(*n))
}
func (n *forks) Type() string { return "number" }
func (n *forks) Set(s string) error {
	v, err := positive(s)
	*n = forks(v)
	return err
}

// Retries is the value of --retries: at most a million.
type Retries int

func (n *Retries) String() string { return strconv.Itoa(int(*n)) }
func (n *Retries) Type() string   { return "number" }
func (n *Retries) Set(s string) error {
	if s == "0" {
		*n = 0
		return nil
	}
	v, err := positive(s)
	*n = Retries(v)
	return err
}

// positive parses an integer between 1 and a million.
func positive(s string) (int, error) {
	v, err := strconv.Atoi(s)
	if err != nil || v < 1 || v > 1_000_000 {
		return 0, fmt.Errorf("%q is not an integer between 1 and 1000000", s)
	}
	return v, nil
}

// AddFactTimeout adds --fact-timeout to a command that gathers facts.
func AddFactTimeout(cmd *cobra.Command, d *time.Duration) {
	cmd.Flags().DurationVar(d, "fact-timeout", 30*time.Second, "time limit for gathering each fact")
}
