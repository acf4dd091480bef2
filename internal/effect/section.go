package effect

import "strings"

// Section returns the effects of a task whose probe prints head, and then what the probe of
// another task prints. E is the other task's. Head must not depend on what its model covers.
func Section(head string, e Effects) Effects {
	if e.model != nil {
		e.model = section{head, e.model}
	}
	return e
}

type section struct {
	head  string
	model Model
}

func (m section) Predict(got string, s State) (string, error) {
	rest, err := m.model.Predict(strings.TrimPrefix(got, m.head), s)
	return m.head + rest, err
}

func (m section) Apply(got string, s State) error {
	return m.model.Apply(strings.TrimPrefix(got, m.head), s)
}
