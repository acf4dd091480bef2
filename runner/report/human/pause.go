package human

// Pause frees the terminal for a prompt. The live area is removed, and events wait until the prompt returns.
func (r *Reporter) Pause(prompt func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.screen.print("", nil)
	prompt()
}
