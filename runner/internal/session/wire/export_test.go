package wire

// AwaitQuestions lets the questions take so long that no load makes the host abandon them.
func (b *Batch) AwaitQuestions() { b.questionSeconds = 600 }

// Break makes a command fail in the session's shell, but not in one that this starts.
func (b *Batch) Break(command string) { b.define(command + "() { false; }\n") }
