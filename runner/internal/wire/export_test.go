package wire

// AwaitQuestions lets the questions take so long that no load makes the host abandon them.
func (b *Batch) AwaitQuestions() { b.questionSeconds = 600 }
