package python

// Keep lets the worker outlive the run whose end would stop its server. The function that it returns
// ends both.
func (w *Worker) Keep() (stop func()) {
	s := w.server
	s.kept.Store(true)
	return func() {
		s.kept.Store(false)
		s.stop()
	}
}
