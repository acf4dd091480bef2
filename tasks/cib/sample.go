package cib

// Sample simulates a host without pacemaker, and then a cluster with only the
// declared objects.
func (c Configuration) Sample() (before, after string) {
	done := &node{name: "configuration"}
	if wanted, err := merge(done, c); err == nil {
		done = wanted
	}
	return notInstalled + "\n", done.String()
}
