package module

// NoBackground returns the error for poll: 0 with a module that lacks the parameter [Background].
func NoBackground(name string) error {
	return Unsupportedf("hrun cannot run %s in the background, as poll: 0 asks", name)
}
