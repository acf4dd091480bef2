package dnsmasq

// Text returns the configuration file that the role writes, or an error if a
// field is invalid.
func (s Server) Text() (string, error) {
	if err := s.check(); err != nil {
		return "", err
	}
	return s.configuration(), nil
}
