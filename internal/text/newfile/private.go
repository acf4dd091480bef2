package newfile

// Private reports whether a mode lets only the owner read a file.
func Private(mode uint32) bool { return mode&0o044 == 0 }
