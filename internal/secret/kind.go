package secret

// Kind says why a text is masked, and so where. A text may be of several kinds, and is then masked wherever
// one of them is.
type Kind uint8

// The kinds. Journals store these numbers.
const (
	NoLog     Kind = iota // it comes from a task or an option with no_log
	Guessed               // only a name suggests it
	Generated             // a lookup has made it as a password
	Declared              // it comes from a vault, the store or a source, or a task declares it
)

// Certain reports whether a check and its run both know such a secret, so that digests can leave it out.
func (k Kind) Certain() bool { return k == Generated || k == Declared }

// Printable reports whether a playbook may print such a secret on purpose.
func (k Kind) Printable() bool { return k == Guessed || k == Generated }

// Entry is a secret with its kind.
type Entry struct {
	Text string
	Kind Kind
}
