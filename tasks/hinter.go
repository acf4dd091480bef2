package tasks

// Hinter is a Plan error that suggests a fix in a sentence or two. The hint is
// shown with the failed or waiting task, with secrets masked.
type Hinter interface {
	error
	Hint() string
}
